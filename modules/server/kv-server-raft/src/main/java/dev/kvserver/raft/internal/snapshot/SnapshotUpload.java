package dev.kvserver.raft.internal.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import dev.kvserver.api.Clock;
import dev.kvserver.raft.internal.peer.SnapshotSink;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the state of this member to others. Thread-safe. */
public final class SnapshotUpload implements Consumer<SnapshotSink> {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotUpload.class);

	private static final Disk DISK = new FileDisk();

	/**
	 * The time that a member has to open the state and to catch up. It is not extended if
	 * the member needs the state again, since the log would grow without limit.
	 */
	private static final long CATCH_UP_NANOS = TimeUnit.MINUTES.toNanos(10);

	/** The catch-up time is extended by this multiple of the transfer time. */
	private static final int CATCH_UP_TRANSFERS = 5;

	private static final String PREFIX = "sending-";

	private final LogLimit limit = new LogLimit(LogLimit.MAX_LINES, System::nanoTime);

	private final SnapshotStore store;

	private final Path directory;

	private final StateMachine state;

	private final Clock clock;

	private final AtomicInteger lastNumber = new AtomicInteger();

	private final Map<Long, Receiver> receivers = new ConcurrentHashMap<>();

	/**
	 * Creates it, and deletes the files of interrupted transfers.
	 * @param store has the mark of the state
	 * @param directory the directory of the store
	 * @param state the state of this member
	 * @param clock measures how long entries are kept for other members
	 */
	public SnapshotUpload(SnapshotStore store, Path directory, StateMachine state, Clock clock) {
		this.store = store;
		this.directory = directory;
		this.state = state;
		this.clock = clock;
		DISK.list(directory)
			.stream()
			.filter((path) -> path.getFileName().toString().startsWith(PREFIX))
			.forEach(DISK::deleteTree);
	}

	/**
	 * Whether a member needs the entries that follow the state it receives, or has
	 * received.
	 * @param matchIndex returns the last log index of a member by its id
	 * @param recent the match index at which a member counts as caught up
	 * @return {@code true} if the log should not be shortened
	 */
	public boolean isWanted(LongUnaryOperator matchIndex, long recent) {
		long now = this.clock.nanoTime();
		this.receivers.values()
			.removeIf((receiver) -> (receiver.ended && now - receiver.deadlineNanos > 0)
					|| matchIndex.applyAsLong(receiver.memberId) >= Math.max(receiver.index, recent));
		return !this.receivers.isEmpty();
	}

	@Override
	public void accept(SnapshotSink sink) {
		Path files = this.directory.resolve(PREFIX + this.lastNumber.incrementAndGet());
		ClusterMetrics.Transfers sent = this.store.metrics().peer(sink.receiver()).sent();
		long begin = sent.begin();
		boolean complete = false;
		try {
			complete = send(files, sink);
			sink.end(null);
			if (complete && this.limit.admit() >= 0) {
				logger.info("The whole state was sent to member {}", Long.toHexString(sink.receiver()));
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			sink.end(ex);
		}
		catch (IOException | RuntimeException ex) {
			if (this.limit.admit() >= 0) {
				logger.warn("The state could not be sent to member {}: {}", Long.toHexString(sink.receiver()),
						ex.toString());
			}
			sink.end(ex);
		}
		finally {
			sent.end(begin, complete);
			DISK.deleteTree(files);
		}
	}

	/**
	 * Sends the state. Reads the mark first, so that the state includes the marked entry.
	 * Returns whether the other member has accepted all parts.
	 */
	private boolean send(Path files, SnapshotSink sink) throws IOException, InterruptedException {
		SnapshotMeta mark = this.store.mark();
		if (mark == null) {
			throw new IOException("there is no snapshot yet");
		}
		Receiver receiver = new Receiver(sink.receiver(), mark.getLastIncludedIndex());
		Receiver before = this.receivers.put(sink.receiver(), receiver);
		if (before != null && before.ended) {
			receiver.end(before.deadlineNanos);
		}
		long begin = this.clock.nanoTime();
		boolean complete = false;
		try {
			this.state.save(files);
			complete = sendFiles(mark, files, sink);
			return complete;
		}
		finally {
			if (complete) {
				long now = this.clock.nanoTime();
				receiver.end(now + CATCH_UP_NANOS + CATCH_UP_TRANSFERS * (now - begin));
			}
			else {
				// A failed transfer must not prevent the removal of old entries.
				this.receivers.remove(sink.receiver(), receiver);
			}
		}
	}

	private static boolean sendFiles(SnapshotMeta mark, Path files, SnapshotSink sink)
			throws IOException, InterruptedException {
		boolean taken = sink.send(PartKind.MARK.with(mark.toByteArray()));
		for (Path file : DISK.list(files)) {
			taken = taken && sendFile(file, sink);
		}
		return taken && sink.send(PartKind.END.with(new byte[0]));
	}

	private static boolean sendFile(Path file, SnapshotSink sink) throws IOException, InterruptedException {
		CRC32C checksum = new CRC32C();
		byte[] buffer = new byte[PartKind.MAX_BYTES];
		boolean taken = sink.send(PartKind.FILE.with(file.getFileName().toString().getBytes(StandardCharsets.UTF_8)));
		try (InputStream in = Files.newInputStream(file)) {
			int length = in.readNBytes(buffer, 0, buffer.length);
			while (taken && length > 0) {
				checksum.update(buffer, 0, length);
				taken = sink.send(PartKind.DATA.with(buffer, length));
				length = in.readNBytes(buffer, 0, buffer.length);
			}
		}
		int sum = (int) checksum.getValue();
		return taken && sink.send(PartKind.CHECKSUM.with(ByteBuffer.allocate(Integer.BYTES).putInt(sum).array()));
	}

	/** A member that receives the state or has received it. */
	private static final class Receiver {

		private final long memberId;

		/** The state includes all entries up to this index, and possibly more. */
		private final long index;

		private volatile long deadlineNanos;

		private volatile boolean ended;

		Receiver(long memberId, long index) {
			this.memberId = memberId;
			this.index = index;
		}

		/** Sets the deadline, unless an earlier transfer has already set it. */
		void end(long nanos) {
			if (!this.ended) {
				this.deadlineNanos = nanos;
				this.ended = true;
			}
		}

	}

}

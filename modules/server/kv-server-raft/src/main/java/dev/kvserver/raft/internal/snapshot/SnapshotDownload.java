package dev.kvserver.raft.internal.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.raft.internal.peer.SnapshotParts;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.Histogram;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the state of another member on a thread of its own. Other threads can cancel
 * it and wait for its end.
 */
final class SnapshotDownload extends SnapshotCopier implements Runnable {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotDownload.class);

	private static final int CHECKED_BYTES = 8 << 20;

	/**
	 * The free space that must remain. With less free space than one log file needs, this
	 * member would raise an alarm, and all members would reject writes.
	 */
	private static final long FREE_BYTES = 2L * SegmentLog.SEGMENT_BYTES_DEFAULT + CHECKED_BYTES;

	/** The progress is logged in steps of this size. */
	private static final long PROGRESS_BYTES = 100 << 20;

	/** The delay before a retry that would probably fail, too. */
	private static final long PAUSE_SECONDS = 10;

	private final Path directory;

	private final Disk disk;

	private final long memberId;

	private final Peers peers;

	private final StateMachine state;

	private final CountDownLatch ended = new CountDownLatch(1);

	private volatile @Nullable SnapshotParts parts;

	private final CountDownLatch cancelled = new CountDownLatch(1);

	/** Whether there was not enough space, or the state was damaged. */
	private boolean pausing;

	/** The bytes received since the last free space check. */
	private int unchecked = CHECKED_BYTES;

	private volatile @Nullable SnapshotReader reader;

	private @Nullable SnapshotMeta mark;

	private @Nullable DiskFile file;

	private long position;

	/** The bytes received so far, over all files. */
	private long receivedBytes;

	private CRC32C checksum = new CRC32C();

	private boolean complete;

	SnapshotDownload(Path directory, Disk disk, long memberId, Peers peers, StateMachine state) {
		this.directory = directory;
		this.disk = disk;
		this.memberId = memberId;
		this.peers = peers;
		this.state = state;
	}

	@Override
	public void run() {
		ClusterMetrics.Transfers received = this.peers.metrics().peer(this.memberId).received();
		long begin = received.begin();
		try {
			receive();
		}
		catch (StorageException ex) {
			logger.error("The state of the leader cannot be stored", ex);
			setError(RaftError.EIO, "%s", ex.getMessage());
		}
		catch (IOException | RuntimeException ex) {
			if (!isCancelled()) {
				logger.warn("The state of member {} was not received: {}", Long.toHexString(this.memberId),
						ex.toString());
			}
			setError(isCancelled() ? RaftError.ECANCELED : RaftError.EINTERNAL, "%s", ex.getMessage());
		}
		finally {
			received.end(begin, this.reader != null);
			if (this.reader == null) {
				ReceivedSnapshot.abort(this.directory);
				pause();
			}
			this.ended.countDown();
		}
	}

	private boolean isCancelled() {
		return this.cancelled.getCount() == 0;
	}

	/** Delays the next attempt, since the leader would resend its snapshot at once. */
	private void pause() {
		try {
			boolean unused = this.pausing && this.cancelled.await(PAUSE_SECONDS, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void requireSpace(int bytes) throws IOException {
		this.unchecked += bytes;
		if (this.unchecked >= CHECKED_BYTES) {
			this.unchecked = 0;
			if (this.disk.usableBytes(this.directory) < FREE_BYTES) {
				this.pausing = true;
				logger.warn("The disk has not enough free space for a second copy of the data, which this member needs "
						+ "to receive the state of the leader");
				throw new IOException("there is not enough space for the snapshot");
			}
		}
	}

	private void receive() throws IOException {
		long begin = Histogram.begin();
		Path target = ReceivedSnapshot.begin(this.directory);
		logger.info("Receiving the whole state of member {}", Long.toHexString(this.memberId));
		try (SnapshotParts incoming = this.peers.snapshot(this.memberId)) {
			this.parts = incoming;
			while (!isCancelled() && incoming.hasNext()) {
				take(incoming.next(), target);
			}
		}
		finally {
			DiskFile unfinished = this.file;
			if (unfinished != null) {
				unfinished.close();
			}
		}
		SnapshotMeta received = this.mark;
		if (received == null || !this.complete) {
			throw new IOException("the snapshot is not complete");
		}
		logger.info("Received the whole state, {} MB. Checking it", this.receivedBytes >> 20);
		verify(target, received);
		ReceivedSnapshot.complete(this.directory, received);
		this.peers.metrics().downloads().end(begin);
		this.reader = new MarkReader(received, this.memberId, List.of());
	}

	/** Verifies the data, since transfer checksums miss corruption at the sender. */
	private void verify(Path target, SnapshotMeta received) throws IOException {
		try {
			this.state.verify(target, received.getLastIncludedIndex());
		}
		catch (StorageException ex) {
			this.pausing = true;
			logger.warn("The state of member {} cannot be used. This member keeps its own data and tries again: {}",
					Long.toHexString(this.memberId), ex.getMessage());
			throw new IOException("the snapshot is damaged", ex);
		}
	}

	private void take(byte[] part, Path target) throws IOException {
		switch (PartKind.of(part)) {
			case MARK -> this.mark = SnapshotMeta.parseFrom(PartKind.content(part));
			case FILE -> begin(target, new String(PartKind.content(part), StandardCharsets.UTF_8));
			case DATA -> {
				requireSpace(part.length);
				this.checksum.update(part, 1, part.length - 1);
				file().write(ByteBuffer.wrap(part, 1, part.length - 1), this.position);
				this.position += part.length - 1;
				count(part.length - 1);
			}
			case CHECKSUM -> {
				require(part.length == 1 + Integer.BYTES
						&& ByteBuffer.wrap(part).getInt(1) == (int) this.checksum.getValue());
				long begin = Histogram.begin();
				file().force();
				this.peers.metrics().fileSyncs().end(begin);
				file().close();
				this.file = null;
			}
			case END -> this.complete = this.file == null;
		}
	}

	private void count(int bytes) {
		this.receivedBytes += bytes;
		if (this.receivedBytes % PROGRESS_BYTES < bytes) {
			logger.info("Received {} MB of the state so far", this.receivedBytes >> 20);
		}
	}

	private DiskFile file() throws IOException {
		DiskFile open = this.file;
		if (open == null) {
			throw damaged();
		}
		return open;
	}

	private void begin(Path target, String name) throws IOException {
		Path path = target.resolve(name).normalize();
		require(this.file == null && target.equals(path.getParent()));
		this.file = new FileDisk().create(path);
		this.position = 0;
		this.checksum = new CRC32C();
	}

	private static void require(boolean condition) throws IOException {
		if (!condition) {
			throw damaged();
		}
	}

	private static IOException damaged() {
		return new IOException("the snapshot was damaged during the transfer");
	}

	@Override
	public void start() {
		// It is started by the SnapshotStore.
	}

	@Override
	public void cancel() {
		this.cancelled.countDown();
		SnapshotParts incoming = this.parts;
		if (incoming != null) {
			incoming.close();
		}
	}

	@Override
	public void join() throws InterruptedException {
		this.ended.await();
	}

	@Override
	public @Nullable SnapshotReader getReader() {
		return this.reader;
	}

	@Override
	public void close() {
		// The received state is still needed.
	}

}

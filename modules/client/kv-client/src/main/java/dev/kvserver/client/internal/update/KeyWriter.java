package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * Compares and sets one key, and remembers its value for the next write. Not thread-safe:
 * one write follows the other.
 * <p>
 * At a contended key, the waiting updates are pipelined. Each update hands the writer
 * over as soon as its request is sent, and the next update compares the key with the
 * value that this request would write. An update is therefore correct whether or not its
 * predecessor succeeds. The last update keeps the writer until its response arrives, and
 * that response counts for the whole pipeline.
 */
final class KeyWriter implements KeyQueues.Memory {

	/**
	 * A restored store reuses revisions, so comparing the revision alone is not enough.
	 * While no update is waiting, a value is therefore only remembered if it is small
	 * enough to be compared as well.
	 */
	private static final int MAX_COMPARED_BYTES = 512;

	/** A pipelined value is sent twice, since the next write compares it. */
	private static final int MAX_PIPELINED_BYTES = 8_192;

	/** The revision of a value whose write has no response yet. */
	private static final long UNCONFIRMED = -1;

	/**
	 * How many reads in a row must find no change before the remembered value is trusted
	 * again.
	 */
	private static final int MAX_DOUBTS = 8;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ByteString key;

	private final Reservation reservation;

	/**
	 * The remembered entry. It has version 0 if the key did not exist, and is
	 * {@code null} if the key must be read.
	 */
	private @Nullable KvEntry known;

	/** The revision of the store in the last response. */
	private long seenRevision;

	/** The revision of the key in the last response; negative before the first one. */
	private long seenModRevision = -1;

	/**
	 * Above 0 if others have changed the key lately. A write after a pause then begins
	 * with a read, which costs far less than a comparison that fails.
	 */
	private int doubts;

	/**
	 * The first write of the current pipeline. The pipeline only grows until this write's
	 * response arrives.
	 */
	private @Nullable CompletableFuture<?> firstPipelined;

	/** Whether the queue has been empty since the last write. */
	private boolean paused;

	KeyWriter(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, ByteString key,
			Reservation reservation) {
		this.reader = reader;
		this.writer = writer;
		this.scheduler = scheduler;
		this.key = key;
		this.reservation = reservation;
	}

	/** Applies an update and those that wait behind it. No step blocks. */
	Step writeCombined(Update<?> first, KeyQueues.Turn turn) {
		return new Attempts(first, turn, true).begin();
	}

	/**
	 * Applies one update. Its steps block, so they stay in the context of the caller.
	 * Afterwards, the update has its outcome, unless it was pipelined and had a conflict.
	 */
	Step writeAlone(Update<?> update, KeyQueues.Turn turn) {
		if (this.paused) {
			// A blocking function should not get a value from long ago.
			this.known = null;
		}
		return new Attempts(update, turn, false).begin();
	}

	@Override
	public Runnable suspend() {
		this.paused = true;
		if (this.doubts > 0 || (this.known != null
				&& (this.known.modRevision() == UNCONFIRMED || this.known.value().size() > MAX_COMPARED_BYTES))) {
			this.known = null;
		}
		return this.reservation.end();
	}

	private static List<Update<?>> waitingBehind(KeyQueues.Turn turn) {
		List<Update<?>> waiting = new ArrayList<>();
		turn.takeWaiting(Update.class).forEach(waiting::add);
		return waiting;
	}

	private KvEntry absent() {
		return KvEntry.of(this.key, ByteString.EMPTY, 0, 0, 0, 0);
	}

	/** The attempts for one batch. */
	private final class Attempts {

		private final ByteString key = KeyWriter.this.key;

		private final Clock clock = KeyWriter.this.scheduler.timer();

		private final List<Update<?>> batch = new ArrayList<>();

		private final KeyQueues.Turn turn;

		private final boolean combined;

		/** Whether the known value was requested after all updates had begun. */
		private boolean current;

		/** The lease that the key has after the last attempt. */
		private long lease;

		Attempts(Update<?> first, KeyQueues.Turn turn, boolean combined) {
			this.batch.add(first);
			this.turn = turn;
			this.combined = combined;
		}

		Step begin() {
			if (this.combined) {
				KeyWriter.this.scheduler.checkOpen();
			}
			KeyWriter.this.paused = false;
			// If a step fails, the next write reads the key.
			KvEntry remembered = KeyWriter.this.known;
			KeyWriter.this.known = null;
			if (remembered != null && remembered.modRevision() == UNCONFIRMED) {
				return attempt(remembered);
			}
			KeyWriter.this.firstPipelined = null;
			return KeyWriter.this.reservation.beforeAttempt(this.batch.get(0).timeoutNanos / 2, (waited) -> {
				if (this.combined && this.batch.addAll(waitingBehind(this.turn))) {
					this.current = false;
				}
				if (remembered != null && !waited) {
					return attempt(remembered);
				}
				return read(!waited && (this.combined || expectsCurrentCopy()), this::attempt);
			});
		}

		/**
		 * A stale value costs a write whose comparison fails, so it is only risked for a
		 * free read, and not after conflicts.
		 */
		private boolean expectsCurrentCopy() {
			return KeyWriter.this.reader.isEmbedded() && !KeyWriter.this.reservation.isContended();
		}

		/**
		 * Reads the key.
		 * @param local whether a stale value is acceptable, so that the server need not
		 * ask other members
		 */
		private Step read(boolean local, Function<KvEntry, Step> next) {
			RangeRequest request = RangeRequest.newBuilder().setKey(this.key).setSerializable(local).build();
			return Step.after(
					this.combined ? KeyWriter.this.reader.background().rangeAsync(request)
							: CompletableFuture.completedFuture(KeyWriter.this.reader.range(request)),
					(response) -> next.apply(onRead(response, !local)));
		}

		private KvEntry onRead(RangeResponse response, boolean linearizable) {
			KvEntry found = (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : absent();
			boolean changed = KeyWriter.this.seenModRevision >= 0
					&& KeyWriter.this.seenModRevision != found.modRevision();
			KeyWriter.this.doubts = changed ? MAX_DOUBTS : Math.max(0, KeyWriter.this.doubts - 1);
			KeyWriter.this.seenModRevision = found.modRevision();
			KeyWriter.this.seenRevision = response.getHeader().getRevision();
			this.current = linearizable;
			return found;
		}

		private Step attempt(KvEntry stored) {
			this.batch.removeIf(Update::isWithdrawn);
			long begun = System.nanoTime();
			BufferedWrite write = apply(stored);
			if (write == null) {
				// Nothing is written, so no comparison runs. Only a linearizable read can
				// confirm that the outcomes are based on the current value.
				return this.current ? end(stored)
						: read(false, (found) -> found.equals(stored) ? end(found) : attempt(found));
			}
			long sent = System.nanoTime();
			if (!this.combined && canPipeline(write, sent - begun) && this.turn.isAwaited()) {
				return pipeline(stored, write);
			}
			return Step.after(send(stored, write), (response) -> {
				KeyWriter.this.reservation.afterAttempt(response.getSucceeded(), sent - begun,
						System.nanoTime() - sent);
				if (!response.getSucceeded()) {
					return onConflict(response);
				}
				KeyWriter.this.seenRevision = response.getHeader().getRevision();
				return end(written(stored, write, KeyWriter.this.seenRevision));
			});
		}

		private boolean canPipeline(BufferedWrite write, long functionNanos) {
			ByteString value = write.value();
			CompletableFuture<?> first = KeyWriter.this.firstPipelined;
			return write.keepsLease() && value != null && value.size() <= MAX_PIPELINED_BYTES
					&& (first == null || !first.isDone())
					&& KeyWriter.this.reservation.allowsPipelining(this.batch.get(0).conflicts.count(), functionNanos);
		}

		/**
		 * Sends the write, and ends the turn before the response arrives. When this
		 * method returns, another thread may own the writer.
		 */
		private Step pipeline(KvEntry stored, BufferedWrite write) {
			TxnRequest request = request(stored, write, 0).toBuilder().clearFailure().build();
			TxnResponse response = BlockingCall.run(() -> {
				CompletableFuture<TxnResponse> sent = KeyWriter.this.writer.submit(atMostOnce(Write.of(request)));
				KeyWriter.this.known = written(stored, write, UNCONFIRMED);
				if (KeyWriter.this.firstPipelined == null) {
					KeyWriter.this.firstPipelined = sent;
				}
				this.turn.end(null);
				return sent;
			});
			if (!response.getSucceeded()) {
				this.batch.get(0).discardOutcome(this.key);
			}
			return Step.END;
		}

		/** Calls the functions, and returns the write with all their changes, if any. */
		private @Nullable BufferedWrite apply(KvEntry stored) {
			KvEntry entry = (stored.version() == 0 || Expiry.isExpired(this.clock, stored)) ? null : stored;
			BufferedWrite write = null;
			for (Update<?> update : this.batch) {
				Change<?> change = call(update, entry);
				write = BufferedWrite.of(this.key, change, entry != null, write);
				if (write != null) {
					entry = (write.value() != null) ? written(stored, write, stored.modRevision()) : null;
				}
			}
			return write;
		}

		private Change<?> call(Update<?> update, @Nullable KvEntry entry) {
			Supplier<Change<?>> function = () -> KeyQueues.callFunction(() -> update.apply(entry));
			return this.combined ? function.get() : this.turn.call(function);
		}

		private CompletableFuture<TxnResponse> send(KvEntry stored, BufferedWrite change) {
			Duration timeToLive = change.timeToLive();
			Write.Transaction txn = (timeToLive != null)
					? Write.expiring(this.clock.now().plus(timeToLive), (granted) -> request(stored, change, granted))
					: Write.of(request(stored, change, 0));
			Write write = atMostOnce(txn);
			return this.combined ? KeyWriter.this.writer.background().submit(write)
					: CompletableFuture.completedFuture(KeyWriter.this.writer.execute(write));
		}

		/**
		 * Declares the write as not unique, since other instances may compute the same
		 * value.
		 */
		private Write atMostOnce(Write.Transaction txn) {
			return txn.atMostOnce(new WriteEvidence(KeyWriter.this.seenRevision, false));
		}

		private TxnRequest request(KvEntry stored, BufferedWrite write, long granted) {
			this.lease = write.keepsLease() ? stored.lease() : granted;
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			if (stored.modRevision() == UNCONFIRMED) {
				txn.addCompare(Requests.hasValue(this.key, stored.value()))
					.addCompare(Requests.hasLease(this.key, stored.lease()));
			}
			else {
				txn.addCompare(Requests.modifiedAt(this.key, stored.modRevision()));
				if (stored.version() > 0 && stored.value().size() <= MAX_COMPARED_BYTES) {
					txn.addCompare(Requests.hasValue(this.key, stored.value()));
				}
			}
			return txn.addSuccess(write.toOp(() -> granted)).addFailure(Requests.getOp(this.key)).build();
		}

		private KvEntry written(KvEntry before, BufferedWrite write, long revision) {
			ByteString value = write.value();
			long created = (before.version() > 0) ? before.createRevision() : revision;
			return (value != null) ? KvEntry.of(this.key, value, created, revision, before.version() + 1, this.lease)
					: absent();
		}

		private Step onConflict(TxnResponse response) {
			KeyWriter.this.known = onRead(response.getResponses(0).getResponseRange(), true);
			List<Update<?>> failed = this.batch.stream()
				.filter((update) -> update.failsAfterConflict(this.key))
				.toList();
			if (failed.size() == this.batch.size()) {
				return Step.END;
			}
			if (!failed.isEmpty()) {
				this.batch.removeAll(Set.copyOf(failed));
				// Complete them on another thread, so that their dependent stages do not
				// delay the next attempt.
				Step.EXECUTOR.execute(() -> failed.forEach((update) -> update.complete(null)));
			}
			return begin();
		}

		private Step end(KvEntry stored) {
			KeyWriter.this.reservation.forgetConflicts();
			KeyWriter.this.known = stored;
			KeyWriter.this.seenModRevision = stored.modRevision();
			return Step.END;
		}

	}

}

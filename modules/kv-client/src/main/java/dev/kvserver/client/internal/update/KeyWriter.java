package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvEntry;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Compares and sets one key, and remembers its value for the next write. Not thread-safe:
 * one write follows the other.
 * <p>
 * At a contended key, the waiting updates are pipelined. Each hands the writer over when
 * its request is sent, and the next one compares the value that this would write. So it
 * is correct whether or not its predecessor succeeds. The last one keeps the writer until
 * its response, which stands for the whole pipeline.
 */
final class KeyWriter {

	/**
	 * A restored store uses revisions again. So a value is only remembered without
	 * waiting updates if it is small enough to be compared as well.
	 */
	private static final int COMPARED_BYTES_MAX = 512;

	/** A pipelined value is sent twice, since the next write compares it. */
	private static final int PIPELINED_BYTES_MAX = 8_192;

	/** The revision of a value whose write has no response yet. */
	private static final long UNCONFIRMED = -1;

	private final ByteString key;

	private final boolean combined;

	private final Reservation reservation;

	/** Has version 0 if the key did not exist; {@code null} if it must be read. */
	private @Nullable KvEntry known;

	/** The revision of the store in the last response. */
	private long seenRevision;

	/** The first write of the current pipeline, which only grows until its response. */
	private @Nullable CompletableFuture<?> firstPipelined;

	KeyWriter(ClientContext client, ByteString key, boolean combined) {
		this.key = key;
		this.combined = combined;
		this.reservation = new Reservation(client, key, combined);
	}

	/**
	 * Applies updates in one write. At the end, each one in the batch has its outcome,
	 * unless it has lost after a hand-over.
	 * @param client sends the requests
	 * @param batch the updates; those that are cancelled or time out are removed
	 * @param arrivals further updates, which are added before each attempt
	 * @param handOver passes the writer to a waiting update; {@code null} to keep it
	 * @return the first step
	 */
	Step write(ClientContext client, List<Update<?>> batch, Supplier<List<Update<?>>> arrivals,
			Turns.@Nullable Turn handOver) {
		return new Write(client, batch, arrivals, handOver).begin();
	}

	/** Called when no update waits. The result must be run, outside of any lock. */
	Runnable suspend() {
		// The function of an application should not get a value from long ago.
		if (!this.combined || (this.known != null && this.known.value().size() > COMPARED_BYTES_MAX)) {
			this.known = null;
		}
		return this.reservation.end();
	}

	private KvEntry absent() {
		return KvEntry.of(this.key, ByteString.EMPTY, 0, 0, 0, 0);
	}

	/** The attempts for one batch. */
	private final class Write {

		private final ByteString key = KeyWriter.this.key;

		private final ClientContext client;

		private final List<Update<?>> batch;

		private final Supplier<List<Update<?>>> arrivals;

		private final Turns.@Nullable Turn handOver;

		/** Whether the known value was requested after all updates had begun. */
		private boolean current;

		/** The lease that the key has after the last attempt. */
		private long lease;

		Write(ClientContext client, List<Update<?>> batch, Supplier<List<Update<?>>> arrivals,
				Turns.@Nullable Turn handOver) {
			this.client = client;
			this.batch = batch;
			this.arrivals = arrivals;
			this.handOver = handOver;
		}

		Step begin() {
			if (this.batch.isEmpty()) {
				return Step.END;
			}
			if (KeyWriter.this.combined && this.client.isClosed()) {
				throw new IllegalStateException("The client is closed");
			}
			// If a step fails, the next write reads the key.
			KvEntry remembered = KeyWriter.this.known;
			KeyWriter.this.known = null;
			if (remembered != null && remembered.modRevision() == UNCONFIRMED) {
				return attempt(remembered);
			}
			KeyWriter.this.firstPipelined = null;
			return KeyWriter.this.reservation.beforeAttempt(this.batch.get(0).timeoutNanos / 2, (waited) -> {
				if (this.batch.addAll(this.arrivals.get())) {
					this.current = false;
				}
				return (remembered == null || waited) ? read(this::attempt) : attempt(remembered);
			});
		}

		private Step read(Function<KvEntry, Step> next) {
			RangeRequest request = Requests.range(this.key);
			return Step.after(
					KeyWriter.this.combined ? this.client.withTimeout(this.client.store().range(request))
							: CompletableFuture.completedFuture(this.client.range(request)),
					(response) -> next.apply(onRead(response)));
		}

		private KvEntry onRead(RangeResponse response) {
			this.current = true;
			KeyWriter.this.seenRevision = response.getHeader().getRevision();
			return (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : absent();
		}

		private Step attempt(KvEntry stored) {
			this.batch.removeIf((update) -> update.future.isDone());
			long begun = System.nanoTime();
			BufferedWrite write = apply(stored);
			if (write == null) {
				// Without a comparison, only a read shows that the outcomes are right.
				return this.current ? end(stored) : read((found) -> found.equals(stored) ? end(found) : attempt(found));
			}
			long sent = System.nanoTime();
			if (this.handOver != null && this.handOver.isAwaited() && canPipeline(write, sent - begun)) {
				return pipeline(stored, write, this.handOver);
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
			return write.keepsLease() && value != null && value.size() <= PIPELINED_BYTES_MAX
					&& (first == null || !first.isDone())
					&& KeyWriter.this.reservation.allowsPipelining(this.batch.get(0).conflicts(), functionNanos);
		}

		/** Another thread has the writer when this returns. */
		private Step pipeline(KvEntry stored, BufferedWrite write, Turns.Turn turn) {
			TxnRequest request = request(stored, write, 0).toBuilder().clearFailure().build();
			TxnResponse response = BlockingCall.run(() -> {
				CompletableFuture<TxnResponse> sent = this.client.txnOnceAsync(request, evidence());
				KeyWriter.this.known = written(stored, write, UNCONFIRMED);
				if (KeyWriter.this.firstPipelined == null) {
					KeyWriter.this.firstPipelined = sent;
				}
				turn.end(null);
				return sent;
			});
			if (!response.getSucceeded()) {
				this.batch.get(0).discardOutcome(this.key);
			}
			return Step.END;
		}

		/** Calls the functions, and returns the write with all their changes, if any. */
		private @Nullable BufferedWrite apply(KvEntry stored) {
			KvEntry entry = (stored.version() == 0 || this.client.expiring().isExpired(stored)) ? null : stored;
			BufferedWrite write = null;
			for (Update<?> update : this.batch) {
				Change<?> change = update.apply(entry);
				write = BufferedWrite.of(this.key, change, entry != null, write);
				if (write != null) {
					entry = (write.value() != null) ? written(stored, write, stored.modRevision()) : null;
				}
			}
			return write;
		}

		/** A single update blocks, so its request stays in the context of its caller. */
		private CompletableFuture<TxnResponse> send(KvEntry stored, BufferedWrite write) {
			Duration timeToLive = write.timeToLive();
			if (KeyWriter.this.combined) {
				LongFunction<CompletableFuture<TxnResponse>> txn = (granted) -> this.client
					.txnOnceAsync(request(stored, write, granted), evidence());
				return (timeToLive != null) ? this.client.withLease(this.client.timer().now().plus(timeToLive), txn)
						: txn.apply(0);
			}
			return CompletableFuture.completedFuture(this.client.expiring()
				.write((leases) -> this.client.txnOnce(
						request(stored, write, (timeToLive != null) ? leases.applyAsLong(timeToLive) : 0),
						evidence())));
		}

		/** Other instances may compute the same value. */
		private WriteEvidence evidence() {
			return new WriteEvidence(KeyWriter.this.seenRevision, false);
		}

		private TxnRequest request(KvEntry stored, BufferedWrite write, long granted) {
			this.lease = write.keepsLease() ? stored.lease() : granted;
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			if (stored.modRevision() == UNCONFIRMED) {
				txn.addCompare(Requests.hasValue(this.key, stored.value()))
					.addCompare(Compare.newBuilder()
						.setKey(this.key)
						.setTarget(Compare.CompareTarget.LEASE)
						.setLease(stored.lease()));
			}
			else {
				txn.addCompare(Requests.modifiedAt(this.key, stored.modRevision()));
			}
			if (KeyWriter.this.combined && stored.version() > 0 && stored.value().size() <= COMPARED_BYTES_MAX) {
				txn.addCompare(Requests.hasValue(this.key, stored.value()));
			}
			return txn.addSuccess(write.toOp((timeToLive) -> granted)).addFailure(Requests.getOp(this.key)).build();
		}

		private KvEntry written(KvEntry before, BufferedWrite write, long revision) {
			ByteString value = write.value();
			long created = (before.version() > 0) ? before.createRevision() : revision;
			return (value != null) ? KvEntry.of(this.key, value, created, revision, before.version() + 1, this.lease)
					: absent();
		}

		private Step onConflict(TxnResponse response) {
			KeyWriter.this.known = onRead(response.getResponses(0).getResponseRange());
			List<Update<?>> failed = this.batch.stream()
				.filter((update) -> update.failsAfterConflict(this.key))
				.toList();
			if (failed.size() == this.batch.size()) {
				return Step.END;
			}
			if (!failed.isEmpty()) {
				this.batch.removeAll(Set.copyOf(failed));
				// Their dependent stages must not delay the next attempt.
				Step.EXECUTOR.execute(() -> failed.forEach((update) -> update.complete(null)));
			}
			return begin();
		}

		private Step end(KvEntry stored) {
			KeyWriter.this.reservation.forgetConflicts();
			KeyWriter.this.known = stored;
			return Step.END;
		}

	}

}

package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.update.CombinableWrite;
import dev.kvserver.client.internal.update.Conflicts;
import dev.kvserver.client.internal.update.KeyQueues;
import dev.kvserver.client.internal.update.Step;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a counter. The counter is split into several keys, called {@link Cells cells},
 * and instances that write to different cells never conflict. Each transaction does a
 * compare-and-set on one cell, and then reads all cells. Their sum is the counter's value
 * right after that write, so each addition still gets its own result. A writer keeps
 * using the same cell until another writer contends for it. Not thread-safe: writes run
 * one at a time.
 */
final class CellWriter implements KeyQueues.Memory {

	/**
	 * Conflicts that are further apart than this are no reason to switch to another cell.
	 */
	private static final long COMPETITION_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** How long a new cell may outlive a counter whose expiry keeps changing. */
	private static final Duration EXPIRY_MARGIN = Duration.ofMinutes(1);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ByteString key;

	private ByteString cell;

	/** The state from the last response; {@code null} if the cells must be read. */
	private @Nullable Known known;

	private @Nullable Long lastConflictNanos;

	CellWriter(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, ByteString key) {
		this.reader = reader.background();
		this.writer = writer.background();
		this.scheduler = scheduler;
		this.key = key;
		this.cell = key;
	}

	private Step write(List<Addition> batch) {
		this.scheduler.checkOpen();
		// Clear the known state, so that the next write reads the cells again if this
		// write fails.
		Known remembered = this.known;
		this.known = null;
		Attempts attempts = new Attempts(batch);
		// An expired counter may have been recreated with another lease, so read it
		// again.
		KvEntry first = (remembered != null) ? remembered.first() : null;
		return (remembered != null && first != null && !Expiry.isExpired(this.scheduler.timer(), first))
				? attempts.attempt(remembered, false) : attempts.read();
	}

	/** One call that adds a number. */
	static final class Addition extends CombinableWrite<Long> {

		private final Supplier<CellWriter> writers;

		private final long delta;

		private long result;

		private @Nullable KvException overflow;

		Addition(long delta, Supplier<CellWriter> writers) {
			this.writers = writers;
			this.delta = delta;
		}

		@Override
		protected Step write(KeyQueues.Turn turn) {
			List<Addition> batch = new ArrayList<>(List.of(this));
			// Without a wait, a blocking caller processes the response, and must not run
			// the dependent stages of others.
			if (turn.hasWaited()) {
				batch.addAll(turn.takeWaiting(Addition.class));
			}
			return turn.memory(CellWriter.class, this.writers).write(batch);
		}

		@Override
		protected Long outcome() {
			if (this.overflow != null) {
				throw this.overflow;
			}
			return this.result;
		}

	}

	/**
	 * The last known state of the cells, on which the next write is based.
	 *
	 * @param sum the value of the counter
	 * @param part what the cell of this writer contributes to the sum
	 * @param own the cell of this writer; {@code null} if it does not exist
	 * @param first the key of the counter itself; {@code null} if it is absent or expired
	 * @param marked whether the counter has its marker key
	 * @param revision the revision of the store
	 */
	private record Known(long sum, long part, @Nullable KvEntry own, @Nullable KvEntry first, boolean marked,
			long revision) {

		/**
		 * Whether this writer's cell can keep its lease. That is the case if the cell
		 * exists and does not expire before the counter.
		 */
		boolean keepsLease() {
			return this.own != null && this.first != null
					&& (this.own.lease() == this.first.lease() || (Cells.hasDeadline(this.own)
							&& Cells.hasDeadline(this.first) && this.own.lease() > this.first.lease()));
		}

	}

	/** The attempts to write one batch of additions. */
	private final class Attempts {

		private final ByteString key = CellWriter.this.key;

		private final Clock clock = CellWriter.this.scheduler.timer();

		private final List<Addition> batch;

		private final Conflicts conflicts;

		private boolean expiryChanged;

		Attempts(List<Addition> batch) {
			this.batch = batch;
			this.conflicts = new Conflicts(CellWriter.this.scheduler.requestTimeout(), this.clock::nanoTime);
		}

		Step read() {
			return Step.after(Cells.read(CellWriter.this.reader, this.key, 0),
					(cells) -> attempt(toKnown(cells, false), true));
		}

		/**
		 * Derives the known state from the cells. Right after a write, the cells are
		 * included in the sum even if the counter has expired since that write.
		 */
		private Known toKnown(Cells cells, boolean written) {
			Cells counted = written ? cells.beforeExpiry(this.clock) : cells.live(this.clock);
			KvEntry first = counted.find(this.key);
			if (first == null) {
				CellWriter.this.cell = this.key;
			}
			KvEntry part = counted.find(CellWriter.this.cell);
			return new Known(counted.sum(), (part != null) ? Cells.parse(part) : 0, cells.find(CellWriter.this.cell),
					first, counted.isMarked(), cells.revision());
		}

		/**
		 * Sends the additions that have not been withdrawn.
		 * @param current whether the cells were read after all additions had begun
		 */
		Step attempt(Known before, boolean current) {
			this.batch.removeIf(Addition::isWithdrawn);
			long expected = apply(before.sum());
			if (!current && this.batch.stream().anyMatch((addition) -> addition.overflow != null)) {
				return read();
			}
			if (this.batch.stream().allMatch((addition) -> addition.overflow != null)) {
				return Step.END;
			}
			return Step.after(CellWriter.this.writer.submit(toWrite(before, expected - before.sum())),
					(response) -> response.getSucceeded()
							? Step.after(cellsAfter(response), (after) -> end(after, after.sum() - expected))
							: onConflict(Cells.of(this.key, response), before));
		}

		/**
		 * Computes the result of each addition, assuming that no other cell changes.
		 * Returns the counter's value after the last addition.
		 */
		private long apply(long sum) {
			long value = sum;
			for (Addition addition : this.batch) {
				long delta = addition.delta;
				boolean fits = (delta > 0) ? value <= Long.MAX_VALUE - delta : value >= Long.MIN_VALUE - delta;
				addition.overflow = fits ? null
						: new KvException(Status.Code.OUT_OF_RANGE,
								"The counter %s is %d, and would overflow by adding %d".formatted(Text.quote(this.key),
										value, delta),
								null);
				value += fits ? delta : 0;
				addition.result = value;
			}
			return value;
		}

		private Write toWrite(Known before, long delta) {
			// Finding the new value in the cell's history does not prove that this write
			// succeeded. Another instance may write the same value to the cell.
			WriteEvidence evidence = new WriteEvidence(before.revision(), false);
			KvEntry first = before.first();
			long lease = (first != null) ? first.lease() : 0;
			Instant deadline = DeadlineLeases.deadline(lease);
			if (this.expiryChanged && deadline != null && !before.keepsLease()) {
				// Give the cell a later deadline than the counter, since the counter's
				// expiry may be extended again before the write arrives.
				return Write.expiring(deadline.plus(EXPIRY_MARGIN), (later) -> request(before, delta, later))
					.atMostOnce(evidence);
			}
			return Write.of(request(before, delta, lease)).atMostOnce(evidence);
		}

		/**
		 * Builds the transaction. The given lease is only used if the cell cannot keep
		 * its current lease.
		 */
		private TxnRequest request(Known before, long delta, long lease) {
			KvEntry own = before.own();
			KvEntry first = before.first();
			ByteString cell = CellWriter.this.cell;
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			if (own != null && first != null && before.keepsLease() && Cells.hasDeadline(first)) {
				// Do not compare the mod revision, which changes with each new expiry. If
				// the response is lost, the client writes a fence key, which prevents
				// this attempt from being applied later.
				txn.addCompare(Requests.createdAt(cell, own.createRevision()))
					.addCompare(Cells.sameLifetime(this.clock, first));
			}
			else {
				txn.addCompare(Requests.modifiedAt(cell, (own != null) ? own.modRevision() : 0));
			}
			if (own != null) {
				// Compare the value as well, since a restored store reuses revisions.
				txn.addCompare(Requests.hasValue(cell, own.value()));
			}
			PutRequest.Builder put = Requests.put(cell, Cells.format(before.part() + delta), 0).toBuilder();
			if (first == null) {
				txn.addSuccess(Cells.deleteFurther(this.key));
			}
			else if (before.keepsLease()) {
				put.setIgnoreLease(true);
			}
			else if (lease != first.lease()) {
				// The cell may expire after the counter, but never before it.
				put.setLease(lease);
				txn.addCompare(Cells.sameLifetime(this.clock, first))
					.addCompare(Requests.hasLease(this.key, lease).toBuilder().setResult(Compare.CompareResult.LESS));
			}
			else {
				// The cell shares the counter's lease. Check that the counter still has
				// this lease, since its expiry may just have changed.
				put.setLease(first.lease());
				txn.addCompare(Requests.hasLease(this.key, first.lease()));
			}
			if (first != null && !cell.equals(this.key)) {
				txn.addCompare(Requests.createdAt(this.key, first.createRevision()));
			}
			txn.addSuccess(Requests.op(put.build()));
			if (!before.marked()) {
				txn.addSuccess(mark(first));
			}
			List<RequestOp> reads = Cells.reads(this.key, 0);
			return txn.addAllSuccess(reads).addAllFailure(reads).build();
		}

		/**
		 * Returns the operation that writes the marker key and attaches it to the same
		 * lease as the counter's first key. The first key may have a lease if another
		 * etcd client created it.
		 */
		private RequestOp mark(@Nullable KvEntry first) {
			if (first == null) {
				return Cells.mark(this.key, 0);
			}
			long lease = first.lease();
			return Requests.op(Requests.txnIf(Requests.hasLease(this.key, lease), Cells.mark(this.key, lease)));
		}

		/**
		 * Returns the state of the cells after a successful write. If the response was
		 * lost, only the write's revision is known, so the cells are read at that
		 * revision.
		 */
		private CompletableFuture<Known> cellsAfter(TxnResponse success) {
			CompletableFuture<Cells> cells = (success.getResponsesCount() > 0)
					? CompletableFuture.completedFuture(Cells.of(this.key, success))
					: readAt(success.getHeader().getRevision());
			return cells.thenApply((after) -> toKnown(after, true)).exceptionally((failure) -> {
				RuntimeException cause = Futures.unwrap(failure);
				throw new KvException(Status.Code.UNKNOWN,
						"The number was added to %s, but the result cannot be read: %s".formatted(Text.quote(this.key),
								cause.getMessage()),
						cause);
			});
		}

		/**
		 * Reads the cells at a revision. This is the last step in recovering from a lost
		 * response. The read is submitted as an idempotent write, so that it survives
		 * another failover.
		 */
		private CompletableFuture<Cells> readAt(long revision) {
			TxnRequest reads = TxnRequest.newBuilder().addAllSuccess(Cells.reads(this.key, revision)).build();
			return CellWriter.this.writer.submit(Write.of(reads).idempotent())
				.thenApply((response) -> Cells.of(this.key, response));
		}

		private Step end(Known after, long addedByOthers) {
			this.batch.forEach((addition) -> addition.result += addedByOthers);
			CellWriter.this.known = after;
			return Step.END;
		}

		private Step onConflict(Cells cells, Known compared) {
			this.conflicts.addOrThrow(this.key);
			KvEntry first = cells.find(this.key);
			if (first != null && compared.first() != null && first.lease() != compared.first().lease()) {
				this.expiryChanged = true;
				Known current = toKnown(cells, false);
				if (current.part() == compared.part()) {
					// A new expiry changes all cells, so switching cells would not help.
					return attempt(current, true);
				}
			}
			long now = this.clock.nanoTime();
			Long last = CellWriter.this.lastConflictNanos;
			if (this.conflicts.count() > 1 || (last != null && now - last < COMPETITION_NANOS)) {
				CellWriter.this.cell = cells.unusedSince(compared.revision(), this.conflicts.count());
			}
			CellWriter.this.lastConflictNanos = now;
			return attempt(toKnown(cells, false), true);
		}

	}

}

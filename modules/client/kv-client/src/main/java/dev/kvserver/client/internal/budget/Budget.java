package dev.kvserver.client.internal.budget;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the keys of a feature within their limit.
 * <p>
 * A <em>round</em> measures the size of the keys. If they are close to the limit, and the
 * feature has an {@link Evictor}, the round also evicts one batch. A write is checked
 * against the last measurement, and usually costs no further request. It waits for the
 * next round if it does not fit, or if much was written since that measurement, so that a
 * burst cannot outrun the eviction. A write is rejected if a round that began after its
 * arrival finds no room and nothing to evict.
 * <p>
 * No write waits beyond its deadline, not even for a round in progress. The last
 * measurement then decides: the write goes ahead if the rounds merely cannot keep up, and
 * is rejected if an eviction cannot make room for it.
 * <p>
 * Thread-safe; no method blocks.
 */
public final class Budget {

	private static final Logger logger = LoggerFactory.getLogger(Budget.class);

	/** A batch is a small part of the limit, since all instances can evict at once. */
	private static final int BATCHES_PER_LIMIT = 32;

	/** Nothing is evicted for a write that takes more than this fraction of the limit. */
	private static final double MAX_WRITE_SHARE = 0.5;

	/** A write gives up after this many rounds in a row that have evicted nothing. */
	private static final int MAX_FRUITLESS_ROUNDS = 16;

	/**
	 * The fraction of the limit that an instance may write between two measurements.
	 * Writing half of this amount starts a measurement.
	 */
	private static final double MAX_UNMEASURED = 1.0 / 16;

	/** The store's assumed capacity until the first measurement. No server has less. */
	private static final long INITIAL_CAPACITY_BYTES = 8 << 20;

	/**
	 * Counting keys is slow in etcd, so the pause between rounds is this multiple of the
	 * last round's duration.
	 */
	private static final int PAUSE_PER_MEASUREMENT = 20;

	private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

	private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

	/** The pause without writes, if the feature is far from its limit. */
	private static final Duration IDLE_PAUSE = Duration.ofMinutes(1);

	private final ClientScheduler scheduler;

	private final BudgetKind kind;

	private final String prefix;

	private final SpaceGauge gauge;

	private final AtomicBoolean warnedOfCrowding = new AtomicBoolean();

	private final LongAdder evictions = new LongAdder();

	private final LongAdder refusals = new LongAdder();

	private final Throttle warnings = new Throttle(Duration.ofMinutes(1));

	private volatile Usage usage;

	private volatile boolean measured;

	private volatile @Nullable Evictor evictor;

	/** The writes so far. Guarded by this, like the following fields. */
	private Writes admitted = Writes.NONE;

	private Writes ended = Writes.NONE;

	/** The writes that had ended when the last measurement began. */
	private Writes counted = Writes.NONE;

	/** Tells the writes that wait for the next round whether it has evicted anything. */
	private @Nullable CompletableFuture<Boolean> nextRound;

	/** The largest write for which the next round has to make room. */
	private WriteCost wanted = WriteCost.NONE;

	private boolean running;

	/** The time at which the last measurement becomes stale. */
	private long staleNanos;

	private Runnable cancelTimer = () -> {
	};

	Budget(StoreReader reader, ClientScheduler scheduler, BudgetKind kind, String prefix,
			ToLongFunction<SpaceLimit> limit) {
		this.scheduler = scheduler;
		this.kind = kind;
		this.prefix = prefix;
		this.gauge = new SpaceGauge(reader.background(), prefix, limit);
		this.usage = new Usage(List.of(SpaceGauge.quota(INITIAL_CAPACITY_BYTES).build()), limit);
		this.staleNanos = System.nanoTime();
	}

	/**
	 * Sets the evictor, so that writes at the limit wait for an eviction. Without an
	 * evictor, they are rejected.
	 */
	public void setEvictor(Evictor evictor) {
		this.evictor = evictor;
	}

	public BudgetKind kind() {
		return this.kind;
	}

	/** The prefix of the keys, within the namespace of the client. */
	public String prefix() {
		return this.prefix;
	}

	/**
	 * Returns the last figures, or {@code null} if there are none yet, and refreshes
	 * them.
	 */
	public @Nullable Figures figures() {
		refresh();
		if (!this.measured) {
			return null;
		}
		Usage last = this.usage;
		SpaceLimit limit = last.tightest();
		return new Figures(limit.getRangeBytes(), last.limitBytes(limit));
	}

	/** The number of entries that this instance has evicted. */
	public long evictionCount() {
		return this.evictions.sum();
	}

	/** The number of writes that this instance has rejected. */
	public long refusalCount() {
		return this.refusals.sum();
	}

	/**
	 * Begins a round, unless the last one is recent. Later rounds start automatically.
	 */
	public synchronized void refresh() {
		boolean writesEnded = !this.ended.equals(this.counted);
		// While all writes are still in flight, another measurement would show nothing
		// new.
		boolean awaited = this.nextRound != null && (writesEnded || this.admitted.equals(this.ended));
		if (awaited || System.nanoTime() - this.staleNanos >= 0
				|| share(this.ended.minus(this.counted)) >= MAX_UNMEASURED / 2) {
			beginRound();
		}
	}

	/**
	 * Returns the {@link System#nanoTime()} until which a request that begins now may
	 * wait for room.
	 */
	public long newDeadline() {
		return System.nanoTime() + TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout());
	}

	/**
	 * Runs a transaction that writes an entry. Called by the {@code WriteExecutor}. Fails
	 * with an {@link OverBudgetException} if there is no room.
	 */
	public CompletableFuture<TxnResponse> write(WriteCost cost, long deadlineNanos,
			Supplier<CompletableFuture<TxnResponse>> txn) {
		return attempt(new Applicant(cost, txn, deadlineNanos), 0);
	}

	private CompletableFuture<TxnResponse> attempt(Applicant write, int fruitlessRounds) {
		synchronized (this) {
			SpaceLimit full = this.measured ? this.usage.refusing(write.cost()) : null;
			boolean evicts = full != null && evictsFor(write.cost());
			long remainingNanos = write.deadlineNanos() - System.nanoTime();
			boolean overdue = remainingNanos <= 0;
			if (full != null && (evicts ? fruitlessRounds >= MAX_FRUITLESS_ROUNDS : (fruitlessRounds > 0 || overdue))) {
				return CompletableFuture.failedFuture(refusal(full));
			}
			if (!overdue && (full != null || isTooFarAhead())) {
				if (evicts) {
					this.wanted = this.wanted.max(write.cost());
				}
				CompletableFuture<Boolean> round = Objects.requireNonNullElseGet(this.nextRound,
						CompletableFuture::new);
				this.nextRound = round;
				refresh();
				return waitFor(round, remainingNanos)
					.thenCompose((evicted) -> attempt(write, (evicted || full == null) ? 0 : fruitlessRounds + 1));
			}
			this.admitted = this.admitted.plus(write.cost());
		}
		return send(write);
	}

	/**
	 * Returns whether a round has evicted anything in time. After a timeout, the write
	 * continues on another thread, so that it does not block the JDK's single timeout
	 * thread.
	 */
	private static CompletableFuture<Boolean> waitFor(CompletableFuture<Boolean> round, long nanos) {
		return round.copy()
			.orTimeout(nanos, TimeUnit.NANOSECONDS)
			.exceptionallyCompose((timeout) -> CompletableFuture.supplyAsync(() -> false, DaemonThreads.ASYNC));
	}

	/**
	 * Whether an eviction can make room for a write. An eviction frees no history, so it
	 * does not help if the store is nearly full.
	 */
	private boolean evictsFor(WriteCost cost) {
		return this.evictor != null && this.usage.nearlyFull(cost) == null
				&& this.usage.share(cost.newKeys(), cost.bytes()) <= MAX_WRITE_SHARE;
	}

	/**
	 * Whether too much was admitted since the last measurement. The waiting write's own
	 * size does not count, because small writes could otherwise starve a large one.
	 */
	private boolean isTooFarAhead() {
		return share(this.admitted.minus(this.counted)) > MAX_UNMEASURED;
	}

	/** The caller gets a copy, whose cancellation cannot skip the accounting. */
	private CompletableFuture<TxnResponse> send(Applicant write) {
		return CompletableFuture.completedFuture(write.txn())
			.thenCompose(Supplier::get)
			.whenComplete((response, failure) -> end(write.cost(), response != null && response.getSucceeded()))
			.copy();
	}

	/**
	 * Whether the last measurement found room in the store, regardless of the budget's
	 * limit.
	 */
	public boolean hasRoom() {
		refresh();
		return this.usage.nearlyFull(WriteCost.ofNewKey(0)) == null;
	}

	/**
	 * Admits a small write that cannot wait, based on the last measurement.
	 * @throws OverBudgetException if there is no room
	 */
	public synchronized void admit(WriteCost cost) {
		SpaceLimit full = refusingAtOnce(cost);
		if (full == null) {
			this.admitted = this.admitted.plus(cost);
			end(cost, true);
			return;
		}
		refresh();
		throw refusal(full);
	}

	/** Whether the last measurement has found more than half of the budget in use. */
	public boolean isHalfFull() {
		return this.usage.fill() > 0.5;
	}

	/** Whether {@link #admit} would find room now. */
	public synchronized boolean wouldAdmit(WriteCost cost) {
		return refusingAtOnce(cost) == null;
	}

	private @Nullable SpaceLimit refusingAtOnce(WriteCost cost) {
		return this.usage.refusing((cost.growthBytes() > 0) ? this.gauge.withUnmeasured(cost) : cost);
	}

	private synchronized void end(WriteCost cost, boolean written) {
		this.ended = this.ended.plus(cost);
		if (written) {
			this.gauge.written(cost);
		}
		refresh();
	}

	private double share(Writes writes) {
		return this.usage.share(writes.count(), writes.bytes());
	}

	private OverBudgetException refusal(SpaceLimit full) {
		this.refusals.increment();
		return new OverBudgetException(
				"The store has no room for more " + name() + ". " + this.usage.describe(this.kind, full));
	}

	private String name() {
		return "keys below '" + this.prefix + "'";
	}

	/** The round runs on another thread, outside of the caller's trace and context. */
	private synchronized void beginRound() {
		if (this.running) {
			return;
		}
		this.running = true;
		this.cancelTimer.run();
		Writes before = this.ended;
		CompletableFuture<Boolean> waiting = this.nextRound;
		this.nextRound = null;
		WriteCost largest = this.wanted;
		this.wanted = WriteCost.NONE;
		long beginNanos = System.nanoTime();
		CompletableFuture<Long> round = CompletableFuture.completedFuture(this.gauge)
			.thenComposeAsync(SpaceGauge::measure, DaemonThreads.ASYNC)
			.thenCompose((now) -> evictIfNeeded(now, largest));
		Futures.onDone(round.whenCompleteAsync((evicted, failure) -> endRound(before, beginNanos, evicted, failure),
				DaemonThreads.ASYNC), (evicted, failure) -> {
					if (waiting != null) {
						waiting.complete(evicted != null && evicted > 0);
					}
				});
	}

	private CompletableFuture<Long> evictIfNeeded(Usage now, WriteCost largest) {
		this.usage = now;
		this.measured = true;
		Evictor feature = this.evictor;
		if (feature == null) {
			return CompletableFuture.completedFuture(0L);
		}
		if (now.isCrowded(now.tightest()) && this.warnedOfCrowding.compareAndSet(false, true)) {
			logger.warn("The store cannot hold the whole budget of the {}, so a flood would cause refusals instead of "
					+ "evictions. {}", name(), now.describe(this.kind, now.tightest()));
		}
		SpaceLimit resource = (now.fill() > Usage.EVICTED_FROM) ? now.tightest() : now.overLimit(largest);
		if (resource == null) {
			return CompletableFuture.completedFuture(0L);
		}
		boolean urgent = now.overLimit(largest) != null || !now.isDisplacedByOtherData(resource);
		return feature.evict(new Shortage(resource, now.limitBytes(resource), urgent)).thenApply((evicted) -> {
			this.evictions.add(evicted);
			if (evicted > 0 && this.warnings.tryAcquire()) {
				logger.warn("The least valuable {} are evicted. {}", name(), now.describe(this.kind, resource));
			}
			return evicted;
		});
	}

	/**
	 * After a failed round, writes are checked against the previous measurement. If the
	 * store is down, their own requests fail.
	 */
	private synchronized void endRound(Writes before, long beginNanos, @Nullable Long evicted,
			@Nullable Throwable failure) {
		if (failure != null) {
			logger.debug("The {} could not be measured or evicted", name(), failure);
		}
		long nowNanos = System.nanoTime();
		long pauseNanos = Math.min(MAX_PAUSE.toNanos(),
				Math.max(MIN_PAUSE.toNanos(), PAUSE_PER_MEASUREMENT * (nowNanos - beginNanos)));
		this.running = false;
		this.counted = before;
		this.staleNanos = nowNanos + ((evicted != null && evicted > 0) ? 0 : pauseNanos);
		if (!this.scheduler.isClosed()) {
			this.cancelTimer = this.scheduler.timer()
				.schedule(this::beginRound, isHalfFull() ? Duration.ofNanos(pauseNanos) : IDLE_PAUSE);
		}
		refresh();
	}

	/**
	 * The state of a budget, in bytes of the resource in which the feature is closest to
	 * its limit.
	 *
	 * @param usedBytes the space that the feature's keys use
	 * @param limitBytes the size of the budget
	 */
	public record Figures(long usedBytes, long limitBytes) {
	}

	/**
	 * What an {@link Evictor} has to know. All sizes are bytes of one resource.
	 *
	 * @param resource the resource in which the feature has reached its limit
	 * @param limitBytes that limit
	 * @param urgent {@code false} if no write waits, and the shortage only exists because
	 * other data has slightly lowered the limit
	 */
	public record Shortage(SpaceLimit resource, long limitBytes, boolean urgent) {

		/**
		 * The number of bytes to free. A batch ends at the latest with the entry that
		 * reaches this amount.
		 */
		public long excessBytes() {
			return Math.max(1, this.limitBytes / BATCHES_PER_LIMIT);
		}

		public long usedBytes() {
			return this.resource.getRangeBytes();
		}

		/**
		 * Returns the space for a number of keys with the given total size of names and
		 * values.
		 */
		public long cost(long count, long bytes) {
			return Usage.cost(this.resource, count, bytes);
		}

	}

	/** A sum of writes. */
	private record Writes(long count, long bytes) {

		static final Writes NONE = new Writes(0, 0);

		Writes plus(WriteCost write) {
			return new Writes(this.count + 1, this.bytes + write.bytes());
		}

		Writes minus(Writes other) {
			return new Writes(this.count - other.count, this.bytes - other.bytes);
		}

	}

	/** A write that asks for room. */
	private record Applicant(WriteCost cost, Supplier<CompletableFuture<TxnResponse>> txn, long deadlineNanos) {
	}

}

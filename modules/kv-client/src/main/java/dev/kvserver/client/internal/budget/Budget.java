package dev.kvserver.client.internal.budget;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.ExpiringLeases;
import dev.kvserver.client.internal.context.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.spacepb.SpaceLimit;

/**
 * Keeps the keys of a feature within their {@linkplain Usage share of the store}.
 * <p>
 * A <em>round</em> measures them, and evicts some if they take more than two thirds of
 * the budget. The last third takes the writes that arrive meanwhile. A write is judged by
 * the last measurement, and usually costs no further request. It waits for the next round
 * if much was written since, so that a burst cannot outrun the eviction. It is only
 * refused by a round that began after it, and that has found nothing to evict.
 * <p>
 * Thread-safe; no method blocks.
 */
public final class Budget {

	private static final Logger logger = LoggerFactory.getLogger(Budget.class);

	static final double EVICTED_FROM = 2.0 / 3;

	/**
	 * The threshold once most of the budget cannot be evicted. With the usual one, new
	 * entries would go at once, although there is room for them.
	 */
	private static final double CROWDED_EVICTED_FROM = 7.0 / 8;

	/** What an instance may write without a measurement. Half of it starts one. */
	private static final double UNMEASURED_MAX = 1.0 / 8;

	/** Assumed until the first measurement. No server has less. */
	private static final long INITIAL_CAPACITY_BYTES = 8 << 20;

	/** Counting takes etcd long, so the pause grows with the time of a measurement. */
	private static final int PAUSE_PER_MEASUREMENT = 20;

	private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

	private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

	/** The pause without writes, if the feature has few keys and the store has room. */
	private static final Duration IDLE_PAUSE = Duration.ofMinutes(1);

	private final ClientContext sender;

	private final ClientContext client;

	private final BudgetKind kind;

	private final String prefix;

	private final SpaceGauge gauge;

	private final EvictableLeases leases;

	private final LongAdder evictions = new LongAdder();

	private final LongAdder refusals = new LongAdder();

	private final Throttle warnings = new Throttle(Duration.ofMinutes(1));

	private volatile Usage usage;

	private volatile boolean measured;

	private volatile double evictedFrom = EVICTED_FROM;

	/** The writes so far. Guarded by this, like the following fields. */
	private Writes admitted = Writes.NONE;

	private Writes ended = Writes.NONE;

	/** Those that had ended when the last measurement began. */
	private Writes counted = Writes.NONE;

	/** Tells the writes that wait for the next round whether it has evicted anything. */
	private @Nullable CompletableFuture<Boolean> nextRound;

	private boolean running;

	/** From then on, the last measurement is too old. */
	private long staleNanos;

	private Runnable cancelTimer = () -> {
	};

	Budget(ClientContext client, BudgetKind kind, String prefix) {
		this.sender = client;
		this.client = client.background();
		this.kind = kind;
		this.prefix = prefix;
		this.gauge = new SpaceGauge(this.client, prefix);
		this.leases = new EvictableLeases(this.client, prefix, kind);
		this.usage = new Usage(kind, List.of(SpaceGauge.quota(INITIAL_CAPACITY_BYTES).build()));
		this.staleNanos = System.nanoTime();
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
		return new Figures(limit.getRangeBytes(), last.budgetBytes(limit));
	}

	/** The number of leases whose entries this instance has evicted. */
	public long evictionCount() {
		return this.evictions.sum();
	}

	/** The number of writes that this instance has refused. */
	public long refusalCount() {
		return this.refusals.sum();
	}

	/**
	 * Begins a round, unless the last one is recent. Further ones follow by themselves.
	 */
	public synchronized void refresh() {
		boolean writesEnded = !this.ended.equals(this.counted);
		// While all writes are under way, another measurement would show nothing new.
		boolean awaited = this.nextRound != null && (writesEnded || this.admitted.equals(this.ended));
		if (awaited || System.nanoTime() - this.staleNanos >= 0
				|| share(this.ended.minus(this.counted)) >= UNMEASURED_MAX / 2) {
			beginRound();
		}
	}

	/**
	 * Runs a transaction that writes an entry which is never evicted. Fails with an
	 * {@link OverBudgetException} if there is no room.
	 */
	public CompletableFuture<TxnResponse> write(WriteCost cost, Supplier<CompletableFuture<TxnResponse>> txn) {
		return submit(cost, false, txn);
	}

	/**
	 * The same for an evictable entry. The function gets the id of its lease, and is
	 * called again if that was revoked. The responses can have one more at their end.
	 */
	public CompletableFuture<TxnResponse> write(WriteCost cost, Eviction eviction,
			LongFunction<TxnRequest.Builder> txn) {
		return write(cost, eviction, (lease) -> txn.apply(lease.id()), this.sender::txnAsync);
	}

	/** The same with {@link ClientContext#txnOnceAsync}. */
	public CompletableFuture<TxnResponse> writeOnce(WriteCost cost, Eviction eviction, WriteEvidence evidence,
			LongFunction<TxnRequest.Builder> txn) {
		return write(cost, eviction, (lease) -> txn.apply(lease.id()),
				(request) -> this.sender.txnOnceAsync(request, evidence));
	}

	/** The same with any way of sending the transaction. */
	public CompletableFuture<TxnResponse> write(WriteCost cost, Eviction eviction,
			Function<ExpiringLeases.Shared, TxnRequest.Builder> txn,
			Function<TxnRequest, CompletableFuture<TxnResponse>> send) {
		return submit(cost, true,
				() -> this.leases.write(send, eviction, this.usage.share(1, cost.bytes()), cost.bytes(), txn)
					.exceptionallyCompose((failure) -> CompletableFuture
						.failedFuture(Futures.failedWith(failure, EtcdError.LEASE_NOT_FOUND)
								? refusal(this.usage.tightest()) : failure)));
	}

	private CompletableFuture<TxnResponse> submit(WriteCost cost, boolean evictable,
			Supplier<CompletableFuture<TxnResponse>> txn) {
		long deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(this.client.requestTimeout());
		return attempt(new Write(cost, evictable, txn, deadlineNanos), true);
	}

	/** The flag tells whether the next round may find more room than the last. */
	private CompletableFuture<TxnResponse> attempt(Write write, boolean mayFindRoom) {
		synchronized (this) {
			SpaceLimit full = this.usage.refusing(write.cost(), write.evictable());
			if (full != null || isTooFarAhead()) {
				if ((full != null && !mayFindRoom) || System.nanoTime() - write.deadlineNanos() > 0) {
					return CompletableFuture.failedFuture(refusal((full != null) ? full : this.usage.tightest()));
				}
				CompletableFuture<Boolean> round = Objects.requireNonNullElseGet(this.nextRound,
						CompletableFuture::new);
				this.nextRound = round;
				refresh();
				return round.thenCompose((evicted) -> attempt(write, evicted));
			}
			this.admitted = this.admitted.plus(write.cost());
		}
		return send(write);
	}

	/**
	 * The own size does not count, or small writes could keep a large one waiting.
	 */
	private boolean isTooFarAhead() {
		return share(this.admitted.minus(this.counted)) >= UNMEASURED_MAX;
	}

	/** The caller gets a copy, whose cancellation cannot skip the accounting. */
	private CompletableFuture<TxnResponse> send(Write write) {
		return CompletableFuture.completedFuture(write.txn())
			.thenCompose(Supplier::get)
			.whenComplete((response, failure) -> end(write.cost(), response != null && response.getSucceeded()))
			.copy();
	}

	/** Whether the last measurement has left room for a small entry. */
	public boolean hasRoom() {
		refresh();
		return this.usage.refusing(WriteCost.ofNewKey(0), false) == null;
	}

	/**
	 * Admits a small write that cannot wait, by the last measurement.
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
		return this.usage.refusing((cost.growthBytes() > 0) ? this.gauge.withUnmeasured(cost) : cost, false);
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
		return new OverBudgetException("The store has no room for more " + name() + ". " + this.usage.describe(full));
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
		long beginNanos = System.nanoTime();
		CompletableFuture<Integer> round = CompletableFuture.completedFuture(this.gauge)
			.thenComposeAsync(SpaceGauge::measure, DaemonThreads.ASYNC)
			.thenCompose((limits) -> evictIfNeeded(new Usage(this.kind, limits)));
		Futures.onDone(round.whenCompleteAsync((evicted, failure) -> endRound(before, beginNanos, evicted, failure),
				DaemonThreads.ASYNC), (evicted, failure) -> {
					if (waiting != null) {
						waiting.complete(evicted != null && evicted > 0);
					}
				});
	}

	private CompletableFuture<Integer> evictIfNeeded(Usage now) {
		this.usage = now;
		this.measured = true;
		double fill = now.fill();
		if (fill <= EVICTED_FROM / 2) {
			this.evictedFrom = EVICTED_FROM;
		}
		if (fill <= this.evictedFrom || this.kind.ranks() == 0) {
			return CompletableFuture.completedFuture(0);
		}
		return this.leases.evict(fill - this.evictedFrom, fill < 1).thenApply((evicted) -> {
			this.evictions.add(evicted);
			if (evicted == 0) {
				this.evictedFrom = CROWDED_EVICTED_FROM;
			}
			else if (this.warnings.tryAcquire()) {
				logger.warn("The least valuable {} are evicted. {}", name(), now.describe(now.tightest()));
			}
			return evicted;
		});
	}

	/** After a failure, writes go on by the last figures, and fail by themselves. */
	private synchronized void endRound(Writes before, long beginNanos, @Nullable Integer evicted,
			@Nullable Throwable failure) {
		if (failure != null) {
			logger.debug("The {} could not be measured or evicted", name(), failure);
		}
		long nowNanos = System.nanoTime();
		long pauseNanos = Math.min(PAUSE_MAX.toNanos(),
				Math.max(PAUSE_MIN.toNanos(), PAUSE_PER_MEASUREMENT * (nowNanos - beginNanos)));
		this.running = false;
		this.counted = before;
		this.staleNanos = nowNanos + ((evicted != null && evicted > 0) ? 0 : pauseNanos);
		if (!this.client.isClosed()) {
			this.cancelTimer = this.client.timer()
				.schedule(this::beginRound, this.usage.needsAttention() ? Duration.ofNanos(pauseNanos) : IDLE_PAUSE);
		}
		refresh();
	}

	/**
	 * The state of a budget, in bytes of the resource of which it uses the largest part.
	 *
	 * @param usedBytes what the keys of the feature take
	 * @param limitBytes the size of the budget
	 */
	public record Figures(long usedBytes, long limitBytes) {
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
	private record Write(WriteCost cost, boolean evictable, Supplier<CompletableFuture<TxnResponse>> txn,
			long deadlineNanos) {
	}

}

package dev.kvserver.spring.boot.internal.leader;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvElectionListener;
import dev.kvserver.client.internal.lease.CandidacyListener;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.leader.KvLeadershipRevokedEvent;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

import static java.util.Objects.requireNonNull;

/**
 * The candidacy of this instance for a role, and the work that depends on it. That is the
 * work of the leader, and the turns of jobs that no older candidate has.
 */
public final class LeaderRole implements KvElectionListener, CandidacyListener {

	private static final Log logger = LogFactory.getLog(LeaderRole.class);

	/** Time to wait for interrupted work. */
	private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(1);

	private final String name;

	private final LeadershipLifecycle.Settings settings;

	private final ApplicationEventPublisher events;

	private final Consumer<LeaderRole> follower;

	private final LeaderTasks work = new LeaderTasks();

	private final LeaderDuties duties = new LeaderDuties();

	/** The right under which the calling thread runs the turn of a job. */
	private final ScopedValue<KvOwnership> turn = ScopedValue.newInstance();

	private final Turn.Gate leaderGate = new Turn.Gate(this::leadership, () -> Turn.UNRECORDED);

	private volatile @Nullable KvClient client;

	private volatile @Nullable KvElection election;

	private volatile @Nullable KvOwnership candidacy;

	/** The latest orderly hand-over. */
	private volatile @Nullable HandOver handOver;

	LeaderRole(String name, LeadershipLifecycle.Settings settings, ApplicationEventPublisher events,
			Consumer<LeaderRole> follower) {
		this.name = name;
		this.settings = settings;
		this.events = events;
		this.follower = follower;
	}

	/** Joins the election, unless this instance is already a candidate. */
	void join(KvClient client) {
		if (this.election != null) {
			return;
		}
		this.client = client;
		this.election = KvElection.join(client, this.settings.prefix(), this.name, this.settings.identity(),
				this.settings.timeToLive(), this.settings.handOverTimeout().plus(INTERRUPT_TIMEOUT.multipliedBy(2)),
				this);
		this.follower.accept(this);
	}

	/**
	 * Lets the duties complete their current steps, before an orderly hand-over. This
	 * instance leads meanwhile, so that a step can still fence its writes.
	 * @return completes when they have, or after the hand-over timeout
	 */
	private CompletableFuture<Void> finishDuties(KvOwnership led) {
		if (!isHandingOver()) {
			this.handOver = new HandOver(led, System.nanoTime());
		}
		return this.duties.finishSteps()
			.completeOnTimeout(null, TimeUnit.NANOSECONDS.convert(timeLeft(led)), TimeUnit.NANOSECONDS);
	}

	/** Whether this instance only leads until its duties have completed their steps. */
	public boolean isHandingOver() {
		HandOver latest = this.handOver;
		return latest != null && latest.leadership().equals(this.candidacy);
	}

	/** Returns the part of the hand-over timeout that the duties have not used. */
	private Duration timeLeft(KvOwnership led) {
		HandOver latest = this.handOver;
		long spentNanos = (latest != null && latest.leadership().equals(led)) ? System.nanoTime() - latest.startNanos()
				: 0;
		return this.settings.handOverTimeout().minusNanos(spentNanos);
	}

	/** Hands over the leadership, if this instance has it, and stays a candidate. */
	CompletableFuture<Void> stepDown() {
		KvElection joined = this.election;
		KvOwnership led = (joined != null) ? joined.leadership() : null;
		if (joined == null || led == null) {
			return CompletableFuture.completedFuture(null);
		}
		return finishDuties(led).thenCompose(
				(_) -> led.equals(joined.leadership()) ? joined.stepDown() : CompletableFuture.completedFuture(null));
	}

	/**
	 * Starts to hand over the leadership and the jobs. Does not wait for work on the
	 * calling thread, which may be closing the application.
	 * @return waits for the end of the candidacy; {@code null} if there is none
	 */
	@Nullable Runnable leave() {
		KvElection joined = this.election;
		if (joined == null) {
			return null;
		}
		KvOwnership led = joined.leadership();
		if (led == null || this.work.isRunningHere()) {
			this.work.excludeCurrentThread();
			return leaveNow(joined);
		}
		CompletableFuture<Runnable> left = finishDuties(led).thenApply((_) -> leaveNow(joined));
		return () -> left.join().run();
	}

	@SuppressWarnings("FutureReturnValueIgnored") // the result waits instead
	private Runnable leaveNow(KvElection joined) {
		this.election = null;
		this.follower.accept(this);
		if (joined.leadership() != null || !this.work.isActive()) {
			joined.closeAsync();
			return joined::close;
		}
		// An election only waits for the work of its leader.
		CompletableFuture<Void> ended = CompletableFuture.runAsync(() -> {
			endWork(this.settings.handOverTimeout());
			joined.closeAsync();
		}, Thread::startVirtualThread);
		return () -> {
			ended.join();
			joined.close();
		};
	}

	public String name() {
		return this.name;
	}

	public LeadershipLifecycle.Settings settings() {
		return this.settings;
	}

	/** Returns the client. Only valid once this instance has been a candidate. */
	public KvClient client() {
		return requireNonNull(this.client);
	}

	public LeaderDuties duties() {
		return this.duties;
	}

	LeaderTasks work() {
		return this.work;
	}

	@Nullable KvElection election() {
		return this.election;
	}

	/** Returns this instance's key in the election, whether it leads or waits. */
	public @Nullable KvOwnership candidacy() {
		KvOwnership key = this.candidacy;
		return (this.election != null && key != null && key.isHeld()) ? key : null;
	}

	/** Returns the leadership or, within the turn of a job, the right to run that job. */
	public @Nullable KvOwnership leadership() {
		if (this.turn.isBound()) {
			return ifHeld(this.turn.get());
		}
		KvElection joined = this.election;
		return (joined != null) ? joined.leadership() : null;
	}

	private @Nullable KvOwnership ifHeld(KvOwnership right) {
		return (candidacy() != null && right.isHeld()) ? right : null;
	}

	/**
	 * Returns a gate with the right of the calling thread's turn, or {@code null} if the
	 * thread has no right other than the leadership.
	 */
	Turn.@Nullable Gate gateOfCurrentTurn() {
		KvOwnership right = this.turn.isBound() ? this.turn.get() : null;
		return (right != null) ? new Turn.Gate(() -> ifHeld(right), () -> Turn.UNRECORDED) : null;
	}

	/** Returns the gate of a scheduled call, or else one that the leader passes. */
	Turn.Gate gateOr(Turn.@Nullable Gate scheduled) {
		return (scheduled != null) ? scheduled : this.leaderGate;
	}

	/** Calls a method, within which {@link #leadership} is the given ownership. */
	<T extends @Nullable Object> T callAs(KvOwnership ownership, ScopedValue.CallableOp<T, Throwable> method)
			throws Throwable {
		KvElection joined = this.election;
		boolean leads = joined != null && ownership.equals(joined.leadership());
		return (leads && !this.turn.isBound()) ? method.call() : ScopedValue.where(this.turn, ownership).call(method);
	}

	@Override
	public void onQueued(OwnedKey key) {
		adopt(key);
	}

	@Override
	public void onCandidatesChanged() {
		this.follower.accept(this);
	}

	@Override
	public void onGranted(KvOwnership leadership) {
		logger.info("This instance is the leader of " + Text.quote(this.name));
		adopt(leadership);
		this.events.publishEvent(KvLeadershipGrantedEvent.of(this.name, leadership));
		this.duties.begin(leadership);
	}

	private void adopt(KvOwnership key) {
		if (!key.equals(this.candidacy)) {
			this.candidacy = key;
			key.onLost(this.work::interrupt);
			((OwnedKey) key).protect(this.work::ended);
		}
		this.follower.accept(this);
	}

	/**
	 * Only waits for active work if the leadership is handed over. If it was lost, the
	 * work was interrupted.
	 */
	@Override
	public void onRevoked(KvOwnership leadership) {
		if (leadership.equals(this.candidacy)) {
			this.candidacy = null;
		}
		this.follower.accept(this);
		CompletableFuture<Void> dutiesEnded = this.duties.end();
		if (leadership.isHeld()) {
			endWork(timeLeft(leadership));
			dutiesEnded.join();
		}
		logger.info("This instance is no longer the leader of " + Text.quote(this.name));
		this.events.publishEvent(KvLeadershipRevokedEvent.of(this.name, leadership));
	}

	private void endWork(Duration timeout) {
		this.work.awaitEnd(timeout);
		this.work.interrupt();
		this.work.awaitEnd(INTERRUPT_TIMEOUT);
	}

	private record HandOver(KvOwnership leadership, long startNanos) {
	}

}

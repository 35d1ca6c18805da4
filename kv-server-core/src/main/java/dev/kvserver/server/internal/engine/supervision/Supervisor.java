package dev.kvserver.server.internal.engine.supervision;

import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.engine.DiskAlarm;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineFailure;
import dev.kvserver.server.internal.replication.consensus.NewerSnapshotException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.FailurePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the engine of a server after a failure, as a restart of the process would do,
 * and when its {@link Topology} asks for that. The first attempt is made at once. Further
 * attempts, and those after an engine that failed again soon, are delayed by increasing
 * pauses. The server only counts as up again when its new engine has been running for as
 * long as the last pause.
 * <p>
 * The engine can have failed because of a lack of memory, so nothing here may refer to it
 * while a new one is opened.
 */
public final class Supervisor implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(Supervisor.class);

	private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

	private static final int EXIT_CODE = 1;

	private final CurrentEngine supervised;

	private final Topology topology;

	private final FailurePolicy action;

	private final Liveness liveness;

	private final Clock clock;

	/** Whether the current failure was reported. */
	private boolean down;

	/**
	 * Whether the engine has to be replaced without a failure: the leader has sent a
	 * snapshot, or the topology changes. Also if it waits for space instead of ending the
	 * process.
	 */
	private boolean planned;

	/** Whether reopening cannot help, as after a removal or an unsupported format. */
	private boolean permanent;

	/** The pause before the next attempt. */
	private long pauseNanos;

	private long dueNanos;

	private long openedNanos;

	private long idleNanos = PAUSE_MIN_NANOS;

	private volatile String reason = "";

	Supervisor(CurrentEngine supervised, Topology topology, FailurePolicy action, Liveness liveness, Clock clock) {
		this.supervised = supervised;
		this.topology = topology;
		this.action = action;
		this.liveness = liveness;
		this.clock = clock;
		this.openedNanos = clock.nanoTime();
	}

	/** Returns the last failure of the engine, or of an attempt to open a new one. */
	String reason() {
		return this.reason;
	}

	/** Lets an agent share the thread, which has to outlive all failures. */
	static Agent guarded(Agent agent) {
		return agent.retrying(Throwable.class,
				(failure) -> logger.warn("The KV server could not be checked. This is tried again", failure));
	}

	@Override
	public long idleNanos() {
		return this.idleNanos;
	}

	@Override
	public int doWork() {
		this.idleNanos = PAUSE_MIN_NANOS;
		if (this.supervised.isClosed()) {
			return 0;
		}
		this.topology.reconcile();
		if (!this.topology.needsEngine()) {
			this.down = false;
			this.liveness.up();
			return 0;
		}
		if (isUp()) {
			this.down = false;
			if (replaceAsPlanned()) {
				return 1;
			}
			if (this.clock.nanoTime() - this.openedNanos >= this.pauseNanos) {
				this.liveness.up();
			}
			return 0;
		}
		if (!this.down) {
			if (this.topology.recover(this.supervised.failure())) {
				return 1;
			}
			reportFailure();
			this.down = true;
		}
		boolean reopening = this.planned || (this.action == FailurePolicy.REOPEN && !this.permanent);
		if (!reopening || this.clock.nanoTime() - this.dueNanos < 0 || !mayReopen()) {
			return 0;
		}
		reopen();
		return 1;
	}

	private boolean isUp() {
		Engine engine = this.supervised.get();
		if (engine == null) {
			return false;
		}
		DiskAlarm disk = engine.diskAlarm();
		if (disk != null) {
			disk.check();
		}
		else if (engine.isUp() && this.liveness.isUp()) {
			this.idleNanos = Long.MAX_VALUE;
		}
		return engine.isUp();
	}

	private void reportFailure() {
		Engine engine = this.supervised.get();
		if (engine == null) {
			return;
		}
		EngineFailure failure = engine.failure();
		this.reason = failure.toString();
		this.planned = failure.cause() instanceof NewerSnapshotException;
		if (this.planned) {
			logger.info("This member is too far behind. Its data is replaced by a snapshot of the leader");
			engine.shutDown();
			this.dueNanos = this.clock.nanoTime();
			return;
		}
		if (this.action == FailurePolicy.EXIT && isFilledUp(engine)) {
			// Do not exit: a restart would fail, and calls can still be forwarded.
			logger.error("The disk of this member is full. It returns when there is space", failure.cause());
			this.planned = true;
			engine.shutDown();
			this.dueNanos = this.clock.nanoTime() + PAUSE_MIN_NANOS;
			return;
		}
		this.permanent = failure.cause() instanceof MembershipException
				|| failure.cause() instanceof UnsupportedFormatException;
		this.liveness.down();
		engine.shutDown();
		if (this.permanent) {
			logger.error("The KV server rejects all calls, since this member had to leave its cluster: {}",
					this.reason);
		}
		else {
			logger.error("The thread {} has failed. The KV server rejects all {}", failure.thread(),
					failure.isBroken() ? "calls" : "writes", failure.cause());
		}
		long nowNanos = this.clock.nanoTime();
		if (nowNanos - this.openedNanos > PAUSE_MAX_NANOS) {
			this.pauseNanos = 0;
		}
		this.dueNanos = nowNanos + this.pauseNanos;
		if (this.action == FailurePolicy.EXIT) {
			// As in etcd, a removed member exits with 0, so that it is not restarted.
			exit((failure.cause() instanceof MembershipException left && left.isRemoval()) ? 0 : EXIT_CODE);
		}
	}

	private static boolean isFilledUp(Engine engine) {
		DiskAlarm disk = engine.diskAlarm();
		return disk != null && !engine.failure().isBroken() && disk.expectsFailure();
	}

	private boolean replaceAsPlanned() {
		try {
			String cause = this.topology.prepareReplacement();
			if (cause.isEmpty()) {
				return false;
			}
			this.reason = cause;
		}
		catch (InterruptedException ex) {
			// The server is being closed.
			Thread.currentThread().interrupt();
			return true;
		}
		this.planned = true;
		this.down = true;
		reopen();
		return true;
	}

	/**
	 * Exits on another thread, since shutdown hooks close the server, which waits for
	 * this one.
	 */
	private static void exit(int code) {
		logger.error("The process exits with code {}, since the KV server has stopped", code);
		new Thread(() -> System.exit(code), "kv-exit").start();
	}

	/**
	 * If only the disk has failed, the old engine can still process reads. It is only
	 * replaced when the disk is writable again.
	 */
	private boolean mayReopen() {
		Engine engine = this.supervised.get();
		DiskAlarm disk = (engine != null && !engine.failure().isBroken()) ? engine.diskAlarm() : null;
		return disk == null || disk.allowsOpening();
	}

	private void reopen() {
		logger.info("Reopening the KV server with the same data");
		try {
			this.supervised.removeEngine();
			this.supervised.openEngine();
			this.down = false;
			logger.info("The KV server was reopened");
		}
		catch (UnsupportedFormatException ex) {
			this.planned = false;
			this.permanent = true;
			this.reason = String.valueOf(ex.getMessage());
			this.liveness.down();
			logger.error("The KV server cannot be reopened: {}", this.reason);
			if (this.action == FailurePolicy.EXIT) {
				exit(EXIT_CODE);
			}
		}
		catch (Throwable ex) {
			if (this.topology.recover(ex)) {
				return;
			}
			this.reason = "reopening failed: " + ex;
			this.liveness.down();
			logger.error("The KV server could not be reopened. This is tried again", ex);
		}
		this.openedNanos = this.clock.nanoTime();
		this.pauseNanos = Math.min(PAUSE_MAX_NANOS, Math.max(PAUSE_MIN_NANOS, 2 * this.pauseNanos));
		this.dueNanos = this.openedNanos + this.pauseNanos;
	}

}

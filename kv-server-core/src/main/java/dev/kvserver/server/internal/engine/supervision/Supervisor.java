package dev.kvserver.server.internal.engine.supervision;

import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.engine.DiskAlarm;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineFailure;
import dev.kvserver.server.internal.replication.consensus.NewerSnapshotException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.FailurePolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the engine of a server after a failure, as a restart of the process would do,
 * and when it is outdated. The first attempt is made at once. Further attempts are
 * delayed by increasing pauses, even if the previous attempt opened an engine that soon
 * failed again. The server only counts as up again when its new engine has been running
 * for as long as the last pause.
 * <p>
 * The old engine may have run out of memory, so this class must not hold a reference to
 * it while a new engine is opened.
 */
public final class Supervisor implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(Supervisor.class);

	private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

	private static final int EXIT_CODE = 1;

	private final CurrentEngine supervised;

	private final FailurePolicy action;

	private final Liveness liveness;

	private final Clock clock;

	/** Whether the current failure was reported. */
	private boolean down;

	/**
	 * Whether the engine has to be replaced without a failure: the leader has sent a
	 * snapshot, or it is outdated. Also set while the server waits for disk space instead
	 * of exiting the process.
	 */
	private boolean planned;

	/** Whether reopening cannot help, as after a removal or an unsupported format. */
	private boolean permanent;

	/** The pause before the next attempt. */
	private long pauseNanos;

	private long dueNanos;

	private long openedNanos;

	private long idleNanos = MIN_PAUSE_NANOS;

	private volatile String reason = "";

	Supervisor(CurrentEngine supervised, FailurePolicy action, Liveness liveness, Clock clock) {
		this.supervised = supervised;
		this.action = action;
		this.liveness = liveness;
		this.clock = clock;
		this.openedNanos = clock.nanoTime();
	}

	/** Returns the last failure of the engine, or of an attempt to open a new one. */
	public String reason() {
		return this.reason;
	}

	@Override
	public long idleNanos() {
		return this.idleNanos;
	}

	@Override
	public int doWork() {
		Throwable failure = check();
		if (failure == null) {
			return 0;
		}
		handle(failure);
		return 1;
	}

	/**
	 * Checks the engine, and replaces it if that is due. Blocks.
	 * @return a new failure of the engine, or of the attempt to open one, which the
	 * caller has to resolve or pass to {@link #handle}; {@code null} if there is none
	 */
	public @Nullable Throwable check() {
		this.idleNanos = MIN_PAUSE_NANOS;
		if (this.supervised.isClosed()) {
			return null;
		}
		if (isUp()) {
			this.down = false;
			String outdated = outdated();
			if (!outdated.isEmpty()) {
				this.reason = outdated;
				this.planned = true;
				return reopen();
			}
			if (this.clock.nanoTime() - this.openedNanos >= this.pauseNanos) {
				this.liveness.up();
			}
			return null;
		}
		if (!this.down && this.supervised.get() != null) {
			return this.supervised.failure();
		}
		boolean reopening = this.planned || (this.action == FailurePolicy.REOPEN && !this.permanent);
		return (reopening && this.clock.nanoTime() - this.dueNanos >= 0 && mayReopen()) ? reopen() : null;
	}

	/** Reports what {@link #check()} has found, and follows the policy for failures. */
	public void handle(Throwable failure) {
		if (this.down) {
			reportFailedAttempt(failure);
		}
		else {
			reportFailure();
			this.down = true;
		}
	}

	/**
	 * Called instead of {@link #check()} while the server is not supposed to have an
	 * engine.
	 */
	public void rest() {
		this.idleNanos = MIN_PAUSE_NANOS;
		this.down = false;
		this.liveness.up();
	}

	private String outdated() {
		Engine engine = this.supervised.get();
		return (engine != null) ? engine.failure().outdated() : "";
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
		if (this.action == FailurePolicy.EXIT && isDiskFull(engine)) {
			// Do not exit: a restart would fail, and calls can still be forwarded.
			logger.error("The disk of this member is full. It returns when there is space", failure.cause());
			this.planned = true;
			engine.shutDown();
			this.dueNanos = this.clock.nanoTime() + MIN_PAUSE_NANOS;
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
		if (nowNanos - this.openedNanos > MAX_PAUSE_NANOS) {
			this.pauseNanos = 0;
		}
		this.dueNanos = nowNanos + this.pauseNanos;
		if (this.action == FailurePolicy.EXIT) {
			// As in etcd, a removed member exits with 0, so that it is not restarted.
			exit((failure.cause() instanceof MembershipException left && left.isRemoval()) ? 0 : EXIT_CODE);
		}
	}

	private static boolean isDiskFull(Engine engine) {
		DiskAlarm disk = engine.diskAlarm();
		return disk != null && !engine.failure().isBroken() && disk.expectsFailure();
	}

	/**
	 * Exits on another thread, since shutdown hooks close the server, and closing waits
	 * for the supervisor thread.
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

	/**
	 * Replaces the engine, and returns the failure if that does not succeed. A new engine
	 * wakes up this agent again.
	 */
	private @Nullable Throwable reopen() {
		this.down = true;
		logger.info("Reopening the KV server with the same data");
		try {
			this.supervised.removeEngine();
			this.supervised.openEngine();
		}
		catch (Throwable ex) {
			return ex;
		}
		this.down = false;
		delayNextAttempt();
		logger.info("The KV server was reopened");
		return null;
	}

	private void reportFailedAttempt(Throwable failure) {
		delayNextAttempt();
		if (failure instanceof UnsupportedFormatException) {
			this.planned = false;
			this.permanent = true;
			this.reason = String.valueOf(failure.getMessage());
			this.liveness.down();
			logger.error("The KV server cannot be reopened: {}", this.reason);
			if (this.action == FailurePolicy.EXIT) {
				exit(EXIT_CODE);
			}
		}
		else {
			this.reason = "reopening failed: " + Reasons.of(failure);
			this.liveness.down();
			logger.error("The KV server could not be reopened. This is tried again", failure);
		}
	}

	private void delayNextAttempt() {
		this.idleNanos = MIN_PAUSE_NANOS;
		this.openedNanos = this.clock.nanoTime();
		this.pauseNanos = Math.min(MAX_PAUSE_NANOS, Math.max(MIN_PAUSE_NANOS, 2 * this.pauseNanos));
		this.dueNanos = this.openedNanos + this.pauseNanos;
	}

}

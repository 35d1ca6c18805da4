package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A process that can be slow, paused or killed. It replaces an engine that is outdated.
 */
final class SimulatedInstance {

	private final long id;

	private final SimulatedTime time;

	private final SimulatedTime.Coroutine logThread;

	private final DatabaseMetrics metrics = new DatabaseMetrics();

	private final LossCheck losses = new LossCheck(this.metrics.losses());

	private @Nullable SimulatedEngine engine;

	private long roundTripMillis = 2;

	private long pausedUntilMillis;

	private boolean idle;

	private boolean outdated;

	private boolean alive = true;

	SimulatedInstance(long id, SimulatedTime time) {
		this.id = id;
		this.time = time;
		this.logThread = time.new Coroutine();
	}

	void start(SimulatedDatabase database, Scheduler scheduler) {
		this.logThread.start(() -> {
			while (this.alive) {
				try {
					follow(new SimulatedEngine(connect(database), this.losses, scheduler));
				}
				catch (SQLException | ReplacedSnapshotException ex) {
					block(1_000);
				}
			}
		});
		this.time.every(50, () -> {
			if (this.engine != null && !isPaused() && work(this.engine.timers()) > 0) {
				wakeUp();
			}
			return this.alive;
		});
	}

	/** Only snapshots would use the JDBC connection, and none are written. */
	private DatabaseLog connect(SimulatedDatabase database) {
		this.outdated = false;
		DatabaseConnection unused = new DatabaseConnection(JdbcDatabase.builder(unusedPool()).build(), 1,
				this.metrics.statements());
		return new DatabaseLog(this.id, unused, database.new LogConnection(this), this.time, this.metrics,
				() -> this.outdated = true);
	}

	private void follow(SimulatedEngine opened) {
		this.engine = opened;
		DatabaseConsensus consensus = opened.consensus();
		while (!this.outdated) {
			if (work(consensus.loop()) == 0) {
				this.idle = true;
				block(1 + TimeUnit.NANOSECONDS.toMillis(consensus.loop().idleNanos()));
				this.idle = false;
			}
		}
		this.engine = null;
		consensus.stop();
		this.losses.remember(consensus.position(), opened.history());
	}

	private static int work(Agent agent) {
		try {
			return agent.doWork();
		}
		catch (Exception ex) {
			throw new AssertionError(ex);
		}
	}

	private void wakeUp() {
		if (this.idle) {
			this.logThread.wakeAfter(0);
		}
	}

	/** Blocks the thread of the log, and for longer if the process is paused. */
	void block(long millis) {
		if (millis > 0) {
			this.logThread.suspend(millis);
		}
		while (isPaused()) {
			this.logThread.suspend(this.pausedUntilMillis - this.time.millis());
		}
	}

	void crossNetwork() {
		block(this.roundTripMillis / 2);
	}

	/** Makes a call once the process runs. Without an engine, it is lost. */
	void call(Consumer<SimulatedEngine> call) {
		if (isPaused()) {
			this.time.after(this.pausedUntilMillis - this.time.millis(), () -> call(call));
		}
		else if (this.engine != null) {
			call.accept(this.engine);
			wakeUp();
		}
	}

	long id() {
		return this.id;
	}

	@Nullable SimulatedEngine engine() {
		return this.engine;
	}

	/** Returns 0 unless this instance takes itself for the leader. */
	long leadingTerm() {
		return (this.engine != null) ? this.engine.consensus().leadership().leadingTerm() : 0;
	}

	/** Replaces the engine, as if it were behind the oldest row. */
	void reload() {
		this.outdated = true;
	}

	void setRoundTrip(long millis) {
		this.roundTripMillis = millis;
	}

	void pause(long millis) {
		this.pausedUntilMillis = this.time.millis() + millis;
	}

	private boolean isPaused() {
		return this.time.millis() < this.pausedUntilMillis;
	}

	void kill() {
		this.alive = false;
		this.engine = null;
		this.logThread.kill();
	}

	/** Only gives the database its address, and never starts. */
	private static HikariDataSource unusedPool() {
		HikariDataSource closed = new HikariDataSource();
		closed.close();
		return closed;
	}

}

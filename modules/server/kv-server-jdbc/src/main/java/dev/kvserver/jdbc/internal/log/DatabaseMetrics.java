package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.support.metrics.Counter;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;

/**
 * The metrics about the database. They belong to the server, so they also count the
 * events of earlier engines.
 */
public final class DatabaseMetrics {

	/** The round trips to the database. */
	private final Counter statements = new Counter();

	/** The rounds that have failed. */
	private final Counter failures = new Counter();

	/** The failed attempts to write a snapshot or to delete the log. */
	private final Counter snapshotFailures = new Counter();

	/** How often the database was found to have lost committed rows. */
	private final Counter losses = new Counter();

	public Counter statements() {
		return this.statements;
	}

	public Counter failures() {
		return this.failures;
	}

	public Counter snapshotFailures() {
		return this.snapshotFailures;
	}

	public Counter losses() {
		return this.losses;
	}

	/** Adds the metrics to those of an engine. */
	public void register(Engine engine) {
		MetricRegistry registry = engine.metrics().registry();
		registry.gauge("kvserver_database_up", "Whether this instance follows the log in the database.",
				() -> (engine.isUp() && engine.consensus().leadership().hasLeader()) ? 1 : 0);
		registry.gauge("kvserver_database_instances", "Instances that share the database.",
				() -> engine.membership().members().size());
		registry.gauge("kvserver_database_lease_overdue_seconds",
				"For how long the oldest expired lease has waited for the leader to end it.",
				() -> TimeUnit.NANOSECONDS.toSeconds(engine.lessor().metrics().overdueNanos().get()));
		registry.counter("kvserver_database_statements_total", "Round trips to the database.", this.statements::value);
		registry.counter("kvserver_database_failures_total", "Failed attempts to read the log or to append to it.",
				this.failures::value);
		registry.counter("kvserver_database_snapshot_failures_total",
				"Failed attempts to write a snapshot to the database, or to delete the log before it.",
				this.snapshotFailures::value);
		registry.counter("kvserver_database_losses_total",
				"Times that this instance has found the database without rows that it had committed.",
				this.losses::value);
	}

}

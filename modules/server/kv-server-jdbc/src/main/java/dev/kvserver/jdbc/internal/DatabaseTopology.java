package dev.kvserver.jdbc.internal;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.Message;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.log.DatabaseConsensus;
import dev.kvserver.jdbc.internal.log.DatabaseLog;
import dev.kvserver.jdbc.internal.log.DatabaseMetrics;
import dev.kvserver.jdbc.internal.log.LossCheck;
import dev.kvserver.jdbc.internal.log.ReplacedSnapshotException;
import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.jdbc.internal.sql.LogTable;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.MajorityMonitor;
import dev.kvserver.server.internal.engine.supervision.Topology;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * An instance that shares a database with any number of others. It has no data of its
 * own: each engine loads the store from the database, and is replaced if it can no longer
 * follow the log. The member id is random, and lasts as long as the server.
 */
final class DatabaseTopology implements Topology {

	private static final int LOAD_ATTEMPTS = 3;

	private final CurrentEngine server;

	private final long memberId = new SecureRandom().nextLong(1, Long.MAX_VALUE);

	private final DatabaseMetrics metrics = new DatabaseMetrics();

	private final LossCheck losses = new LossCheck(this.metrics.losses());

	private final MajorityMonitor outages = new MajorityMonitor(this::hasLeader, this::outage, Duration.ZERO);

	DatabaseTopology(CurrentEngine server) {
		this.server = server;
	}

	@Override
	public void start() {
		for (int attempt = 1; this.server.get() == null; attempt++) {
			try {
				this.server.openEngine();
			}
			catch (ReplacedSnapshotException ex) {
				if (attempt == LOAD_ATTEMPTS) {
					throw ex;
				}
			}
		}
		// So the server is healthy when it is open, unless the database has just failed.
		CompletableFuture<Boolean> read = new CompletableFuture<>();
		this.server.require()
			.consensus()
			.readIndex(ReadBarrier.Reader.of(() -> read.complete(true), (failure) -> read.complete(false)));
		read.join();
	}

	/** Each rollout changes the leader, so long leases would otherwise never end. */
	@Override
	public KvServerOptions options(KvServerOptions configured) {
		return configured.toBuilder().leaseCheckpoint(true).build();
	}

	@Override
	public LogSource log() {
		JdbcDatabase database = (JdbcDatabase) requireNonNull(this.server.options().store().database());
		DatabaseConnection connection = new DatabaseConnection(database, DatabaseLog.TIMEOUT_SECONDS,
				this.metrics.statements());
		return new DatabaseLogSource(new DatabaseLog(this.memberId, connection, new LogTable(connection),
				Clock.system(), this.metrics, this.server::wakeUp), this.losses);
	}

	@Override
	public void attach(Engine engine) {
		this.metrics.register(engine);
	}

	@Override
	public <T> CompletableFuture<T> call(KvStore store, Message request, Function<KvStore, CompletableFuture<T>> send) {
		return this.outages.call(store, request, send);
	}

	@Override
	public List<Agent> monitors() {
		return List.of(this.outages);
	}

	private boolean hasLeader() {
		Engine engine = this.server.get();
		return engine != null && engine.consensus().leadership().hasLeader();
	}

	/** An instance that works only lacks a leader while the database is away. */
	private String outage() {
		Engine engine = this.server.get();
		return (engine != null && engine.isUp() && !hasLeader()) ? engine.consensus().outage() : "";
	}

	@Override
	public String prepareReplacement() {
		Engine engine = this.server.get();
		return (engine != null) ? ((DatabaseConsensus) engine.consensus()).outdated() : "";
	}

}

package dev.kvserver.jdbc.internal;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.log.DatabaseMetrics;
import dev.kvserver.jdbc.internal.log.ReplacedSnapshotException;
import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.runtime.ServerContext;
import dev.kvserver.server.internal.engine.runtime.ServerProvider;
import dev.kvserver.server.internal.engine.runtime.StartedServer;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.options.KvDatabase;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** Starts a server whose store is a {@link JdbcDatabase}. */
public final class DatabaseServerProvider implements ServerProvider {

	private static final int LOAD_ATTEMPTS = 3;

	@Override
	public boolean supports(@Nullable KvDatabase database) {
		return database instanceof JdbcDatabase;
	}

	@Override
	public StartedServer start(ServerContext context) {
		JdbcDatabase database = (JdbcDatabase) requireNonNull(context.options().store().database());
		DatabaseMetrics metrics = new DatabaseMetrics();
		context.engine().addListener(metrics::register);
		open(context.engine(), new DatabaseLogProvider(database, metrics, context.options()));
		awaitFirstRead(context.engine().require().consensus());
		return context.local();
	}

	/**
	 * Opens the engine, and retries if another instance replaces the snapshot while this
	 * instance is loading it.
	 */
	private static void open(CurrentEngine engine, LogProvider log) {
		for (int attempt = 1; engine.get() == null; attempt++) {
			try {
				engine.open(log, DataStart.of(engine.options()));
			}
			catch (ReplacedSnapshotException ex) {
				if (attempt == LOAD_ATTEMPTS) {
					throw ex;
				}
			}
		}
	}

	/**
	 * Waits for one read, so that the server is healthy as soon as it is open, unless the
	 * database has just failed.
	 */
	private static void awaitFirstRead(Consensus consensus) {
		CompletableFuture<Boolean> read = new CompletableFuture<>();
		consensus.readIndex(ReadBarrier.Reader.of(() -> read.complete(true), (failure) -> read.complete(false)));
		read.join();
	}

}

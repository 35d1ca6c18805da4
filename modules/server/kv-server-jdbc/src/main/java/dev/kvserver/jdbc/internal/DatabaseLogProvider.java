package dev.kvserver.jdbc.internal;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.log.DatabaseConsensus;
import dev.kvserver.jdbc.internal.log.DatabaseLog;
import dev.kvserver.jdbc.internal.log.DatabaseMetrics;
import dev.kvserver.jdbc.internal.log.LossCheck;
import dev.kvserver.jdbc.internal.log.SnapshotHold;
import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.jdbc.internal.sql.LogTable;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.server.internal.engine.LogContext;
import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.OpenedLog;
import dev.kvserver.server.internal.engine.SpaceAuthority;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.CopyDirectory;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of an instance that shares a database with any number of others. The instance
 * has no data of its own: each engine loads the newest snapshot and the rows after it,
 * and is replaced if it can no longer follow the log. The member id is random, and lasts
 * as long as the server.
 */
final class DatabaseLogProvider implements LogProvider {

	private static final Logger logger = LoggerFactory.getLogger(DatabaseLogProvider.class);

	private final long memberId = new SecureRandom().nextLong(1, Long.MAX_VALUE);

	private final JdbcDatabase database;

	private final DatabaseMetrics metrics;

	private final LossCheck losses;

	DatabaseLogProvider(JdbcDatabase database, DatabaseMetrics metrics, KvServerOptions options) {
		this.database = database;
		this.metrics = metrics;
		this.losses = options.continueRevisions()
				? new LossCheck(metrics.losses(), (known) -> revisionAfterLoss(known, options))
				: new LossCheck(metrics.losses());
	}

	private static long revisionAfterLoss(long known, KvServerOptions options) {
		if (options.keepSmallRevisions() && !EpochHistory.isFromClock(known)) {
			return known + EpochHistory.REVISION_MARGIN;
		}
		// A store that is ahead of the clock could not be continued by a later one.
		return EpochHistory.safeRevision(known, options.clock().now());
	}

	@Override
	public boolean supportsRestore() {
		return true;
	}

	@Override
	public OpenedLog open(LogContext context) {
		DatabaseConnection connection = new DatabaseConnection(this.database, DatabaseLog.TIMEOUT_SECONDS,
				this.metrics.statements());
		DatabaseLog log = new DatabaseLog(this.memberId, connection, new LogTable(connection), Clock.system(),
				this.metrics, () -> context.reopen("it has to load the store from the database again"));
		try {
			return load(context, log);
		}
		catch (SQLException ex) {
			throw connection.unusable(ex);
		}
	}

	private OpenedLog load(LogContext context, DatabaseLog log) throws SQLException {
		Supplier<Storage> storages = storages(context);
		StoreLoader loader = new StoreLoader(context.options(), context.disk().build(), log.connection());
		long clusterId = this.losses.hasServed() ? loader.reopen() : loader.open(context.start().restore(), storages);
		this.losses.beforeLoad(log);
		Storage storage = context.closer().add(storages.get());
		storage.onDamage((problem) -> {
			logger.warn("The copy of the store is built anew, since {}", problem);
			context.reopen("its copy of the store is damaged");
		});
		SnapshotTable.Snapshot snapshot = loader.newest();
		try (SnapshotHold hold = new SnapshotHold(log, snapshot)) {
			hold.start();
			loader.load(snapshot, storage);
			return join(context, log, clusterId, storage, snapshot);
		}
	}

	/** Returns a factory for empty storages. Only one of them may be open at a time. */
	private static Supplier<Storage> storages(LogContext context) {
		StoreOptions store = context.options().store();
		Path path = store.copyDirectory();
		if (path == null) {
			return MemoryStorage::new;
		}
		CopyDirectory directory = context.closer().add(CopyDirectory.open(context.disk().disk(), path));
		return () -> directory.newStorage(store.blockCacheBytes());
	}

	private OpenedLog join(LogContext context, DatabaseLog log, long clusterId, Storage storage,
			SnapshotTable.Snapshot snapshot) throws SQLException {
		Build build = context.disk().build();
		OpenedData data = OpenedData.disposable(storage, new MemberIdentity(clusterId, this.memberId), build);
		// The instances are listed in the log, so the storage has no members.
		Membership members = Membership.load(storage, this.memberId, List.of(), context.options().version());
		ConsensusParts parts = context.load(data, members);
		DatabaseConsensus consensus = new DatabaseConsensus(parts, log, snapshot);
		consensus.replay();
		// A newer release must not write entries that the other instances cannot read.
		build.requireSupport("The store in " + this.database.location(), FormatLevel.read(storage), "");
		long revision = parts.state().store().view().revision();
		consensus.join(Math.max(this.database.minRevision(), this.losses.afterReplay(history(parts))));
		logMinRevision(revision, this.database.minRevision());
		// The engine closes the consensus first, so this action sees the last applied
		// row.
		context.closer().add(() -> this.losses.remember(consensus.position(), history(parts)));
		return new OpenedLog(parts, consensus, new InstanceTasks(consensus), SpaceAuthority.SERVER);
	}

	private static EpochHistory history(ConsensusParts parts) {
		return parts.state().epochs().published().history();
	}

	private static void logMinRevision(long found, long minRevision) {
		if (found < minRevision) {
			logger.info("'min-revision' has raised the revision from {} to {}, and compacted the history", found,
					minRevision);
		}
		else if (minRevision != 0) {
			logger.info("'min-revision' {} has no effect, since the store is at revision {}", minRevision, found);
		}
	}

}

package dev.kvserver.jdbc.internal;

import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.log.DatabaseConsensus;
import dev.kvserver.jdbc.internal.log.DatabaseLog;
import dev.kvserver.jdbc.internal.log.LossCheck;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/** Opens one engine from the database: its newest snapshot, and then the log after it. */
final class DatabaseLogSource implements LogSource {

	private static final Logger logger = LoggerFactory.getLogger(DatabaseLogSource.class);

	private final DatabaseLog log;

	private final LossCheck losses;

	private SnapshotTable.@Nullable Snapshot loaded;

	/** Runs when the engine is closed, after its last row was applied. */
	private Runnable onClose = () -> {
	};

	DatabaseLogSource(DatabaseLog log, LossCheck losses) {
		this.log = log;
		this.losses = losses;
	}

	@Override
	public OpenedData openInMemory(KvServerOptions options, DataStart start, MemoryStorage kept, Build build,
			Closer closer) {
		StoreLoader loader = new StoreLoader(options, build, this.log.connection());
		MemoryStorage storage = closer.add(new MemoryStorage());
		closer.add(() -> this.onClose.run());
		try {
			long clusterId = this.losses.hasServed() ? loader.reopen() : loader.open(start.restore());
			this.losses.beforeLoad(this.log);
			this.loaded = loader.load(storage);
			return new OpenedData(storage, null, new MemberIdentity(clusterId, this.log.memberId()),
					new FormatLevel(storage, build), null, null, null, start);
		}
		catch (SQLException ex) {
			throw this.log.connection().unusable(ex);
		}
	}

	/** The log lists the instances, so the store has none. */
	@Override
	public Membership members(KvServerOptions options, OpenedData data) {
		return Membership.load(data.storage(), data.memberId(), List.of(), options.version());
	}

	@Override
	public Consensus open(ConsensusParts parts) {
		DatabaseConsensus consensus = new DatabaseConsensus(parts, this.log, requireNonNull(this.loaded));
		JdbcDatabase database = this.log.connection().database();
		Supplier<EpochHistory> history = () -> parts.state().epochs().published().history();
		try {
			consensus.replay();
			// A newer release must not write entries that the other instances cannot
			// read.
			parts.state()
				.format()
				.build()
				.requireSupport("The store in " + database.location(), FormatLevel.read(parts.data().storage()), "");
			long revision = parts.state().store().view().revision();
			consensus.join(Math.max(database.minRevision(), this.losses.afterReplay(history.get())));
			logMinRevision(revision, database.minRevision());
		}
		catch (SQLException ex) {
			throw this.log.connection().unusable(ex);
		}
		this.onClose = () -> this.losses.remember(consensus.position(), history.get());
		return consensus;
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

	@Override
	public MemberTasks tasks(MemberTasks.Context context) {
		return new InstanceTasks((DatabaseConsensus) context.consensus());
	}

	@Override
	public SpaceAuthority spaceAuthority() {
		return SpaceAuthority.NOBODY;
	}

}

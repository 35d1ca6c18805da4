package dev.kvserver.server.internal.engine;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.server.internal.engine.runtime.ServerContext;
import dev.kvserver.server.internal.engine.runtime.ServerProvider;
import dev.kvserver.server.internal.engine.runtime.StartedServer;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.metrics.LogMetrics;
import dev.kvserver.server.options.KvDatabase;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The smallest log, a list for one server. It is the example in
 * docs/contribute/extending.md.
 */
public final class ListServerProvider implements ServerProvider {

	@Override
	public boolean supports(@Nullable KvDatabase database) {
		return database instanceof ListDatabase;
	}

	@Override
	public StartedServer start(ServerContext context) {
		ListDatabase database = (ListDatabase) requireNonNull(context.options().store().database());
		return context.start((engine) -> open(engine, database));
	}

	/** The storage begins empty, so the whole list is replayed. */
	private static OpenedLog open(LogContext context, ListDatabase database) {
		MemoryStorage storage = context.closer().add(new MemoryStorage());
		MemberIdentity identity = MemberIdentity.of(context.options().cluster());
		OpenedData data = OpenedData.disposable(storage, identity, context.disk().build());
		return OwnLog.resume(context, data, context.closer().add(new ListLog(database.entries)));
	}

	/** Selects this provider in the options. */
	static final class ListDatabase implements KvDatabase {

		private final List<LogEntry> entries = new CopyOnWriteArrayList<>();

		@Override
		public String location() {
			return "a list";
		}

	}

	private static final class ListLog implements Log {

		private final LogMetrics metrics = new LogMetrics();

		private final List<LogEntry> entries;

		private final long term;

		ListLog(List<LogEntry> entries) {
			this.entries = entries;
			this.term = entries.isEmpty() ? FIRST_TERM : entries.get(entries.size() - 1).term() + 1;
		}

		@Override
		public long term() {
			return this.term;
		}

		@Override
		public long lastIndex() {
			return this.entries.size();
		}

		@Override
		public void append(List<LogEntry> batch) {
			// Nobody waits for an entry that is replayed.
			batch
				.forEach((entry) -> this.entries.add(new LogEntry(entry.index(), entry.term(), entry.request(), null)));
		}

		@Override
		public void replay(long afterIndex, CommitSink sink) {
			this.entries.stream().skip(afterIndex).forEach((entry) -> sink.committed(List.of(entry)));
		}

		@Override
		public LogMetrics metrics() {
			return this.metrics;
		}

		@Override
		public void close() {
			// The list belongs to the database.
		}

	}

}

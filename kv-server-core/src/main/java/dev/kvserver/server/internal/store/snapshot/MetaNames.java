package dev.kvserver.server.internal.store.snapshot;

import java.util.Set;

import dev.kvserver.server.internal.store.storage.FormatLevel;

/** The keys of etcd's bucket {@code meta}. */
final class MetaNames {

	static final String CONSISTENT_INDEX = "consistent_index";

	static final String TERM = "term";

	static final String SCHEDULED_COMPACT_REV = "scheduledCompactRev";

	static final String FINISHED_COMPACT_REV = "finishedCompactRev";

	static final String CONF_STATE = "confState";

	static final String STORAGE_VERSION = "storageVersion";

	/** Only in a file that was restored from backups: the histories that it replaces. */
	static final String REPLACED = "kvserverReplaced";

	/** The version of KV Server that wrote the file. */
	static final String WRITER = "kvserverVersion";

	/** The keys whose values are copied unchanged from the store. */
	static final Set<String> STORED = Set.of(CONSISTENT_INDEX, TERM, SCHEDULED_COMPACT_REV, FINISHED_COMPACT_REV,
			REPLACED, FormatLevel.NAME);

	private MetaNames() {
	}

}

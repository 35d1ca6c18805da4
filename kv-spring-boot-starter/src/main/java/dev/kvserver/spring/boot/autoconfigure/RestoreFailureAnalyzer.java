package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.server.failure.RestoreException;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Failure analyzer for data that cannot be restored.
 */
class RestoreFailureAnalyzer extends AbstractFailureAnalyzer<RestoreException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, RestoreException cause) {
		if (String.valueOf(cause.getMessage()).contains(BackupOptionsMapper.RESTORE)) {
			return new FailureAnalysis(cause.getMessage() + ".",
					"Check 'kv.backup.location', its credentials and 'kv.backup.encryption-keys', and start again. "
							+ "If the newest backup is damaged, restore an earlier one by hand (docs/backup.md). "
							+ "To start without the data, set another 'kv.backup.location'.",
					cause);
		}
		return new FailureAnalysis("The KV server cannot restore its data: " + cause.getMessage() + ".",
				"Set 'kv.server.store.restore-from' to a snapshot made by 'etcdctl snapshot save', or to the file "
						+ "'member/snap/db' of a stopped etcd, and 'kv.server.store.data-dir' (and "
						+ "'kv.server.store.wal-dir', if it is set) to an empty directory. Remove "
						+ "'kv.server.store.restore-from' after the data was restored.",
				cause);
	}

}

package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.server.failure.MissingLibraryException;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Failure analyzer for missing optional dependencies, such as RocksDB for data on disk.
 * Ordered before {@link StorageFailureAnalyzer}, which would suggest another directory.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
class MissingLibraryFailureAnalyzer extends AbstractFailureAnalyzer<MissingLibraryException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, MissingLibraryException cause) {
		return new FailureAnalysis("The KV server cannot start: " + cause.getMessage() + ".",
				"Add the dependency '" + cause.library() + "', or remove its exclusion. Alternatively, remove the "
						+ "property that requires it: 'kv.server.store.data-dir' to keep the data in memory, "
						+ "'kv.cluster.members' to run a single server.",
				cause);
	}

}

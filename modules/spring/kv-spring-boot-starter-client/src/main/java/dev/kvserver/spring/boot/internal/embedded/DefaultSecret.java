package dev.kvserver.spring.boot.internal.embedded;

import java.nio.file.Path;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Provides a store's default secret, which is used if {@code kv.encryption.secret} is not
 * set.
 */
@FunctionalInterface
public interface DefaultSecret {

	/**
	 * Returns a secret that is shared by all instances that use this store, or {@code
	 * null} if there is none, as in a cluster. May block.
	 */
	@Nullable String defaultSecret();

	/**
	 * Returns the files in which this run or an earlier run may have generated a secret
	 * for the store. They need not exist.
	 */
	default List<Path> secretFiles() {
		return List.of();
	}

	/** Whether the store has backups, which outlast a generated secret. */
	default boolean hasBackups() {
		return false;
	}

}

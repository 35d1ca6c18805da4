package dev.kvserver.spring.boot.internal.embedded;

import java.nio.file.Path;
import java.util.List;

import org.jspecify.annotations.Nullable;

/** A way to reach a store that needs no {@code kv.encryption.secret}. */
@FunctionalInterface
public interface DefaultSecret {

	/**
	 * Returns a secret that all instances with this store have, or {@code null} if there
	 * is none, as in a cluster. May block.
	 */
	@Nullable String defaultSecret();

	/**
	 * Returns the files in which this or an earlier start may have generated a secret for
	 * the store. They need not exist.
	 */
	default List<Path> secretFiles() {
		return List.of();
	}

	/** Whether the store has backups, which outlast a generated secret. */
	default boolean hasBackups() {
		return false;
	}

}

package dev.kvserver.spring.boot.server.internal.options;

import dev.kvserver.server.options.KvDatabase;
import org.jspecify.annotations.Nullable;

/**
 * A bean of this type says that the application has {@code kv-spring-boot-starter-jdbc},
 * and thus expects its store in a database. It also exists if the application defines the
 * options of the store itself.
 */
public interface DatabaseStarter {

	/**
	 * Returns what {@code kv.server.store.jdbc} says that contradicts the database of the
	 * options in force, or {@code null}. May block.
	 */
	@Nullable String contradiction(KvDatabase database);

}

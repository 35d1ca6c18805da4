package dev.kvserver.spring.boot.internal.lock;

import dev.kvserver.client.internal.lease.OwnedKey;
import org.springframework.util.ClassUtils;

/**
 * Makes sure that a thread that has acquired a lock sees what the previous holder has
 * committed. Two things can hide that: the snapshot of the thread's transaction, and the
 * entities that JPA has loaded. Needs {@code spring-tx}; all other libraries are
 * optional.
 */
final class CurrentRows {

	static final boolean JDBC = isPresent("org.springframework.jdbc.datasource.DataSourceUtils");

	static final boolean JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder")
			&& isPresent("jakarta.persistence.EntityManager");

	private CurrentRows() {
	}

	static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, CurrentRows.class.getClassLoader());
	}

	static void beforeWait(String name) {
		if (JDBC && Snapshots.hasBegun(false)) {
			throw Snapshots.refusal(name);
		}
		if (JPA) {
			EntityManagers.beforeWait(name);
		}
	}

	/** Of several locks that a call acquires together, it passes one. */
	static void afterWait(OwnedKey lock) {
		if (JDBC && Snapshots.hasBegun(true)) {
			throw Snapshots.refusal(lock.name());
		}
		if (JPA) {
			EntityManagers.afterWait(lock);
		}
	}

	/** Called when the thread has begun a transaction. */
	static void afterBegin() {
		if (JPA) {
			EntityManagers.afterBegin();
		}
	}

}

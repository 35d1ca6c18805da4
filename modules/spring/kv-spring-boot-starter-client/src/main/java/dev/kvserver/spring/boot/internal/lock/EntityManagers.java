package dev.kvserver.spring.boot.internal.lock;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The entity managers that a transaction or {@code open-in-view} has bound to the calling
 * thread, one for each persistence unit.
 */
final class EntityManagers {

	private static final boolean HIBERNATE = Entities.isPresent("org.hibernate.Session");

	private EntityManagers() {
	}

	static boolean hasOtherProvider() {
		return !bound().stream().allMatch(EntityManagers::isHibernate);
	}

	/** Returns the name of an entity that one of them holds. All must be Hibernate's. */
	static @Nullable String loadedEntity() {
		return bound().stream().map(Sessions::loadedEntity).filter(Objects::nonNull).findFirst().orElse(null);
	}

	/**
	 * Remembers those that may hold an entity now. The result tells whether the thread
	 * still uses one of them.
	 */
	static BooleanSupplier withEntitiesStillBound() {
		List<EntityManager> loaded = bound().stream()
			.filter((manager) -> !isHibernate(manager) || Sessions.loadedEntity(manager) != null)
			.toList();
		return () -> !Collections.disjoint(loaded, bound());
	}

	/** Otherwise, the waiters for a lock could leave no connection for its holder. */
	static void returnIdleConnections() {
		bound().stream().filter(EntityManagers::isHibernate).forEach(Sessions::disconnectIfIdle);
	}

	/** The second-level cache does not know what other instances have written. */
	static void bypassCache() {
		for (EntityManager manager : bound()) {
			manager.setProperty("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.BYPASS);
		}
	}

	private static boolean isHibernate(EntityManager manager) {
		return HIBERNATE && manager.getDelegate() instanceof Session;
	}

	private static List<EntityManager> bound() {
		List<EntityManager> managers = new ArrayList<>();
		for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
			EntityManager manager = (resource instanceof EntityManagerHolder holder) ? managerOf(holder) : null;
			if (manager != null && manager.isOpen()) {
				managers.add(manager);
			}
		}
		return managers;
	}

	private static @Nullable EntityManager managerOf(EntityManagerHolder holder) {
		try {
			return holder.getEntityManager();
		}
		catch (IllegalStateException ex) {
			// It only has a stateless session, which keeps no entities.
			return null;
		}
	}

	/** Needs Hibernate, which is optional. */
	private static final class Sessions {

		/** A proxy that has not been loaded holds nothing, and does not count. */
		static @Nullable String loadedEntity(EntityManager manager) {
			Session session = manager.unwrap(Session.class);
			if (session.getStatistics().getEntityCount() == 0) {
				return null;
			}
			return session.getManagedEntities()
				.stream()
				.filter((entity) -> entity != null && Hibernate.isInitialized(entity))
				.findFirst()
				.map(session::getEntityName)
				.orElse(Object.class.getName());
		}

		/** A transaction or an open result still needs the connection. */
		static void disconnectIfIdle(EntityManager manager) {
			SessionImplementor session = manager.unwrap(SessionImplementor.class);
			LogicalConnectionImplementor connection = session.getJdbcCoordinator().getLogicalConnection();
			if (connection.isPhysicallyConnected() && !session.isTransactionInProgress()
					&& !connection.getResourceRegistry().hasRegisteredResources()) {
				connection.manualDisconnect();
			}
		}

	}

}

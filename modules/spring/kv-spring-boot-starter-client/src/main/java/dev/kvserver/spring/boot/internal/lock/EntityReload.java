package dev.kvserver.spring.boot.internal.lock;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.internal.Text;
import org.hibernate.CacheMode;
import org.hibernate.Filter;
import org.hibernate.FlushMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.BatchFetchQueue;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/**
 * Brings loaded entities up to date, in place.
 * <p>
 * Hibernate's own ways to do that, {@code refresh} and the cache mode
 * {@code REFRESH_SESSION}, spread through cascades and eager associations to entities
 * with unsaved changes, and discard those. They also replace embedded objects and mutable
 * values that the application may still refer to, even if the row is the same.
 * <p>
 * So a second session loads copies on the same connection, with one query for each class
 * and for each batch of loaded collections. Only what differs from its copy is replaced.
 */
final class EntityReload {

	private static final int COLLECTIONS_PER_QUERY = 256;

	private EntityReload() {
	}

	/**
	 * Changes nothing and throws an {@link ObjectOptimisticLockingFailureException} if an
	 * entity has unsaved changes, and its row has changed too.
	 */
	static void run(SessionImplementor session, Connection connection, List<LoadedEntity> entities, String lock) {
		try (SessionImplementor second = open(session, connection)) {
			loadCopies(second, entities);
			batchLoadedCollections(second, entities);
			for (LoadedEntity entity : entities) {
				if (!entity.compareWithCopy()) {
					throw conflict(session, entity, lock);
				}
			}
		}
		entities.forEach(LoadedEntity::update);
		entities.forEach(LoadedEntity::detachIfGone);
		entities.forEach(LoadedEntity::finishUpdate);
	}

	private static SessionImplementor open(SessionImplementor session, Connection connection) {
		SessionImplementor second = (SessionImplementor) session.sessionWithOptions()
			.connection(connection)
			.interceptor()
			.statementInspector()
			.flushMode(FlushMode.MANUAL)
			.openSession();
		second.setCacheMode(CacheMode.IGNORE);
		second.setFetchBatchSize(COLLECTIONS_PER_QUERY);
		session.getLoadQueryInfluencers().getEnabledFilters().forEach((name, filter) -> {
			Filter copy = second.enableFilter(name);
			for (String parameter : session.getFactory().getFilterDefinition(name).getParameterNames()) {
				Object value = filter.getParameterValue(parameter);
				if (value instanceof Collection<?> list) {
					copy.setParameterList(parameter, list);
				}
				else if (value != null) {
					copy.setParameter(parameter, value);
				}
			}
		});
		return second;
	}

	private static void loadCopies(SessionImplementor second, List<LoadedEntity> entities) {
		Map<EntityPersister, List<Object>> ids = new LinkedHashMap<>();
		entities
			.forEach((entity) -> ids.computeIfAbsent(entity.persister(), (any) -> new ArrayList<>()).add(entity.id()));
		ids.forEach((persister, list) -> second.findMultiple(persister.getMappedClass(), list));
		entities.forEach((entity) -> entity.findCopy(second));
	}

	/** Keeps a batch from loading collections that the application has not loaded. */
	private static void batchLoadedCollections(SessionImplementor second, List<LoadedEntity> entities) {
		PersistenceContext context = second.getPersistenceContextInternal();
		BatchFetchQueue queue = context.getBatchFetchQueue();
		queue.clear();
		for (LoadedEntity entity : entities) {
			for (PersistentCollection<?> collection : entity.copiesOfLoadedCollections()) {
				if (!collection.wasInitialized()) {
					queue.addBatchLoadableCollection(collection, context.getCollectionEntry(collection));
				}
			}
		}
	}

	private static RuntimeException conflict(SessionImplementor session, LoadedEntity entity, String lock) {
		if (session.isTransactionInProgress()) {
			// A caller that catches the exception must not commit the change.
			session.markForRollbackOnly();
		}
		String name = entity.persister().getEntityName();
		return new ObjectOptimisticLockingFailureException(name, entity.id(),
				"The entity " + name + " with the id " + Text.quote(String.valueOf(entity.id()))
						+ " was changed before the lock " + Text.quote(lock)
						+ " was acquired, and its row has changed too. "
						+ "Change the entity within the lock, or repeat the whole request",
				null);
	}

}

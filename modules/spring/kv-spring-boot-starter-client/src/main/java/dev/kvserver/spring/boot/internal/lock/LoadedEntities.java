package dev.kvserver.spring.boot.internal.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import jakarta.persistence.EntityManager;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The entities of one of Hibernate's sessions. Only the session's thread uses it. */
final class LoadedEntities {

	private final SessionImplementor session;

	private final PersistenceContext context;

	private final EntityValues values;

	LoadedEntities(EntityManager manager) {
		this.session = manager.unwrap(SessionImplementor.class);
		this.context = this.session.getPersistenceContextInternal();
		this.values = new EntityValues(this.session);
	}

	static boolean supports(EntityManager manager) {
		return manager.getDelegate() instanceof SessionImplementor;
	}

	/**
	 * Returns the connection to the pool unless a transaction or an open result needs it.
	 * Otherwise, the waiters could leave no connection for the holder.
	 */
	void disconnectIfIdle() {
		if (connection().isPhysicallyConnected() && isIdle()) {
			connection().manualDisconnect();
		}
	}

	private boolean isIdle() {
		return !TransactionSynchronizationManager.isActualTransactionActive() && !this.session.isTransactionInProgress()
				&& !connection().getResourceRegistry().hasRegisteredResources();
	}

	private LogicalConnectionImplementor connection() {
		return this.session.getJdbcCoordinator().getLogicalConnection();
	}

	/** Returns the entities that have a row. */
	List<Object> all() {
		return Arrays.stream(this.context.reentrantSafeEntityEntries())
			.filter((entity) -> hasRow(entity.getValue()))
			.map(Map.Entry::getKey)
			.toList();
	}

	private static boolean hasRow(EntityEntry entry) {
		Status status = entry.getStatus();
		return entry.isExistsInDatabase()
				&& (status == Status.MANAGED || status == Status.READ_ONLY || status == Status.DELETED);
	}

	/**
	 * Returns those of {@link #all()} that are among the given objects, or that can be
	 * reached from them through collections and associations without loading anything.
	 */
	List<Object> reachableFrom(@Nullable Object[] objects) {
		List<Object> found = new ArrayList<>();
		Set<Object> seen = identitySet();
		Deque<Object> open = new ArrayDeque<>();
		Arrays.stream(objects).forEach((object) -> visit(object, seen, open));
		while (!open.isEmpty()) {
			Object next = open.remove();
			EntityEntry entry = this.context.getEntry(next);
			if (entry != null) {
				if (hasRow(entry)) {
					found.add(next);
				}
				Type[] types = entry.getPersister().getPropertyTypes();
				Object[] state = entry.getPersister().getValues(next);
				for (int i = 0; i < types.length; i++) {
					this.values.forEachAssociation(types[i], state[i], (target) -> visit(target, seen, open));
				}
			}
			else if (next instanceof Collection<?> elements) {
				elements.forEach((element) -> visit(element, seen, open));
			}
			else if (next instanceof Map<?, ?> map) {
				visit(map.keySet(), seen, open);
				visit(map.values(), seen, open);
			}
			else if (next instanceof Object[] array) {
				visit(Arrays.asList(array), seen, open);
			}
		}
		return found;
	}

	private static void visit(@Nullable Object object, Set<Object> seen, Deque<Object> open) {
		if (object != null && Hibernate.isInitialized(object)) {
			Object target = Hibernate.unproxy(object);
			if (seen.add(target)) {
				open.add(target);
			}
		}
	}

	/** Selects the entities that the next flush would write. */
	Set<Object> withUnsavedChanges(List<Object> entities) {
		Set<Object> changed = identitySet();
		entities.stream()
			.filter((entity) -> new LoadedEntity(this.session, this.values, entity).hasUnsavedChanges())
			.forEach(changed::add);
		return changed;
	}

	private static Set<Object> identitySet() {
		return Collections.newSetFromMap(new IdentityHashMap<>());
	}

	/**
	 * Brings entities up to date. See {@link EntityReload}. That happens in a
	 * transaction, without which PostgreSQL cannot read a {@code @Lob}. The session keeps
	 * the connection, to which the reloaded {@code Blob} and {@code Clob} values belong.
	 */
	void reload(List<Object> entities, String lock) {
		if (entities.isEmpty()) {
			return;
		}
		boolean idle = isIdle();
		this.session.doWork((connection) -> {
			boolean autoCommit = connection.getAutoCommit();
			if (autoCommit) {
				connection.setAutoCommit(false);
			}
			try {
				EntityReload.run(this.session, connection,
						entities.stream().map((entity) -> new LoadedEntity(this.session, this.values, entity)).toList(),
						lock);
			}
			finally {
				if (autoCommit || idle) {
					connection.rollback();
					connection.setAutoCommit(autoCommit);
				}
			}
		});
	}

}

package dev.kvserver.spring.boot.internal.lock;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** One entity during an {@link EntityReload}, which calls the steps in their order. */
final class LoadedEntity {

	private final SessionImplementor session;

	private final EntityValues values;

	private final Object entity;

	private final EntityEntry entry;

	private final Type[] types;

	/** The entity's properties. */
	private final @Nullable Object[] current;

	/**
	 * Its properties when it was loaded or saved. A read-only entity has no such copy.
	 */
	private final @Nullable Object[] loaded;

	/** The properties in the database, {@code null} if the row is gone. */
	private @Nullable Object @Nullable [] stored;

	/** The properties to replace. */
	private final BitSet stale = new BitSet();

	/** The collections that have replaced stale ones. */
	private final List<Object> replacements = new ArrayList<>();

	LoadedEntity(SessionImplementor session, EntityValues values, Object entity) {
		this.session = session;
		this.values = values;
		this.entity = entity;
		this.entry = session.getPersistenceContextInternal().getEntry(entity);
		this.types = persister().getPropertyTypes();
		this.current = persister().getValues(entity);
		Object[] state = this.entry.getLoadedState();
		this.loaded = (state != null) ? state : this.current;
	}

	EntityPersister persister() {
		return this.entry.getPersister();
	}

	Object id() {
		return this.entry.getId();
	}

	boolean hasUnsavedChanges() {
		return this.entry.getStatus() == Status.DELETED
				|| IntStream.range(0, this.types.length).anyMatch(this::isUnsaved);
	}

	private boolean isUnsaved(int property) {
		return this.values.isUnsaved(this.types[property], this.loaded[property], this.current[property]);
	}

	void findCopy(SessionImplementor second) {
		Object copy = second.getPersistenceContextInternal().getEntity(this.entry.getEntityKey());
		if (!persister().getMappedClass().isInstance(copy)) {
			return;
		}
		Object[] state = persister().getValues(copy);
		for (int i = 0; i < state.length; i++) {
			// Bytecode enhancement can make any property lazy.
			if (state[i] == LazyPropertyInitializer.UNFETCHED_PROPERTY
					&& this.loaded[i] != LazyPropertyInitializer.UNFETCHED_PROPERTY) {
				state[i] = ((LazyPropertyInitializer) persister())
					.initializeLazyProperty(persister().getPropertyNames()[i], copy, second);
			}
		}
		this.stored = state;
	}

	List<PersistentCollection<?>> copiesOfLoadedCollections() {
		List<PersistentCollection<?>> copies = new ArrayList<>();
		for (int i = 0; this.stored != null && i < this.types.length; i++) {
			this.values.addCopiesOfLoadedCollections(this.types[i], this.loaded[i], this.stored[i], copies);
		}
		return copies;
	}

	/** Finds the stale properties, and returns {@code false} in case of a conflict. */
	boolean compareWithCopy() {
		if (this.stored == null) {
			return isRowLocked() || !hasUnsavedChanges();
		}
		for (int i = 0; i < this.types.length; i++) {
			this.stale.set(i, this.values.isStale(this.types[i], this.loaded[i], this.stored[i]));
		}
		if (this.stale.isEmpty() || !hasUnsavedChanges()) {
			return true;
		}
		for (int i : this.stale.stream().toArray()) {
			boolean collection = this.types[i].isCollectionType();
			// An update writes all columns, not only those that the application has set.
			// A large object that it has not set is replaced without being read.
			boolean written = isUnsaved(i) || (!collection && !StoredValues.isLocator(this.loaded[i])
					&& persister().getPropertyUpdateability()[i]);
			if (written && (collection || !isRowLocked())
					&& this.values.isChangedByOthers(this.types[i], this.loaded[i], this.stored[i])) {
				return false;
			}
			this.stale.set(i, !isUnsaved(i) && this.entry.getStatus() != Status.DELETED);
		}
		return true;
	}

	/** Whether only this transaction can have changed the row, such as by a trigger. */
	private boolean isRowLocked() {
		LockMode mode = this.entry.getLockMode();
		return mode == LockMode.WRITE || mode.isPessimistic();
	}

	void update() {
		if (this.stored == null || this.stale.isEmpty()) {
			return;
		}
		boolean saved = !hasUnsavedChanges();
		@Nullable Object[] state = this.loaded.clone();
		for (int i : this.stale.stream().toArray()) {
			Object value = this.values.adopt(this.types[i], this.current[i], this.stored[i], this.entity,
					this.replacements);
			persister().setValue(this.entity, i, value);
			state[i] = this.types[i].deepCopy(value, this.session.getFactory());
		}
		if (!saved) {
			System.arraycopy(state, 0, this.loaded, 0, state.length);
		}
		else if (persister().isMutable()) {
			LockMode mode = this.entry.getLockMode();
			this.entry.postUpdate(this.entity, this.entry.isReadOnly() ? null : state,
					persister().isVersioned() ? persister().getVersion(this.entity) : null);
			this.entry.setLockMode(mode);
		}
	}

	/** Unlike {@code detach}, this does not cascade to entities that still exist. */
	void detachIfGone() {
		if (this.stored != null || isRowLocked()) {
			return;
		}
		for (int i = 0; i < this.types.length; i++) {
			this.values.forEachAssociation(this.types[i], this.loaded[i], this.values::detachIfCollection);
		}
		PersistenceContext context = this.session.getPersistenceContextInternal();
		if (context.getProxy(this.entry.getEntityKey()) instanceof HibernateProxy proxy) {
			proxy.getHibernateLazyInitializer().unsetSession();
		}
		context.removeEntityHolder(this.entry.getEntityKey());
		context.removeEntry(this.entity);
	}

	/** Runs the application's code, which finds all entities up to date by now. */
	void finishUpdate() {
		this.replacements.forEach(Hibernate::initialize);
		if (!this.stale.isEmpty()) {
			this.session.getFactory().getEventListenerGroups().eventListenerGroup_POST_LOAD.fireEventOnEachListener(
					new PostLoadEvent(id(), persister(), this.entity, this.session.asEventSource()),
					PostLoadEventListener::onPostLoad);
		}
	}

}

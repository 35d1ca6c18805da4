package dev.kvserver.spring.boot.internal.lock;

import java.util.List;
import java.util.function.Consumer;

import org.hibernate.Hibernate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Compares and replaces the properties of a session's entities. A property has three
 * values: the <i>current</i> one, the one that was <i>loaded</i> or saved last, and the
 * <i>stored</i> one, which another session has just read. The methods descend into
 * embedded objects.
 */
final class EntityValues {

	private final SessionImplementor session;

	private final PersistenceContext context;

	private final StoredValues comparison;

	EntityValues(SessionImplementor session) {
		this.session = session;
		this.context = session.getPersistenceContextInternal();
		this.comparison = new StoredValues(session);
	}

	/** Passes each entity, proxy and collection in a value to an action. */
	void forEachAssociation(Type type, @Nullable Object value, Consumer<Object> action) {
		if (value == null || value == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
			return;
		}
		if (type instanceof ComponentType embedded) {
			Object[] parts = embedded.getPropertyValues(value);
			for (int i = 0; i < embedded.getSubtypes().length; i++) {
				forEachAssociation(embedded.getSubtypes()[i], parts[i], action);
			}
		}
		else if (type.isAssociationType()) {
			action.accept(value);
		}
	}

	boolean isUnsaved(Type type, @Nullable Object loaded, @Nullable Object current) {
		if (loaded == LazyPropertyInitializer.UNFETCHED_PROPERTY
				|| current == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
			return current != LazyPropertyInitializer.UNFETCHED_PROPERTY;
		}
		if (type instanceof ComponentType embedded) {
			return anyPart(embedded, loaded, current, this::isUnsaved);
		}
		if (!type.isCollectionType()) {
			return !this.comparison.isSame(type, loaded, current);
		}
		PersistentCollection<?> collection = wrapper(current);
		if (loaded != current || collection == null) {
			return loaded != current;
		}
		CollectionPersister persister = persister(collection);
		return persister == null || collection.isDirty() || (collection.wasInitialized()
				&& collection.getStoredSnapshot() != null && !collection.equalsSnapshot(persister));
	}

	boolean isStale(Type type, @Nullable Object loaded, @Nullable Object stored) {
		if (loaded == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
			return false;
		}
		if (type instanceof ComponentType embedded) {
			return anyPart(embedded, loaded, stored, this::isStale);
		}
		if (!type.isCollectionType()) {
			return !this.comparison.isSame(type, loaded, stored);
		}
		PersistentCollection<?> collection = wrapper(loaded);
		CollectionPersister persister = (collection != null && collection.wasInitialized()) ? persister(collection)
				: null;
		if (collection == null || persister == null || stored == null) {
			return false;
		}
		Hibernate.initialize(stored);
		Object snapshot = collection.getStoredSnapshot();
		return !this.comparison.hasSameElements(persister,
				((CollectionType) type).getElementType(this.session.getFactory()),
				(snapshot != null) ? snapshot : collection.getSnapshot(persister),
				(stored instanceof PersistentCollection<?> copy) ? copy.getSnapshot(persister) : stored);
	}

	/**
	 * Like {@link #isStale}, except for a value that its column may have rounded, and for
	 * a large object with the same content.
	 */
	boolean isChangedByOthers(Type type, @Nullable Object loaded, @Nullable Object stored) {
		if (type instanceof ComponentType embedded) {
			return anyPart(embedded, loaded, stored, this::isChangedByOthers);
		}
		return isStale(type, loaded, stored) && !StoredValues.isRounded(loaded, stored)
				&& !StoredValues.hasSameContent(loaded, stored);
	}

	private static boolean anyPart(ComponentType type, @Nullable Object first, @Nullable Object second,
			Difference test) {
		if (type.isEmbedded()) {
			// This is how Hibernate maps the parts of an @IdClass, which never change.
			return false;
		}
		if (first != null && second != null && first.getClass() != second.getClass()) {
			return true;
		}
		Object[] firstParts = type.getPropertyValues(first);
		Object[] secondParts = type.getPropertyValues(second);
		for (int i = 0; i < type.getSubtypes().length; i++) {
			if (test.exists(type.getSubtypes()[i], firstParts[i], secondParts[i])) {
				return true;
			}
		}
		return false;
	}

	void addCopiesOfLoadedCollections(Type type, @Nullable Object loaded, @Nullable Object stored,
			List<PersistentCollection<?>> copies) {
		if (loaded == null || loaded == LazyPropertyInitializer.UNFETCHED_PROPERTY) {
			return;
		}
		if (type instanceof ComponentType embedded) {
			Object[] loadedParts = embedded.getPropertyValues(loaded);
			Object[] storedParts = embedded.getPropertyValues(stored);
			for (int i = 0; i < embedded.getSubtypes().length; i++) {
				addCopiesOfLoadedCollections(embedded.getSubtypes()[i], loadedParts[i], storedParts[i], copies);
			}
		}
		else if (stored instanceof PersistentCollection<?> copy && Hibernate.isInitialized(loaded)) {
			copies.add(copy);
		}
	}

	/**
	 * Returns the stored value as a value of this session. A stale collection is replaced
	 * instead of changed, since the caller may be iterating over it.
	 * @param replacements receives the new collections, which are not loaded yet
	 */
	@Nullable Object adopt(Type type, @Nullable Object current, @Nullable Object stored, Object owner,
			List<Object> replacements) {
		if (stored == null) {
			return null;
		}
		if (type instanceof ComponentType embedded) {
			Object[] currentParts = embedded.getPropertyValues(current);
			Object[] parts = embedded.getPropertyValues(stored);
			for (int i = 0; i < embedded.getSubtypes().length; i++) {
				Type part = embedded.getSubtypes()[i];
				parts[i] = isStale(part, currentParts[i], parts[i])
						? adopt(part, currentParts[i], parts[i], owner, replacements) : currentParts[i];
			}
			return embedded.replacePropertyValues(stored, parts, this.session);
		}
		if (type instanceof CollectionType collection) {
			Object key = requireNonNull(wrapper(current)).getKey();
			detachIfCollection(requireNonNull(current));
			Object replacement = collection.getCollection(key, this.session, owner, false);
			replacements.add(replacement);
			return replacement;
		}
		if (!type.isAssociationType()) {
			return stored;
		}
		LazyInitializer lazy = HibernateProxy.extractLazyInitializer(stored);
		if (lazy != null) {
			return this.session.internalLoad(lazy.getEntityName(), lazy.getInternalIdentifier(),
					!lazy.isUninitialized(), false);
		}
		EntityPersister target = this.session.getEntityPersister(null, stored);
		return this.session.internalLoad(target.getEntityName(), target.getIdentifier(stored, this.session), true,
				false);
	}

	void detachIfCollection(Object value) {
		PersistentCollection<?> collection = wrapper(value);
		CollectionEntry entry = (collection != null) ? this.context.getCollectionEntry(collection) : null;
		if (collection == null || entry == null) {
			return;
		}
		this.context.getBatchFetchQueue().removeBatchLoadableCollection(entry);
		this.context.removeCollectionEntry(collection);
		if (value.getClass().isArray()) {
			this.context.removeCollectionHolder(value);
		}
		this.context.removeCollectionByKey(
				new CollectionKey(requireNonNull(entry.getLoadedPersister()), requireNonNull(entry.getLoadedKey())));
		collection.unsetSession(this.session);
	}

	/** Hibernate keeps the wrapper of an array outside of the entity. */
	private @Nullable PersistentCollection<?> wrapper(@Nullable Object value) {
		return (value instanceof PersistentCollection<?> collection) ? collection
				: this.context.getCollectionHolder(value);
	}

	/** Returns {@code null} for a collection that has never been saved. */
	private @Nullable CollectionPersister persister(PersistentCollection<?> collection) {
		CollectionEntry entry = this.context.getCollectionEntry(collection);
		return (entry != null) ? entry.getLoadedPersister() : null;
	}

	private interface Difference {

		boolean exists(Type type, @Nullable Object first, @Nullable Object second);

	}

}

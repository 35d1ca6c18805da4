package dev.kvserver.spring.boot.internal.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import dev.kvserver.client.internal.lease.OwnedKey;
import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;

/**
 * The entities that a caller passes to a locked method which suspends the caller's
 * transaction. Such a method has an entity manager of its own, so only these entities,
 * and those that they refer to, can be stale. If it changes one of them, the caller's
 * transaction writes that change later, and therefore needs the lock, too.
 */
final class EntityArguments {

	private final @Nullable Object[] arguments;

	private final List<Unit> units = new ArrayList<>();

	private boolean oldSnapshot;

	EntityArguments(@Nullable Object[] arguments) {
		this.arguments = arguments;
	}

	/** Called when the lock was acquired, while the caller's transaction is current. */
	void reload(OwnedKey lock) {
		EntityManagers.register(lock);
		for (EntityManager manager : EntityManagers.bound()) {
			if (EntityManagers.isHibernate(manager)) {
				reload(manager, lock.name());
			}
		}
	}

	private void reload(EntityManager manager, String name) {
		LoadedEntities entities = new LoadedEntities(manager);
		List<Object> passed = entities.reachableFrom(this.arguments);
		if (!passed.isEmpty()) {
			this.oldSnapshot |= CurrentRows.JDBC && (Snapshots.hasBegun(false) || Snapshots.hasBegun(true));
			EntityManagers.bypassCache(manager);
			entities.reload(passed, name);
			this.units.add(new Unit(entities, entities.withUnsavedChanges(passed)));
		}
	}

	/** Whether the method has changed one of the entities. */
	boolean areChanged() {
		return this.units.stream()
			.anyMatch((unit) -> !unit.changedBefore()
				.containsAll(unit.entities().withUnsavedChanges(unit.entities().reachableFrom(this.arguments))));
	}

	/** Fails if the method has changed an entity that could not be brought up to date. */
	void requireCurrentIfChanged(String name) {
		if (this.oldSnapshot && areChanged()) {
			throw Snapshots.refusal(name);
		}
	}

	private record Unit(LoadedEntities entities, Set<Object> changedBefore) {
	}

}

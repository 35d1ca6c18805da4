package dev.kvserver.spring.boot.internal.lock;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.lease.OwnedKey;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The entity managers that a transaction or {@code open-in-view} has bound to the calling
 * thread, one for each persistence unit.
 */
final class EntityManagers {

	private static final boolean HIBERNATE = CurrentRows.isPresent("org.hibernate.Session");

	/** The locks that the thread has acquired. Any thread may have released them. */
	private static final ThreadLocal<List<WeakReference<OwnedKey>>> locks = ThreadLocal.withInitial(ArrayList::new);

	private EntityManagers() {
	}

	static void beforeWait(String name) {
		for (EntityManager manager : bound()) {
			if (!isHibernate(manager)) {
				throw new IllegalTransactionStateException("The lock " + Text.quote(name)
						+ " cannot protect entities that were loaded before it, "
						+ "since only Hibernate's can be reloaded. "
						+ "Set spring.jpa.open-in-view=false, and take all locks before the transaction begins, "
						+ "as @KvLocked does on the method that begins it");
			}
			new LoadedEntities(manager).disconnectIfIdle();
		}
	}

	static void afterWait(OwnedKey lock) {
		register(lock);
		for (EntityManager manager : bound()) {
			bypassCache(manager);
			LoadedEntities entities = new LoadedEntities(manager);
			entities.reload(entities.all(), lock.name());
		}
	}

	/** Makes the transactions that the thread begins within a lock bypass the cache. */
	static void register(OwnedKey lock) {
		List<WeakReference<OwnedKey>> acquired = locks.get();
		acquired.removeIf((earlier) -> !isHeld(earlier));
		acquired.add(new WeakReference<>(lock));
	}

	static void afterBegin() {
		List<WeakReference<OwnedKey>> acquired = locks.get();
		acquired.removeIf((lock) -> !isHeld(lock));
		if (!acquired.isEmpty()) {
			bound().forEach(EntityManagers::bypassCache);
		}
	}

	private static boolean isHeld(WeakReference<OwnedKey> reference) {
		OwnedKey lock = reference.get();
		return lock != null && lock.isHeld();
	}

	/** The second-level cache does not know what other instances have written. */
	static void bypassCache(EntityManager manager) {
		manager.setProperty("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.BYPASS);
	}

	static boolean isHibernate(EntityManager manager) {
		return HIBERNATE && LoadedEntities.supports(manager);
	}

	static List<EntityManager> bound() {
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

}

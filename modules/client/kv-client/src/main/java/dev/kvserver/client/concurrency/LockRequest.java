package dev.kvserver.client.concurrency;

import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.client.internal.lease.LockScope;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;

/**
 * A blocking request for a lock.
 *
 * @param <E> what an interrupt causes
 */
@FunctionalInterface
interface LockRequest<E extends Exception> {

	/** Returns the lock, or {@code null} if it was not free in time. */
	@Nullable KvOwnership send() throws E;

	/**
	 * Returns this request with the steps that a scope takes before and after it.
	 * @param onAcquired gets a lock that was acquired within a scope
	 */
	default LockRequest<E> in(@Nullable LockScope scope, String name, Consumer<OwnedKey> onAcquired) {
		if (scope == null) {
			return this;
		}
		return () -> {
			scope.beforeWait(name);
			OwnedKey lock = (OwnedKey) send();
			if (lock != null) {
				try {
					scope.afterWait(lock);
				}
				catch (RuntimeException | Error ex) {
					OwnedKey.releaseAndWait(List.of(lock));
					throw ex;
				}
				onAcquired.accept(lock);
			}
			return lock;
		};
	}

}

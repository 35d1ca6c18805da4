package dev.kvserver.client.internal.lease;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;

/**
 * The locks that each thread has acquired, so that its transactions can find out that one
 * of them is lost. All methods apply to the calling thread, and do not block.
 * <p>
 * A lock that belongs to its thread is reported until the thread leaves it. An ownership
 * can be passed on, or be replaced without being closed, and would then fail every later
 * transaction of that thread. Its loss is therefore only reported once.
 */
public final class AcquiredLocks {

	/** Any thread can close an ownership, which removes it from its map. */
	@SuppressWarnings("ThreadLocalUsage") // there is one for each KvLocks, which is
											// long-lived
	private final ThreadLocal<@Nullable Map<OwnedKey, Kind>> locks = new ThreadLocal<>();

	/** Adds a lock that belongs to the thread, until it is {@link #left}. */
	public void entered(OwnedKey lock) {
		ofThread().put(lock, Kind.THREAD_BOUND);
	}

	/** Removes a lock that was {@link #entered}. */
	public void left(OwnedKey lock) {
		remove(lock, Kind.THREAD_BOUND);
	}

	/** Adds an ownership, until it is closed or its loss was {@link #reported}. */
	public void handedOut(OwnedKey ownership) {
		Map<OwnedKey, Kind> all = ofThread();
		all.put(ownership, Kind.OWNERSHIP);
		ownership.onClose(() -> all.remove(ownership));
	}

	/** Takes note that a transaction fails because a lock is lost. */
	public void reported(OwnedKey lock) {
		remove(lock, Kind.OWNERSHIP);
	}

	/** Whether the thread still holds one of its locks. */
	public boolean holdsAny() {
		Map<OwnedKey, Kind> all = this.locks.get();
		return all != null && all.keySet().stream().anyMatch(OwnedKey::isHeld);
	}

	/** Returns the name of a lock that is lost, if any. All losses count as reported. */
	public @Nullable String reportLoss() {
		Map<OwnedKey, Kind> all = this.locks.get();
		if (all == null) {
			return null;
		}
		String lost = null;
		for (OwnedKey lock : all.keySet()) {
			// Another thread may have closed an ownership since the iteration has seen
			// it.
			if (!lock.isHeld() && all.containsKey(lock)) {
				lost = lock.name();
				reported(lock);
			}
		}
		return lost;
	}

	/** Forgets all locks of the thread. */
	public void clear() {
		this.locks.remove();
	}

	private Map<OwnedKey, Kind> ofThread() {
		Map<OwnedKey, Kind> all = this.locks.get();
		if (all == null) {
			all = new ConcurrentHashMap<>();
			this.locks.set(all);
		}
		return all;
	}

	private void remove(OwnedKey lock, Kind kind) {
		Map<OwnedKey, Kind> all = this.locks.get();
		if (all != null) {
			all.remove(lock, kind);
		}
	}

	private enum Kind {

		THREAD_BOUND, OWNERSHIP

	}

}

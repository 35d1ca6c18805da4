package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.client.concurrency.LockOwners.ReentrantOwnership;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.OwnedKey;
import org.jspecify.annotations.Nullable;

/**
 * A thread's entries in one or more locks.
 * <p>
 * Each request waits for one lock, and also takes a batch of the following ones if all of
 * them are vacant. Otherwise it only takes the first, and the next batch is half as
 * large. So a lock that is held costs a few more requests, and so does a server that
 * accepts fewer operations than the default.
 */
final class ThreadEntries implements LockEntries {

	/** The default of {@code max-txn-ops}. */
	private static final int MAX_BATCH_LOCKS = 128;

	private final KvLocks locks;

	private final LockOwners owners;

	/** By the name under which the thread has entered the lock. */
	private final Map<String, Hold> holds = new LinkedHashMap<>();

	ThreadEntries(KvLocks locks, LockOwners owners) {
		this.locks = locks;
		this.owners = owners;
	}

	/** Takes over an entry that the thread has made. */
	ThreadEntries add(String name) {
		this.holds.put(name, this.owners.require(name).ownership());
		return this;
	}

	@Override
	public boolean reenter(String name) {
		boolean held = this.owners.reenter(name);
		if (held) {
			add(name);
		}
		return held;
	}

	@Override
	public @Nullable String acquire(List<String> names, Duration maxWait) throws InterruptedException {
		long begin = System.nanoTime();
		List<LockSpec> missing = names.stream().map(this.locks::lockOf).toList();
		int limit = MAX_BATCH_LOCKS;
		while (!missing.isEmpty()) {
			List<LockSpec> batch = missing.subList(0, Math.min(limit, missing.size()));
			// A time above 0 gives the server a moment to grant a lock that is free.
			Duration left = maxWait.minusNanos(System.nanoTime() - begin);
			List<OwnedKey> acquired = this.locks.acquireInTime(batch,
					maxWait.isZero() ? maxWait : left.isPositive() ? left : Duration.ofNanos(1));
			if (acquired.isEmpty()) {
				return batch.getFirst().name();
			}
			for (OwnedKey lock : acquired) {
				this.owners.enter(lock.name(), lock);
				this.owners.acquired().entered(lock);
				add(lock.name());
			}
			missing = missing.subList(acquired.size(), missing.size());
			limit = Math.clamp((acquired.size() == batch.size()) ? limit * 2 : limit / 2, 1, MAX_BATCH_LOCKS);
		}
		return null;
	}

	@Override
	public List<OwnedKey> ownerships() {
		return this.holds.values().stream().map(Hold::key).toList();
	}

	@Override
	public LockEntries enterAgain() {
		ThreadEntries again = new ThreadEntries(this.locks, this.owners);
		for (String name : current()) {
			this.owners.count(name, 1);
			again.add(name);
		}
		return again;
	}

	@Override
	public @Nullable String lost() {
		for (String name : current()) {
			Hold hold = this.owners.require(name).ownership();
			if (!hold.isHeld()) {
				this.owners.acquired().reported(hold.key());
				return hold.name();
			}
		}
		return null;
	}

	@Override
	public @Nullable String leave() {
		String lost = null;
		List<OwnedKey> unused = new ArrayList<>();
		for (String name : current()) {
			ReentrantOwnership held = this.owners.require(name);
			if (held.times() > 1) {
				this.owners.count(name, -1);
				continue;
			}
			this.owners.remove(name);
			lost = held.keep() ? lost : held.ownership().name();
			if (held.ownership().closeLast()) {
				unused.add(held.ownership().key());
			}
		}
		this.holds.clear();
		String gone = OwnedKey.releaseAndWait(unused);
		return (lost != null) ? lost : gone;
	}

	/** A read lock that has made way for a write lock has no entries left. */
	private List<String> current() {
		return this.holds.keySet().stream().filter((name) -> {
			ReentrantOwnership held = this.owners.get(name);
			return held != null && held.ownership().equals(this.holds.get(name));
		}).toList();
	}

}

package dev.kvserver.conformance.kill;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The writes of a round and their outcomes. Any thread may use it. */
final class Writes {

	private final Map<Long, Write> unanswered = new ConcurrentHashMap<>();

	private final Map<Long, Write> acknowledged = new ConcurrentHashMap<>();

	private final Set<Long> leases = ConcurrentHashMap.newKeySet();

	private final AtomicLong greatestRevision = new AtomicLong();

	void sent(Write write) {
		this.unanswered.put(write.number(), write);
	}

	/** Records an acknowledged write, which must have a revision of its own. */
	void acknowledged(Write write, long revision) {
		this.unanswered.remove(write.number());
		Write other = this.acknowledged.put(revision, write);
		if (other != null) {
			throw new AssertionError(other + " and " + write + " were both acknowledged at " + revision);
		}
		this.greatestRevision.accumulateAndGet(revision, Math::max);
	}

	/** Records an acknowledged request without any changes. */
	void changedNothing(Write write, long revision) {
		this.unanswered.remove(write.number());
		this.greatestRevision.accumulateAndGet(revision, Math::max);
	}

	void granted(long lease) {
		this.leases.add(lease);
	}

	/** Returns the acknowledged writes by revision. */
	Map<Long, Write> acknowledged() {
		return this.acknowledged;
	}

	/** Returns the writes without a response by number. */
	Map<Long, Write> unanswered() {
		return this.unanswered;
	}

	Collection<Long> leases() {
		return this.leases;
	}

	/** Returns the highest revision of all responses. */
	long greatestRevision() {
		return this.greatestRevision.get();
	}

}

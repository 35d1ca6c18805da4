package dev.kvserver.comparison;

/** The rows that have a rate, in the order in which they run. */
enum Row {

	/** Sessions. */
	CHANGE, CLICK, VISITOR,

	/**
	 * Operations whose sum can be read afterwards. The fast ones come first, since they
	 * need less time to get the common code compiled.
	 */
	COUNT, LIMITS, LIMIT, COMBINED, UPDATE,

	/** Cache hits. */
	NEAR,

	/** Locks. The first row warms up the others, which mostly wait. */
	OWN_LOCKS, IDLE_LOCK, SHARED_LOCK,

	/** An empty method under a lock of its own for each thread. */
	LOCKED;

	/** Whether its sum is checked. */
	boolean hasTotal() {
		return switch (this) {
			case COUNT, LIMITS, LIMIT, COMBINED, UPDATE, SHARED_LOCK -> true;
			default -> false;
		};
	}

}

package dev.kvserver.comparison;

/** The rows that have a rate, in the order in which they run. */
enum Row {

	/** Sessions. */
	CHANGE, CLICK, VISITOR,

	/** The three requests of a form, a login and a logout. */
	LOGIN,

	/** The same through the servlet filter, with a listener for sessions. */
	LISTENED_LOGIN,

	/** Typed values, of which callers rarely choose the same one. */
	PUT, SPREAD_UPDATE,

	/**
	 * Operations whose sum can be read afterwards. The fast ones come first, since they
	 * need less time to get the common code compiled.
	 */
	COUNT, LIMITS, LIMIT, COMBINED, UPDATE,

	/** Locks. The first row warms up the others, which mostly wait. */
	OWN_LOCKS, IDLE_LOCK, SHARED_LOCK,

	/**
	 * An empty method under a lock of its own for each thread. It precedes all rows that
	 * use a cache, since a lock then also waits for evictions.
	 */
	LOCKED,

	/** The same for a web request. */
	REQUEST_LOCK,

	/** The same after a cache hit, with one lock and with 200. */
	LOCKED_BESIDE_CACHE, MANY_LOCKS,

	/** Hits in a local cache, and misses in a shared one. */
	HIT, HIT_IN_TRANSACTION, MISS,

	/** A transaction that puts a value into a shared cache. */
	CACHE_PUT,

	/** A turn of an empty job that only one instance may run. */
	JOB_TURN;

	/** The threads in each instance, unless a cell names a number. */
	int defaultCallers() {
		return switch (this) {
			case VISITOR, IDLE_LOCK, HIT, HIT_IN_TRANSACTION, JOB_TURN -> 1;
			case SHARED_LOCK -> 4;
			case OWN_LOCKS, LOCKED, REQUEST_LOCK, LOCKED_BESIDE_CACHE, MANY_LOCKS -> 8;
			default -> Workloads.THREADS;
		};
	}

	/** Whether its sum is checked. */
	boolean hasTotal() {
		return switch (this) {
			case COUNT, LIMITS, LIMIT, COMBINED, UPDATE, SHARED_LOCK -> true;
			default -> false;
		};
	}

}

package com.example.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What a request does before, in and after its locks. A request only does what would be
 * right if it were alone. For example, it does not change one row in two transactions at
 * once. It may well ask for a lock too late.
 *
 * @param lockedFirst whether it takes all locks at its start, so that its calls only
 * enter them again
 * @param view whether {@code open-in-view} applies
 * @param jdbc whether it writes with JDBC instead of JPA
 * @param rollback whether it ends by throwing an exception within its last transaction
 */
record Request(boolean lockedFirst, boolean view, Caller caller, boolean jdbc, List<Call> calls, Read after,
		boolean rollback) {

	static Request random(SplittableRandom random, int items) {
		boolean view = random.nextInt(4) > 0;
		Caller caller = pick(random, List.of(Caller.NONE, Caller.NONE, Caller.NONE, Caller.SUPPORTS, Caller.TRANSACTION,
				Caller.TRANSACTION, Caller.READ_COMMITTED));
		boolean jdbc = random.nextInt(3) == 0;
		boolean managed = !jdbc && (caller.hasTransaction() || (view && caller == Caller.NONE));
		boolean lockedFirst = random.nextInt(8) < (caller.hasTransaction() ? 7 : 3);
		boolean suspending = random.nextInt(4) == 0;
		List<Way> ways = Stream.of(Way.values())
			.filter((way) -> way.suits(caller) && (managed || way != Way.ENTITY))
			.filter((way) -> caller.hasTransaction() ? way.suspends() == suspending
					: !(lockedFirst && way.needsTransactionToReenter()))
			.toList();
		List<Call> calls = new ArrayList<>();
		do {
			Way way = pick(random, ways);
			boolean unsaved = managed && !way.suspends() && random.nextInt(8) == 0;
			calls.add(new Call(pick(random, List.of(Read.values())), unsaved, way, random.nextInt(items),
					random.nextBoolean()));
		}
		while (calls.size() < 3 && random.nextInt(3) == 0);
		return new Request(lockedFirst, view, caller, jdbc, calls, pick(random, List.of(Read.values())),
				random.nextInt(8) == 0);
	}

	/** Whether it may be in a transaction or have entities when it needs a new lock. */
	boolean mayLockLate() {
		return !this.lockedFirst && (this.view || this.caller != Caller.NONE
				|| this.calls.stream().anyMatch((call) -> call.way() == Way.ACQUIRE_INSIDE));
	}

	private static <T> T pick(SplittableRandom random, List<T> values) {
		return values.get(random.nextInt(values.size()));
	}

	/** What the caller of the locked methods has begun. */
	enum Caller {

		NONE, SUPPORTS, TRANSACTION, READ_COMMITTED;

		boolean hasTransaction() {
			return this == TRANSACTION || this == READ_COMMITTED;
		}

	}

	enum Read {

		NOTHING, FIND_BY_ID, EXISTS, FINDER, PROXY, ASSOCIATION, LAZY_COLLECTION, JDBC, LOCAL_CACHE, SHARED_CACHE

	}

	/** How a call takes its lock. */
	enum Way {

		PLAIN, REQUIRED, REQUIRES_NEW, SUPPORTS, NOT_SUPPORTED, MANDATORY, NEVER, NESTED, COLLECTION, ENTITY, ACQUIRE,
		ACQUIRE_INSIDE, JAVA_LOCK, WRITE_LOCK;

		/** JPA has no savepoints. */
		boolean suits(Caller caller) {
			return caller.hasTransaction() ? (this != NEVER && this != NESTED) : this != MANDATORY;
		}

		boolean needsTransactionToReenter() {
			return this == ACQUIRE || this == WRITE_LOCK;
		}

		boolean suspends() {
			return this == REQUIRES_NEW || this == NOT_SUPPORTED;
		}

	}

	/**
	 * A locked call that reserves an item, or all items from that one on.
	 *
	 * @param unsaved whether the caller changes the entity just before the call
	 * @param put whether the call puts the new count into the caches, or evicts the old
	 */
	record Call(Read before, boolean unsaved, Way way, int item, boolean put) {
	}

}

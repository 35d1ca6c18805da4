package com.example.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What a request does before, in and after its locks. A request only does what would be
 * right if it were alone. For example, it does not change one row in two transactions at
 * once, and it takes the locks that a transaction keeps in ascending order.
 *
 * @param view whether {@code open-in-view} applies
 * @param jdbc whether it writes with JDBC instead of JPA
 * @param rollback whether it ends by throwing an exception within its last transaction
 */
record Request(boolean view, Caller caller, boolean jdbc, List<Call> calls, Read after, boolean rollback) {

	static Request random(SplittableRandom random, int items) {
		boolean view = random.nextInt(4) > 0;
		Caller caller = pick(random, List.of(Caller.NONE, Caller.NONE, Caller.NONE, Caller.SUPPORTS, Caller.TRANSACTION,
				Caller.TRANSACTION, Caller.READ_COMMITTED));
		boolean jdbc = random.nextInt(3) == 0;
		boolean managed = !jdbc && (caller.hasTransaction() || (view && caller == Caller.NONE));
		List<Call> calls = new ArrayList<>();
		int item = random.nextInt(items);
		boolean kept = false;
		do {
			boolean again = kept;
			Way way = pick(random,
					Stream.of(Way.values())
						.filter((each) -> each.suits(caller) && (managed || !each.passesEntity())
								&& !(again && each.suspends()))
						.toList());
			boolean unsaved = managed && !way.suspends() && random.nextInt(8) == 0;
			calls.add(new Call(pick(random, List.of(Read.values())), unsaved, way, item, random.nextBoolean()));
			int last = (way == Way.COLLECTION) ? items - 1 : item;
			item = caller.hasTransaction() ? last + random.nextInt(items - last) : random.nextInt(items);
			kept = caller.hasTransaction() && item == last && (kept || !way.suspends() || way.passesEntity());
		}
		while (calls.size() < 3 && random.nextInt(3) == 0);
		return new Request(view, caller, jdbc, calls, pick(random, List.of(Read.values())), random.nextInt(8) == 0);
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

		PLAIN, REQUIRED, REQUIRES_NEW, SUPPORTS, NOT_SUPPORTED, MANDATORY, NEVER, NESTED, COLLECTION, ENTITY,
		ENTITY_IN_NEW, ACQUIRE, ACQUIRE_INSIDE, JAVA_LOCK, WRITE_LOCK;

		/** JPA has no savepoints. */
		boolean suits(Caller caller) {
			return caller.hasTransaction() ? (this != NEVER && this != NESTED) : this != MANDATORY;
		}

		boolean passesEntity() {
			return this == ENTITY || this == ENTITY_IN_NEW;
		}

		boolean suspends() {
			return this == REQUIRES_NEW || this == NOT_SUPPORTED || this == ENTITY_IN_NEW;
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

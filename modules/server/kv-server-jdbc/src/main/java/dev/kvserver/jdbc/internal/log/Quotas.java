package dev.kvserver.jdbc.internal.log;

import java.util.Collection;
import java.util.function.ToLongFunction;

import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.Quota;

/**
 * The rule for the quota of a store: the lowest setting of the listed instances applies,
 * but the quota only rises if all of them can hold it. If no instance has a setting, the
 * quota does not change.
 * <p>
 * If the most recently started instance decided, an old instance that restarts late in a
 * rollout would undo the change. And if a rejected increase failed the startup, a dead
 * instance would block that startup as long as no leader is running to remove the dead
 * instance. So settings are part of the list of instances, and the rule is applied at
 * each row of an instance whose setting differs from the quota. A dead instance writes no
 * rows, so it never raises the quota. The rule ignores the size of the data: an instance
 * checks for itself, before it joins, that the data fits the quota that would follow.
 */
final class Quotas {

	/** An application with a heap of 256 MB holds this with any garbage collector. */
	static final Quota DEFAULT = of(44 << 20, Long.MAX_VALUE);

	private Quotas() {
	}

	static Quota of(long bytes, long keyBytes) {
		return Quota.newBuilder().setBytes(bytes).setKeyBytes(keyBytes).build();
	}

	/** Returns the quota, overridden by the fields that are set in {@code setting}. */
	static Quota with(Quota quota, Quota setting) {
		return quota.toBuilder().mergeFrom(setting).build();
	}

	/** Returns the quota that results from the current quota and the given instances. */
	static Quota next(Quota current, Collection<Instance> listed) {
		Quota wanted = with(current, of(lowest(listed, Quota::getBytes), lowest(listed, Quota::getKeyBytes)));
		return listed.stream().allMatch((instance) -> holds(instance, wanted)) ? wanted : lower(current, wanted);
	}

	private static long lowest(Collection<Instance> listed, ToLongFunction<Quota> number) {
		return listed.stream().map(Instance::getSetting).mapToLong(number).filter((set) -> set != 0).min().orElse(0);
	}

	/** Returns a quota with the minimum of each of the two limits. */
	static Quota lower(Quota one, Quota other) {
		return of(Math.min(one.getBytes(), other.getBytes()), Math.min(one.getKeyBytes(), other.getKeyBytes()));
	}

	/**
	 * Returns the effective quota. The key quota only applies if a listed instance keeps
	 * its copy in a directory.
	 */
	static Quota inForce(Quota stored, Collection<Instance> listed) {
		return listed.stream().anyMatch(Instance::getHasCopy) ? stored : of(stored.getBytes(), Long.MAX_VALUE);
	}

	/** Whether an instance may join. If so, it can also hold the {@link #next} quota. */
	static boolean admits(Quota current, Instance joining) {
		return holds(joining, with(current, joining.getSetting()));
	}

	static boolean holds(Instance instance, Quota quota) {
		return heapBytes(quota, instance.getHasCopy()) <= instance.getCapacityBytes();
	}

	/** Returns the heap that a full store takes on an instance. */
	static long heapBytes(Quota quota, boolean hasCopy) {
		return hasCopy ? Math.min(quota.getBytes(), quota.getKeyBytes()) : quota.getBytes();
	}

	/**
	 * Whether the data is larger than it could have grown under the given limit. There is
	 * a margin, since a full store still accepts locks, deletions, and the writes that
	 * were in flight.
	 */
	static boolean isFarAbove(long usedBytes, long limitBytes) {
		return usedBytes - limitBytes > limitBytes / 3 + (8 << 20);
	}

	static boolean isFarAbove(long heapBytes, long indexBytes, Quota quota) {
		return isFarAbove(heapBytes, quota.getBytes()) || isFarAbove(indexBytes, quota.getKeyBytes());
	}

	static String describe(Quota quota) {
		return (quota.getBytes() >> 20) + " MB" + ((quota.getKeyBytes() < quota.getBytes())
				? " (" + (quota.getKeyBytes() >> 20) + " MB for the keys)" : "");
	}

}

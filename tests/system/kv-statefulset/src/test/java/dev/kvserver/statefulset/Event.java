package dev.kvserver.statefulset;

/** What happens in a round. {@link Events} has the steps. */
enum Event {

	/** The pods start with OrderedReady, until the warning is followed. */
	ORDERED_READY(1, 3, 5),

	/** A voter returns with an empty volume. */
	LOST_VOLUME(16, 3, 5),

	/** A voter returns with a part of its files overwritten. */
	DAMAGED_DATA(10, 3, 5),

	/** A pod is deleted, in an orderly way or not. */
	DELETED_POD(10, 1, 5),

	/** Any number of containers is killed. */
	KILLED_CONTAINERS(6, 1, 5),

	/** A replica beyond the size is added, or these are removed. */
	CLIENTS(6, 1, 5),

	/** The pod of a Deployment is added or removed. */
	DEPLOYMENT(4, 1, 5),

	/** The size and the replicas are raised together. */
	GROW(4, 1, 3),

	/** The size is lowered, and then the replicas. */
	SHRINK(3, 3, 5),

	/** The replicas are lowered first, and restored after the warning. */
	WRONG_ORDER(3, 5, 5),

	/** The replicas are lowered first, and the size after the warning. */
	LATE_SIZE(6, 5, 5),

	/** A majority returns with empty volumes. The operator first names one of these. */
	LOST_MAJORITY(2, 3, 5),

	/** The machines of a majority fail, and return with their data after the force. */
	RETURNING_MAJORITY(2, 3, 5),

	/** All volumes are lost, and a snapshot is restored with a required import. */
	RESTORE(2, 1, 5),

	/** All pods start with a required import, and the one for a majority is late. */
	LATE_POD(2, 3, 5);

	private final int weight;

	private final int minSize;

	private final int maxSize;

	Event(int weight, int minSize, int maxSize) {
		this.weight = weight;
		this.minSize = minSize;
		this.maxSize = maxSize;
	}

	/**
	 * Returns how often it is chosen in a cluster of a size, 0 if it cannot happen there.
	 * Events that start few pods are chosen more often.
	 */
	int weight(int size) {
		return (size >= this.minSize && size <= this.maxSize) ? this.weight : 0;
	}

}

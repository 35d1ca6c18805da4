package dev.kvserver.comparison;

/** The rows that have a rate, in the order in which they run. */
enum Row {

	/** Sessions. */
	CREATE(8), READ(3), CHANGE(2), VISITOR(1),

	/** ShedLock. */
	LOCK(2),

	/** Operations whose sum can be read afterwards. */
	UPDATE(2), COUNT(1), ADD(1), LIMITS(2), LIMIT(1),

	/** Cache hits. */
	PLAIN(1), NEAR(1), CAFFEINE(1);

	private final int weight;

	Row(int weight) {
		this.weight = weight;
	}

	/** Its part of the time for warm-ups. The first row compiles most of the code. */
	int weight(boolean first) {
		return first ? CREATE.weight : this.weight;
	}

	/** Whether its sum is checked. */
	boolean hasTotal() {
		return switch (this) {
			case UPDATE, COUNT, ADD, LIMITS, LIMIT -> true;
			default -> false;
		};
	}

}

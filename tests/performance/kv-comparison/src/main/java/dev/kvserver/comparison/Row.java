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
	NEAR;

	/** Whether its sum is checked. */
	boolean hasTotal() {
		return switch (this) {
			case COUNT, LIMITS, LIMIT, COMBINED, UPDATE -> true;
			default -> false;
		};
	}

}

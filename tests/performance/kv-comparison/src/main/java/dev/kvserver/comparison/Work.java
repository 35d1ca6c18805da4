package dev.kvserver.comparison;

import java.util.Comparator;

/**
 * A row with a number of callers.
 *
 * @param name the row, and optionally the callers, as in {@code PUT} or {@code PUT/8}
 * @param row the operation
 * @param callers the threads in each instance
 */
record Work(String name, Row row, int callers) {

	/** Many callers come first, since they get the code compiled sooner. */
	static final Comparator<Work> ORDER = Comparator.comparing(Work::row)
		.thenComparing(Work::callers, Comparator.reverseOrder());

	static Work parse(String name) {
		String[] parts = name.split("/", 2);
		Row row = Row.valueOf(parts[0]);
		return new Work(name, row, (parts.length > 1) ? Integer.parseInt(parts[1]) : row.defaultCallers());
	}

}

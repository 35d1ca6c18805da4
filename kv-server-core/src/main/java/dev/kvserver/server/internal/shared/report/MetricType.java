package dev.kvserver.server.internal.shared.report;

import java.util.Locale;

/** The type of a metric. */
public enum MetricType {

	/** A value that only increases. */
	COUNTER,
	/** A value that can increase and decrease. */
	GAUGE,
	/** Cumulative counts of observations by upper bound. */
	HISTOGRAM,
	/** The count and the sum of observations. */
	SUMMARY;

	/**
	 * Returns the name in the exposition formats.
	 * @return the name in lower case
	 */
	public String text() {
		return name().toLowerCase(Locale.ROOT);
	}

}

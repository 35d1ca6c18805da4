package dev.kvserver.server.report;

import java.util.Locale;

import dev.kvserver.api.KvSpi;

/** The type of a metric. */
@KvSpi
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

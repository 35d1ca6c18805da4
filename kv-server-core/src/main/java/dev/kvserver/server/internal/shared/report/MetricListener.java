package dev.kvserver.server.internal.shared.report;

import java.util.List;
import java.util.function.LongConsumer;

import org.jspecify.annotations.Nullable;

/**
 * Receives individual durations and sizes, whereas a {@link MetricFamily} only has their
 * totals. The listener and its recorders are called on the server's threads, possibly
 * concurrently, and must neither block nor throw.
 */
@FunctionalInterface
public interface MetricListener {

	/**
	 * Returns the recorder of a series, which may never get a value. The same series can
	 * be requested again, for example after the server was reopened.
	 * @param family the name of the metric
	 * @param labels alternating names and values, sorted by name
	 * @return receives durations in nanoseconds, sizes in bytes, and times to live in
	 * seconds; {@code null} if the values are not needed
	 */
	@Nullable LongConsumer recorder(String family, List<String> labels);

}

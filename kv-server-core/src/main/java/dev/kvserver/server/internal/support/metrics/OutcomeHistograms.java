package dev.kvserver.server.internal.support.metrics;

import java.util.List;
import java.util.function.Supplier;

/**
 * Histograms by name and outcome. They are created in advance, so that a lookup only
 * reads an array. Histograms without values are not reported.
 */
public final class OutcomeHistograms {

	private final List<String> names;

	private final Histogram[] succeeded;

	private final Histogram[] failed;

	OutcomeHistograms(List<String> names, Supplier<Histogram> factory) {
		this.names = List.copyOf(names);
		this.succeeded = new Histogram[names.size()];
		this.failed = new Histogram[names.size()];
		for (int i = 0; i < this.succeeded.length; i++) {
			this.succeeded[i] = factory.get();
			this.failed[i] = factory.get();
		}
	}

	/**
	 * The histogram of a name and an outcome.
	 * @param name the position of the name
	 * @param success the outcome
	 * @return the histogram
	 */
	public Histogram of(int name, boolean success) {
		return success ? this.succeeded[name] : this.failed[name];
	}

	/** Passes each histogram to a consumer, with its name and outcome. */
	void forEach(HistogramConsumer each) {
		for (int i = 0; i < this.succeeded.length; i++) {
			each.take(this.names.get(i), "false", this.failed[i]);
			each.take(this.names.get(i), "true", this.succeeded[i]);
		}
	}

	/** Consumes one histogram. */
	@FunctionalInterface
	interface HistogramConsumer {

		void take(String name, String success, Histogram histogram);

	}

}

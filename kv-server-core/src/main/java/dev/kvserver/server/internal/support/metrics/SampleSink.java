package dev.kvserver.server.internal.support.metrics;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.report.MetricSample;

/** Collects the samples of one family. Used by one thread. */
public final class SampleSink {

	private final List<MetricSample> samples = new ArrayList<>();

	SampleSink() {
	}

	/**
	 * Adds an integer.
	 * @param value the number
	 * @param labels names and values alternately, ordered by name
	 */
	public void add(long value, String... labels) {
		add((double) value, labels);
	}

	/**
	 * Adds a number.
	 * @param value the number
	 * @param labels names and values alternately, ordered by name
	 */
	public void add(double value, String... labels) {
		this.samples.add(new MetricSample("", List.of(labels), value));
	}

	/** Adds a count that has no sample before its first event, as in etcd. */
	void addIfCounted(long count, String... labels) {
		if (count > 0) {
			add(count, labels);
		}
	}

	/** Adds a histogram that has no samples before its first value, as in etcd. */
	void addIfObserved(Histogram histogram, String... labels) {
		if (histogram.count() > 0) {
			add(histogram, labels);
		}
	}

	/**
	 * Adds a histogram.
	 * @param histogram the histogram
	 * @param labels names and values alternately, ordered by name
	 */
	public void add(Histogram histogram, String... labels) {
		long count = 0;
		for (int i = 0; i < histogram.buckets(); i++) {
			count += histogram.countIn(i);
			this.samples
				.add(new MetricSample("_bucket", with(labels, GoNumbers.format(histogram.bound(i))), (double) count));
		}
		count += histogram.countIn(histogram.buckets());
		this.samples.add(new MetricSample("_bucket", with(labels, "+Inf"), (double) count));
		addSum(histogram.sum(), count, labels);
	}

	/**
	 * Adds a sum with its count.
	 * @param sum the sum
	 * @param count the number of values
	 * @param labels names and values alternately, ordered by name
	 */
	public void addSum(double sum, long count, String... labels) {
		this.samples.add(new MetricSample("_sum", List.of(labels), sum));
		this.samples.add(new MetricSample("_count", List.of(labels), (double) count));
	}

	private static List<String> with(String[] labels, String bound) {
		List<String> all = new ArrayList<>(List.of(labels));
		all.add("le");
		all.add(bound);
		return List.copyOf(all);
	}

	List<MetricSample> samples() {
		return List.copyOf(this.samples);
	}

}

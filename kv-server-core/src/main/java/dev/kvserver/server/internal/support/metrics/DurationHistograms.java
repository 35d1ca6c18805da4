package dev.kvserver.server.internal.support.metrics;

import java.util.List;

/** Histograms with bounds that several metrics of etcd have. */
final class DurationHistograms {

	private DurationHistograms() {
	}

	/** From 1 ms to 8 s, for operations on the disk. */
	static Histogram ofDisk() {
		return Histogram.ofSeconds(.001, 14);
	}

	/** From 1 ms to 8 s, for requests by name and outcome. */
	static OutcomeHistograms ofRequests(List<String> names) {
		return new OutcomeHistograms(names, DurationHistograms::ofDisk);
	}

	/** From 0.1 ms to 52 s: steps of requests, by name and outcome. */
	static OutcomeHistograms ofSteps(List<String> names) {
		return new OutcomeHistograms(names, () -> Histogram.ofSeconds(.0001, 20));
	}

}

package dev.kvserver.server.internal.support.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Metrics of membership changes. Thread-safe.
 */
public final class MemberMetrics {

	/**
	 * Keyed by etcd's internal error message, which may differ from the message that the
	 * client receives.
	 */
	private final Map<String, Counter> promotionsRefused = new ConcurrentSkipListMap<>();

	private final Counter promoted = new Counter();

	/** The number of promoted learners. */
	public Counter promoted() {
		return this.promoted;
	}

	/**
	 * Counts a learner that was not promoted.
	 * @param reason the reason, one of a few texts
	 */
	public void promotionRefused(String reason) {
		this.promotionsRefused.computeIfAbsent(reason, (text) -> new Counter()).increment();
	}

	public void register(MetricRegistry registry) {
		registry.counter("etcd_server_learner_promote_successes",
				"The total number of successful learner promotions while this member is leader.", this.promoted);
		registry.add("etcd_server_learner_promote_failures", MetricType.COUNTER,
				"The total number of failed learner promotions (likely learner not ready) while this member "
						+ "is leader.",
				(sink) -> this.promotionsRefused.forEach((reason, count) -> sink.add(count.value(), "Reason", reason)));
	}

}

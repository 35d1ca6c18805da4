package dev.kvserver.server.internal.support.metrics;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class ValueFeedTests {

	private final MetricRegistry registry = new MetricRegistry();

	@Test
	void valuesOfEarlierAndLaterPeersHaveTheNamesAndLabelsOfTheirMetrics() {
		ClusterMetrics cluster = new ClusterMetrics(1);
		ClusterMetrics.Peer early = cluster.peer(10);
		cluster.register(this.registry);
		List<String> recorded = new ArrayList<>();
		this.registry.setListeners(List.of((name, labels) -> (value) -> {
			MetricFamily family = requireNonNull(this.registry.gather(name), name);
			assertThat(family.samples()).anyMatch((sample) -> sample.labels().equals(labels));
			recorded.add(name + labels);
		}));
		for (ClusterMetrics.Peer peer : List.of(early, cluster.peer(11))) {
			peer.sentBytes().add(1);
			peer.receivedBytes().add(1);
			peer.roundTrips().observe(1);
			peer.sent().end(peer.sent().begin(), true);
			peer.received().end(peer.received().begin(), true);
		}
		cluster.marks().observe(1);
		assertThat(recorded).hasSize(11).doesNotHaveDuplicates().endsWith("etcd_snap_fsync_duration_seconds[]");
	}

	@Test
	void valuesThatAreObservedTogetherArriveOneByOne() {
		Histogram histogram = DurationHistograms.ofDisk();
		this.registry.histogram("name", "", histogram);
		List<Long> recorded = new ArrayList<>();
		this.registry.setListeners(List.of((name, labels) -> null, (name, labels) -> recorded::add));
		histogram.observe(7, 2);
		histogram.observe(-1);
		assertThat(recorded).containsExactly(7L, 7L, 0L);
	}

}

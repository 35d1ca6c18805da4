package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.LogMessages;
import dev.kvserver.raft.internal.autopilot.ClusterView.PollFailure;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The log of a voter whose peer does not respond. */
class ClusterWarningLogTests {

	@AutoClose
	private final LogMessages messages = new LogMessages(ClusterWarningLog.class.getName());

	private final ClusterWarningLog log = new ClusterWarningLog(0);

	private final ReplicaState.Builder self = ReplicaState.newBuilder()
		.setPlace(place("a"))
		.addVoters(place("a"))
		.addVoters(place("b"));

	@Test
	void newClusterOnlyWarnsAfterAMinute() {
		poll(0, 59);
		assertThat(this.messages.contain("INFO The cluster has no majority. Waiting for b")).isTrue();
		assertThat(this.messages.contain("WARN")).isFalse();
		poll(60, 65);
		assertThat(this.messages.contain("WARN The cluster has no majority. Waiting for b")).isTrue();
	}

	@Test
	void clusterWithDataWarnsAfterFiveSeconds() {
		this.self.setHasData(true);
		poll(0, 5);
		assertThat(this.messages.contain("WARN The cluster has no majority. Waiting for b")).isTrue();
	}

	@Test
	void failureInANewClusterIsAWarning() {
		poll(0, 5, ClusterWarning.warning("The disk is full"));
		assertThat(this.messages.contain("WARN The disk is full")).isTrue();
	}

	private void poll(int firstSecond, int lastSecond, ClusterWarning... own) {
		PollFailure failure = new PollFailure("refused", ClusterView.Cause.UNREACHABLE, Duration.ZERO);
		ClusterView view = new ClusterView(List.of(this.self.build()), Map.of(place("b").getPeerUrls(0), failure),
				true);
		ClusterReport report = new ClusterReport(view);
		List<ClusterWarning> warnings = report.clusterWarnings(List.of(own));
		for (int second = firstSecond; second <= lastSecond; second++) {
			this.log.update(view, report.status(warnings), warnings, TimeUnit.SECONDS.toNanos(second));
		}
	}

	private static Place place(String name) {
		return Place.newBuilder().setName(name).addPeerUrls("http://" + name + ":2380").build();
	}

}

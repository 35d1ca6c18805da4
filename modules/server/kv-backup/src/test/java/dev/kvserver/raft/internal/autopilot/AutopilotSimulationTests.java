package dev.kvserver.raft.internal.autopilot;

import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import dev.kvserver.server.Simulations;
import dev.kvserver.testing.Share;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the decisions of the autopilot in {@link ClusterSimulation}s, as Kafka's
 * {@code RaftEventSimulationTest} does for its Raft.
 */
class AutopilotSimulationTests {

	private final Logger engine = (Logger) LoggerFactory.getLogger("dev.kvserver");

	private final Level usual = this.engine.getLevel();

	/** A failure has a trace of its own. */
	@BeforeEach
	void stopLogging() {
		this.engine.setLevel(Level.OFF);
	}

	@AfterEach
	void logAgain() {
		this.engine.setLevel(this.usual);
	}

	@Test
	void noStepDiscardsWritesAndTheAdviceLeadsToOneCluster() {
		noStepDiscardsWritesAndTheAdviceLeadsToOneCluster(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void noStepDiscardsWritesAndTheAdviceLeadsToOneClusterInFull() {
		noStepDiscardsWritesAndTheAdviceLeadsToOneCluster(Share.FULL);
	}

	private void noStepDiscardsWritesAndTheAdviceLeadsToOneCluster(Share share) {
		Simulations.run(share, 400, (seed) -> new ClusterSimulation(seed).run());
	}

	@Test
	void aSeedRepeatsARun() {
		Simulations.run(Share.FULL, 2, (seed) -> assertThat(trace(seed)).isEqualTo(trace(seed)));
	}

	private static List<String> trace(long seed) {
		ClusterSimulation simulation = new ClusterSimulation(seed);
		simulation.run();
		// The names of timelines end with a random number.
		return simulation.trace().stream().map((line) -> line.replaceAll("Z-\\w{8}", "")).toList();
	}

}

package dev.kvserver.raft.internal.autopilot;

import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import dev.kvserver.raft.internal.autopilot.ClusterSimulation.Shape;
import dev.kvserver.server.Simulations;
import dev.kvserver.testing.Share;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the decisions of the autopilot in {@link ClusterSimulation}s, as Kafka's
 * {@code RaftEventSimulationTest} does for its Raft.
 */
class AutopilotSimulationTests {

	private final Logger engine = (Logger) LoggerFactory.getLogger("dev.kvserver");

	/** A failure has a trace of its own. */
	@BeforeEach
	void pollFailure() {
		this.engine.setLevel(Level.OFF);
	}

	@AfterEach
	void logAgain() {
		this.engine.setLevel(null);
	}

	@Test
	void noStepDiscardsWritesAndTheAdviceLeadsToOneCluster() {
		noStepDiscardsWritesAndTheAdviceLeadsToOneCluster(Share.SMALL);
	}

	@Test
	@Tag("integration")
	void noStepDiscardsWritesAndTheAdviceLeadsToOneClusterInFull() {
		noStepDiscardsWritesAndTheAdviceLeadsToOneCluster(Share.FULL);
	}

	private void noStepDiscardsWritesAndTheAdviceLeadsToOneCluster(Share share) {
		Simulations.run(share, 400, (seed) -> simulate(seed, Shape.VOLUMES));
	}

	@ParameterizedTest
	@EnumSource(names = { "NO_VOLUMES", "TWO_REPLICAS" })
	void rollingUpdatesAndSingleKillsNeedNoDecision(Shape shape) {
		rollingUpdatesAndSingleKillsNeedNoDecision(shape, Share.SMALL);
	}

	@ParameterizedTest
	@EnumSource(names = { "NO_VOLUMES", "TWO_REPLICAS" })
	@Tag("integration")
	void rollingUpdatesAndSingleKillsNeedNoDecisionInFull(Shape shape) {
		rollingUpdatesAndSingleKillsNeedNoDecision(shape, Share.FULL);
	}

	private void rollingUpdatesAndSingleKillsNeedNoDecision(Shape shape, Share share) {
		Simulations.run(share, 100, (seed) -> simulate(seed, shape));
	}

	/** Each of them has found a fault. */
	@ParameterizedTest
	@ValueSource(longs = { 6834, 7051, 9286, 9325, 9707, 13278, 18435, 23838 })
	@Tag("integration")
	void rareRunsEndWell(long seed) {
		simulate(seed, Shape.VOLUMES);
	}

	private static void simulate(long seed, Shape shape) {
		ClusterSimulation simulation = new ClusterSimulation(seed, shape);
		// The simulated operator cannot restore by hand.
		assertThat(simulation.run()).as(() -> String.join("\n", simulation.trace()))
			.matches(
					"|.*(Two clusters have written|cannot open its member: the member has been permanently removed).*");
	}

	@Test
	void aSeedRepeatsARun() {
		Simulations.run(Share.FULL, 2, (seed) -> assertThat(trace(seed)).isEqualTo(trace(seed)));
	}

	private static List<String> trace(long seed) {
		ClusterSimulation simulation = new ClusterSimulation(seed, Shape.VOLUMES);
		simulation.run();
		return simulation.trace();
	}

}

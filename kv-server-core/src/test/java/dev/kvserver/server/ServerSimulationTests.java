package dev.kvserver.server;

import dev.kvserver.testing.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs all loops of a server on one thread in random order, with crashes in between.
 */
class ServerSimulationTests {

	private int crashes;

	@Test
	void allClientsReceiveTheSameHistoryDespiteCrashes() {
		allClientsReceiveTheSameHistoryDespiteCrashes(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void allClientsReceiveTheSameHistoryDespiteCrashesInFull() {
		allClientsReceiveTheSameHistoryDespiteCrashes(Share.FULL);
	}

	private void allClientsReceiveTheSameHistoryDespiteCrashes(Share share) {
		int runs = Simulations.run(share, 100, (seed) -> this.crashes += new ServerSimulation(seed).run());
		assertThat(this.crashes).isGreaterThanOrEqualTo(runs);
	}

}

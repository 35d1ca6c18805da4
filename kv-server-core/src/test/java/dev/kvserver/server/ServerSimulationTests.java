package dev.kvserver.server;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs all loops of a server on one thread in random order, with crashes in between.
 */
class ServerSimulationTests {

	private int crashes;

	@Test
	void allClientsReceiveTheSameHistoryDespiteCrashes() {
		int runs = Simulations.run(100, (seed) -> this.crashes += new ServerSimulation(seed).run());
		assertThat(this.crashes).isGreaterThanOrEqualTo(runs);
	}

}

package dev.kvserver.conformance.cluster;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.cluster.PatroniPair.Event;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.CommandProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The load and the checks of {@link ClusterFaultsTests} on a {@link PatroniPair}. */
@Tag("failovers")
class PatroniTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(PatroniTests.class);

	private static final List<Event> EVENTS = List.of(Event.SWITCHOVER, Event.FAILOVER, Event.ABSENT_STANDBY,
			Event.FAILOVER, Event.SWITCHOVER);

	@Test
	void historyIsLinearizable(@TempDir Path directory) {
		assertThat(EtcdChecker.isBuilt()).as("etcd's checker, which .ci/run builds").isTrue();
		long seed = Long.getLong("kv.seed", System.nanoTime());
		LOGGER.info("Seed {} (-Dkv.seed={})", seed, seed);
		try (PatroniPair pair = new PatroniPair();
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(3, pair::newInstance)) {
			pair.startDatabase();
			FaultRounds rounds = new FaultRounds(cluster, new Dice(seed));
			try {
				rounds.verify(EVENTS, (event) -> {
					rounds.meanwhile();
					pair.suffer(event);
					cluster.awaitService();
				}, directory);
			}
			catch (AssertionError ex) {
				throw new AssertionError(ex.getMessage() + pair.output(), ex);
			}
		}
	}

}

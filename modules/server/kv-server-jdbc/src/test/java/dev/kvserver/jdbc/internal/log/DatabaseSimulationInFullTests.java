package dev.kvserver.jdbc.internal.log;

import org.junit.jupiter.api.Tag;

import dev.kvserver.testing.Share;

/** The same simulations with all seeds. */
@Tag("more-integration")
class DatabaseSimulationInFullTests extends DatabaseSimulationTests {

	@Override
	Share share() {
		return Share.FULL;
	}

}

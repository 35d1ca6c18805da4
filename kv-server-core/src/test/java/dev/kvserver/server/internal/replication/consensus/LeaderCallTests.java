package dev.kvserver.server.internal.replication.consensus;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The names of the calls are a part of the protocol between members. */
class LeaderCallTests {

	@Test
	void theNamesStayTheSameForRollingUpgrades() {
		assertThat(LeaderCall.values()).extracting(LeaderCall::name)
			.containsExactlyInAnyOrder("RENEW", "TIME_TO_LIVE", "MAY_CHANGE_MEMBERS", "AWAIT_VOTERS", "COMPARE_HASH",
					"MAY_START", "IS_HEALTHY", "TIME");
	}

}

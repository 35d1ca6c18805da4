package dev.kvserver.console.internal;

import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SpaceRemedyTests {

	@ParameterizedTest
	@CsvSource({ "false, false, true, Then disarm the alarm", "false, false, false, ends by itself",
			"true, false, true, ends by itself", "true, true, false, a majority of the voting members",
			"true, true, true, Then disarm the alarm" })
	void onlyNamesTheStepsThatApply(boolean earlyCompaction, boolean autopilot, boolean stored, String end) {
		String remedy = SpaceRemedy.of(KvServerOptions.builder().earlyCompaction(earlyCompaction).build(), autopilot,
				stored);

		assertThat(remedy).endsWith(end).containsOnlyOnce("alarm");
		assertThat(remedy.contains("compact and defragment")).isEqualTo(!earlyCompaction);
	}

}

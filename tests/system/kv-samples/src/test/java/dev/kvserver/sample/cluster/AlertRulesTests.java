package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The alert rules of the documentation, with given values. */
@Tag("spring")
class AlertRulesTests {

	private static final Path CASES = Path.of("src", "test", "resources", "alert-cases.yml");

	@Test
	void rulesAreValid() throws Exception {
		promtool("check", MonitoringFiles.ALERTS);
	}

	@Test
	void alertsOnlyFireInTheirCases() throws Exception {
		promtool("test", CASES);
	}

	@Test
	void eachAlertHasACase() throws IOException {
		assertThat(Pattern.compile("alertname=\"(\\w+)\"")
			.matcher(Files.readString(CASES))
			.results()
			.map((name) -> name.group(1))).isNotEmpty().hasSameElementsAs(MonitoringFiles.alerts().keySet());
	}

	private static void promtool(String command, Path file) throws Exception {
		assumeTrue(MonitoringFiles.isInstalled("promtool"), "promtool is not installed");
		String output = ChildProcess.of("promtool", command, "rules", file.toString()).run().expect(0);
		assertThat(output).contains("SUCCESS").doesNotContain("WARNING");
	}

}

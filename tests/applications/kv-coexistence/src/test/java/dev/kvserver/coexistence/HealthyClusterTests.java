package dev.kvserver.coexistence;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import dev.kvserver.server.ServerCluster;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The log of a cluster that runs from the jar, which replaces SOFAJRaft's loggers. */
@Tag("more-integration")
@ExtendWith(OutputCaptureExtension.class)
class HealthyClusterTests {

	/** The loggers that warn because something has taken long. */
	private static final Pattern SLOW_MACHINE_WARNING = Pattern.compile("\\.(Slow\\w+|NoLeaderWarning) - ");

	@Test
	void onlyAnAbsentMemberCausesWarnings(@TempDir Path directory, CapturedOutput output) {
		try (ServerCluster cluster = new ServerCluster(directory, 3)) {
			cluster.startAll();
			int behind = cluster.follower();
			cluster.stop(behind);
			for (int round = 0; round < 4; round++) {
				cluster.shortenLog(cluster.leader());
			}
			List<String> absence = await("warnings of both other members").until(() -> warnings(output),
					(lines) -> lines.size() >= 2);
			assertThat(absence).allMatch((line) -> line.contains(cluster.url(behind) + " cannot be reached"));
			cluster.start(behind);
			await("a snapshot").until(() -> output.getAll().contains("replaced by a snapshot of the leader"));
			cluster.awaitService(behind);
			cluster.moveLeader(cluster.follower());
			assertThat(warnings(output)).isEqualTo(absence);
		}
	}

	private static List<String> warnings(CapturedOutput output) {
		return output.getAll()
			.lines()
			.filter((line) -> line.contains(" WARN ") || line.contains(" ERROR "))
			.filter(SLOW_MACHINE_WARNING.asPredicate().negate())
			.toList();
	}

}

package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.Release;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A request of an operator that does nothing is reported once, with the reason. */
@Timeout(300)
@Tag("more-integration")
class SettingsWithoutEffectTests {

	private static final String BRANCH = "5f3a9c01d2e4b687-29";

	private static final String NO_CONFLICT = BRANCH
			+ "' (etcd: --discard-history) has no effect now, since no conflict";

	private final ReplicaTemplate template = new ReplicaTemplate();

	@TempDir
	Path directory;

	@Test
	void singleServerReportsAnUnknownHistoryAndLevelsThatDoNotApply() {
		KvServerOptions.Builder options = KvServerOptions.builder()
			.store(StoreOptions.builder().discardedBranches(List.of(BRANCH)).build())
			.dataDirectory(this.directory);
		assertReported(Release.THIRD, options.maxFormatLevel(3), "this release does not activate level 3");
		assertReported(Release.THIRD, options.maxFormatLevel(1), "level 2 is active, and a level never falls");
	}

	@SuppressWarnings("try") // the server only has to run
	private static void assertReported(Release release, KvServerOptions.Builder options, String reason) {
		try (LogMessages log = new LogMessages("dev.kvserver"); KvServer server = release.open(options.build())) {
			await(reason).until(() -> log.contain(reason) && log.contain(NO_CONFLICT));
			assertThat(log.count("has no effect")).isEqualTo(2);
		}
	}

	@Test
	void replicasReportWhatTheirClusterDoesNotNeed() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).customize(this.template.voters(3));
				LogMessages log = new LogMessages("dev.kvserver")) {
			cluster.startAll();
			cluster.awaitVoters(3);
			this.template.snapshot = cluster.get(0).saveSnapshot(this.directory.resolve("backup.db")).file();
			cluster.stop(0, 1);
			cluster.lose(2);
			assertThat(log.count("has no effect")).isZero();
			this.template.discarded = List.of(BRANCH);
			this.template.forced = "app-7";
			cluster.launch(2);
			cluster.awaitWarning(2, "has no effect now, since no instance with the name app-7 responds");
			this.template.forced = null;
			cluster.launch(0, 1);
			cluster.awaitWarning(2, "has no further effect, since the cluster has had a leader");
			// The replica without data has joined, and did not restore the file either.
			await().until(() -> log.count("--restore-from) has no effect now, since there is data") == 3
					&& log.count(NO_CONFLICT) == 3);
		}
	}

	@Test
	void membersOfAnExistingClusterDoNotFollowTheListWithoutTheAutopilot() {
		try (ServerCluster cluster = new ServerCluster(this.directory, 1).startAll();
				LogMessages log = new LogMessages("dev.kvserver")) {
			cluster.stop(0);
			cluster.add();
			cluster.launch(0);
			await()
				.until(() -> log.count("--initial-cluster) has no effect now, since the cluster exists already") == 1);
		}
	}

}

package dev.kvserver.raft.internal;

import java.nio.file.Path;

import dev.kvserver.server.FileTrees;
import dev.kvserver.server.FirstChanges;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.report.KvServerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A cluster that takes the place of another one never repeats its revisions. */
@Tag("integration")
class ContinuedClusterTests {

	@Test
	void onlyANewClusterRaisesTheRevision(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3)) {
			cluster.customize((options) -> options.continueRevisions(true)).startAll().awaitService(0);
			long raised = cluster.status(0, KvServerStatus::compactRevision);
			cluster.restart(0);
			cluster.awaitService(0);
			assertThat(cluster.status(0, KvServerStatus::compactRevision)).isEqualTo(raised);
			assertThat(FirstChanges.from(cluster.get(0), 1)).isEqualTo("key");
			long last = cluster.status(0, KvServerStatus::revision);
			cluster.lose(0, 1, 2);
			cluster.startAll().awaitService(1);
			assertThat(cluster.status(1, KvServerStatus::compactRevision)).isGreaterThan(last);
		}
	}

	@Test
	void onlyMemberContinuesAboveTheRevisionsThatAnEarlierCopyLacks(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 1)) {
			cluster.customize((options) -> options.continueRevisions(true)).startAll().awaitService(0);
			cluster.stop(0);
			FileTrees.copy(cluster.directory(0), directory.resolve("copy"));
			cluster.startAll().awaitService(0);
			long lost = cluster.status(0, KvServerStatus::revision);
			cluster.lose(0);
			FileTrees.copy(directory.resolve("copy"), cluster.directory(0));

			cluster.startAll().awaitService(0);

			assertThat(cluster.status(0, KvServerStatus::revision)).isGreaterThan(lost);
			assertThat(FirstChanges.from(cluster.get(0), lost + 1)).isEqualTo("compacted");
			assertThat(FirstChanges.from(cluster.get(0), 1)).isEqualTo("key");
		}
	}

}

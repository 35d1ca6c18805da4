package dev.kvserver.raft.internal;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.SmallDisk;
import dev.kvserver.server.internal.store.storage.DataLayout;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A few large entries fill the log's files long before their number causes a snapshot.
 */
@Tag("more-integration")
class LogSizeTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);

	@Test
	void logIsLimitedInBytes(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 1).startAll()) {
			String first = logFiles(cluster).getFirst();
			int written = 0;
			while (logFiles(cluster).contains(first)) {
				assertThat(written++).as("megabytes in the log").isLessThan(400);
				cluster.get(0).store().put("key", VALUE, TIMEOUT);
			}
		}
	}

	/** After a restart, the last entry is the one that the election has added. */
	@Test
	void logIsCutWithoutFurtherWritesWhenTheDiskIsShort(@TempDir Path directory) {
		SmallDisk disk = new SmallDisk();
		try (ServerCluster cluster = new ServerCluster(directory, 1)) {
			cluster.openWith((member, options) -> disk.open(options.build()));
			cluster.startAll();
			for (int i = 0; i < 6; i++) {
				cluster.get(0).store().put("key" + i, VALUE, TIMEOUT);
			}
			cluster.restart(0);
			assertThat(logFiles(cluster)).hasSize(3);

			disk.setFreeBytes(100 << 20);
			await("a log of one file").until(() -> logFiles(cluster).size() == 1);

			cluster.restart(0);
			cluster.put(0, "after");
			assertThat(cluster.get(0).store().get("key0", TIMEOUT)).isEqualTo(VALUE);
		}
	}

	private static List<String> logFiles(ServerCluster cluster) {
		File log = MemberFiles.log(DataLayout.of(cluster.directory(0), null).consensus()).toFile();
		return Stream.of(requireNonNull(log.list())).filter((name) -> name.endsWith(".log")).sorted().toList();
	}

}

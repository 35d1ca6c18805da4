package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.testing.ChildProcess;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives each server a file system of the size that the manual asks for. The servers run
 * in a process with its own user and mount namespace, which needs no privileges.
 */
@Tag("stress")
@EnabledOnOs(OS.LINUX)
class SmallFileSystemTests {

	private static final int QUOTA_MEGABYTES = 16;

	@ParameterizedTest
	@CsvSource({ "1,256", "3,512" })
	void largeValuesDoNotFillTheDisk(int servers, int logMegabytes, @TempDir Path directory) {
		ChildProcess
			.of("unshare", "--map-root-user", "--mount", ChildProcess.JAVA, "-Xmx1g", "-cp",
					System.getProperty("java.class.path"), Writer.class.getName())
			.arguments(directory.toString(), String.valueOf(servers),
					String.valueOf(2 * QUOTA_MEGABYTES + logMegabytes))
			.run()
			.expect(0);
	}

	/** Overwrites four keys and compacts them, and fails if a write is refused. */
	static final class Writer {

		private static final Duration TIMEOUT = Duration.ofMinutes(1);

		private static final ByteString VALUE = ByteString.copyFrom(randomBytes());

		private Writer() {
		}

		static void main(String[] arguments) throws IOException {
			int servers = Integer.parseInt(arguments[1]);
			try (ServerCluster cluster = new ServerCluster(Path.of(arguments[0]), servers)) {
				for (int i = 0; i < servers; i++) {
					String mountPoint = Files.createDirectories(cluster.directory(i)).toString();
					ChildProcess.of("mount", "-t", "tmpfs", "-o", "size=" + arguments[2] + "m", "tmpfs", mountPoint)
						.run()
						.expect(0);
				}
				cluster.customize((options) -> options
					.store(options.build().store().toBuilder().quotaBytes(QUOTA_MEGABYTES << 20).build()));
				if (servers == 1) {
					cluster.launchAlone(0);
					overwrite(cluster.get(0));
				}
				else {
					overwriteWithAndWithoutAFollower(cluster);
				}
			}
		}

		private static void overwriteWithAndWithoutAFollower(ServerCluster cluster) {
			for (int i = 0; i < 3; i++) {
				cluster.launch(i, PeerOptions.builder(cluster.peerUrls()).build());
			}
			cluster.awaitReady();
			overwrite(cluster.get(cluster.leader()));

			int follower = cluster.follower();
			cluster.stop(follower);
			long revision = overwrite(cluster.get(cluster.leader()));

			cluster.start(follower);
			await("the follower").until(() -> cluster.get(follower).status().revision() == revision);
			assertThat(cluster.get(follower).store().get("key0", TIMEOUT)).isEqualTo(VALUE);
		}

		/** Writes more than fits on the disk, and returns the last revision. */
		private static long overwrite(KvServer server) {
			long revision = 0;
			for (int i = 1; i <= 1_200; i++) {
				revision = server.store().put("key" + i % 4, VALUE, TIMEOUT);
				if (i % 8 == 0) {
					server.store().compact(CompactionRequest.newBuilder().setRevision(revision).build()).join();
				}
			}
			return revision;
		}

		/** The store could compress other bytes. */
		private static byte[] randomBytes() {
			byte[] bytes = new byte[500_000];
			new SplittableRandom(1).nextBytes(bytes);
			return bytes;
		}

	}

}

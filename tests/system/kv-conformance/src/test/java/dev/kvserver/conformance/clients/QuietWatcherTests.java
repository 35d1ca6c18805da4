package dev.kvserver.conformance.clients;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.coordination.MovedClock;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * jetcd and etcd's Go client watch a key that does not change, while another key does.
 * After an hour, the server is restarted, and both clients resume their watchers.
 */
@Tag("more-clients")
@ExtendWith(OutputCaptureExtension.class)
class QuietWatcherTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final CompactionPolicy EXPLICIT = new CompactionPolicy.Periodic(Duration.ofHours(1));

	private static final String RESUMED = "after the restart";

	private static final String COMPACTED = "required revision has been compacted";

	private final MovedClock clock = new MovedClock();

	private final int port = Ports.reserve();

	/** The values, progress notifications and errors that jetcd has reported. */
	private final Queue<String> reported = new ConcurrentLinkedQueue<>();

	private final StoreOptions store;

	QuietWatcherTests(@TempDir Path directory) {
		this.store = StoreOptions.builder().dataDirectory(directory).build();
	}

	@Test
	void watchersResumeWithTheDefaultsOfAnApplication() {
		assertThat(watchAndRestart(CompactionPolicy.standard(this.store), false, RESUMED)).isNotPositive();
	}

	@Test
	void anExplicitRetentionEndsThemWithAWarning(CapturedOutput output) {
		assertThat(watchAndRestart(EXPLICIT, false, COMPACTED)).isEqualTo(7);
		assertThat(output.getAll().lines().filter((line) -> line.contains("A watcher is cancelled"))).hasSize(2)
			.allMatch((line) -> line.matches(".* WARN .*Client: 127.0.0.1:\\d+, range: quiet"));
	}

	@Test
	void progressNotificationsLetThemResumeAfterACompaction() {
		assertThat(watchAndRestart(EXPLICIT, true, RESUMED)).isEqualTo(7);
	}

	/** Waits until both clients report a text, and returns the compact revision. */
	private long watchAndRestart(CompactionPolicy policy, boolean progress, String expected) {
		String url = "http://127.0.0.1:" + this.port;
		try (Client jetcd = Client.builder().endpoints(url).build();
				ChildProcess go = CommandLine
					.start(List.of(SnapshotTools.newest().saving().path().toString(), "--endpoints=" + url,
							"--dial-timeout=60s", "watch", "quiet", "--rev=2", "--progress-notify=" + progress))) {
			try (KvServer server = start(policy)) {
				jetcd.getWatchClient()
					.watch(ByteSequence.from("quiet", UTF_8),
							WatchOption.builder().withRevision(2).withProgressNotify(progress).build(),
							Watch.listener(this::report, (failure) -> this.reported.add(failure.toString())));
				put(server, "quiet", "first");
				awaitBoth(go, "first");
				for (int i = 0; i < 5; i++) {
					put(server, "busy", "value");
				}
				for (int i = 0; i <= 5; i++) {
					ServerInternals.of(server).controls().settle(TIMEOUT);
					this.clock.advance(Duration.ofMinutes(15));
				}
				if (progress) {
					awaitBoth(go, "progress notify: 7");
				}
			}
			try (KvServer server = start(policy)) {
				put(server, "quiet", RESUMED);
				awaitBoth(go, expected);
				return server.status().compactRevision();
			}
		}
	}

	private KvServer start(CompactionPolicy policy) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), this.port);
		KvServer server = KvServer.open(KvServerOptions.builder()
			.store(this.store)
			.clock(this.clock)
			.compactionPolicy(policy)
			.earlyCompaction(true)
			.port(PortOptions.builder().addresses(List.of(address)).build())
			.build());
		server.listen();
		return server;
	}

	private void report(WatchResponse response) {
		if (response.getEvents().isEmpty()) {
			this.reported.add("progress notify: " + response.getHeader().getRevision());
		}
		response.getEvents().forEach((event) -> this.reported.add(event.getKeyValue().getValue().toString(UTF_8)));
	}

	private void awaitBoth(ChildProcess go, String text) {
		go.readUntil((line) -> line.contains(text));
		await(text).untilAsserted(() -> assertThat(this.reported).anyMatch((each) -> each.contains(text)));
	}

	private static void put(KvServer server, String key, String value) {
		server.store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

}

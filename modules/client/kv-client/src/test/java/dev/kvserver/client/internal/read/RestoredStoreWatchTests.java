package dev.kvserver.client.internal.read;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.testing.TcpProxy;

import static org.assertj.core.api.Assertions.assertThat;

/** A watch without initial values, whose server is restored from a snapshot. */
@Tag("integration")
class RestoredStoreWatchTests {

	private final EventLog log = new EventLog();

	@ParameterizedTest
	@ValueSource(longs = { 0, 1_000 })
	void valueThatWasSetBackIsDelivered(long bump, @TempDir Path directory) throws Exception {
		Path snapshot = directory.resolve("snapshot");
		try (TestServer first = new TestServer();
				TcpProxy proxy = new TcpProxy(first.server().port());
				GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + proxy.port()))
					.requestTimeout(Duration.ofSeconds(30))
					.build();
				KvClient client = KvClient.builder(store).build()) {
			client.put("p/a", "saved");
			first.server().saveSnapshot(snapshot);
			client.watch(KvWatchRequest.prefix("p/"), this.log).started().get(30, TimeUnit.SECONDS);
			client.put("p/a", "undone");
			assertThat(this.log.next().text()).isEqualTo("undone");
			try (TestServer restored = new TestServer((options) -> options.dataDirectory(directory.resolve("data"))
				.restore(RestoreOptions.builder(snapshot).bumpRevision(bump).build()))) {
				proxy.redirect(restored.server().port());
				proxy.cut();
				assertThat(this.log.next().text()).isEqualTo("saved");
				client.put("p/a", "later");
				assertThat(this.log.next().text()).isEqualTo("later");
				assertThat(this.log.compactions).hasSize(1);
			}
		}
	}

}

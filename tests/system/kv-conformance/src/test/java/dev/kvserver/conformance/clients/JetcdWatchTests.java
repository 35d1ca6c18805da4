package dev.kvserver.conformance.clients;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Watches a key and immediately puts it, without waiting for the watch, as many tests
 * with jetcd do.
 */
@Tag("stress")
class JetcdWatchTests {

	private static final int ROUNDS = Integer.getInteger("kv.rounds", 300);

	private static final ByteSequence CONNECTS = ByteSequence.from("connects", UTF_8);

	@Test
	void putAfterAWatchRequestIsAlwaysReceived() throws Exception {
		try (KvServer server = LocalServer.start(KvServerOptions.builder())) {
			try (Client client = Client.builder().endpoints("http://127.0.0.1:" + server.port()).build()) {
				// While it connects, the client may send the put first.
				client.getKVClient().put(CONNECTS, CONNECTS).get(30, TimeUnit.SECONDS);
				for (int round = 0; round < ROUNDS; round++) {
					ByteSequence key = ByteSequence.from("key" + round, UTF_8);
					BlockingQueue<Long> received = new LinkedBlockingQueue<>();
					try (Watch.Watcher watcher = client.getWatchClient()
						.watch(key, (response) -> response.getEvents()
							.forEach((event) -> received.add(event.getKeyValue().getModRevision())))) {
						long revision = client.getKVClient()
							.put(key, key)
							.get(30, TimeUnit.SECONDS)
							.getHeader()
							.getRevision();
						assertThat(received.poll(30, TimeUnit.SECONDS)).as("round " + round).isEqualTo(revision);
						assertThat(watcher.isClosed()).isFalse();
					}
				}
			}
		}
	}

}

package dev.kvserver.client;

import java.time.Duration;
import java.util.Set;

import org.junit.jupiter.api.Test;

import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Counters and queues record their prefixes in the store. */
class PrefixMarkerTests {

	@Test
	void prefixHasOneMarkerWhichReturnsAfterItsDeletion() {
		VirtualTimer timer = new VirtualTimer();
		try (TestServer server = new TestServer();
				KvClient client = ClientInternals.withTimer(KvClient.builder(server.server().store()), timer).build()) {
			KvCounters counters = new KvCounters(client, "ids/");
			counters.counter("a").set(5);
			counters.counter("b").addAndGet(5);
			new KvCounters(client, "").counter("plain").set(5);
			assertThat(client.getAll("")).map((entry) -> entry.keyText() + "=" + entry.text())
				.containsExactly("ids/.kv-feature=counters", "ids/a=5", "ids/b=5", "plain=5");

			client.deleteAll("ids/");
			timer.advance(Duration.ofMinutes(1));
			counters.counter("a").incrementAndGet();
			assertThat(client.get("ids/.kv-feature")).isNotNull();
		}
	}

	@Test
	void workerRecordsAQueueThatOtherClientsFill() throws InterruptedException {
		try (TestServer server = new TestServer(); KvClient client = server.client()) {
			client.put("queues/mail/queued/1", "item");
			new KvQueues(client).queue("mail", KvCodec.text()).take().acknowledge();
			await("the marker").until(() -> client.get("queues/.kv-feature") != null);
		}
	}

	@Test
	void userOfOneQueueNeedsNoPermissionForTheMarker() throws InterruptedException {
		Set<String> own = Set.of("queues/mail/");
		AuthDeclaration users = AuthDeclaration.ENABLED.withUser("root", DeclaredUser.NO_PASSWORD)
			.withRole("mail", new DeclaredRole(own, own))
			.withUser("worker", new DeclaredUser("secret", null, Set.of("mail")));
		try (TestServer server = new TestServer(
				(options) -> options.auth(AuthOptions.builder().bcryptCost(4).declaration(users).build()));
				GrpcKvStore store = server.grpc().user("worker", "secret").build();
				KvClient client = KvClient.builder(store).build()) {
			KvQueue<String> queue = new KvQueues(client).queue("mail", KvCodec.text());
			queue.add("item");
			assertThat(queue.take().value()).isEqualTo("item");
		}
	}

}

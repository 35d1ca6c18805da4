package dev.kvserver.spring.session;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.write.Write;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionDestroyedEvent;
import org.springframework.session.events.SessionExpiredEvent;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * One revision deletes more sessions than fit into the heap of an application with Spring
 * Security. Its server has a data directory, or is at the address in {@code kv.endpoint}.
 */
@Tag("more-integration")
class MassDeletionTests {

	@Test
	void applicationSurvivesWithAndWithoutAListener(@TempDir Path directory) throws Exception {
		String endpoint = System.getProperty("kv.endpoint");
		ChildProcess.java(Shop.class, "-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
			.arguments("--server.address=127.0.0.1", "--server.port=0", "--kv.server.listen.addresses=127.0.0.1:0",
					"--kv.server.auth.enabled=false", "--kv.client.request-timeout=1m",
					"--kv.encryption.secret=" + "0123456789abcdef".repeat(3),
					"--kv.server.mode=" + ((endpoint != null) ? "external" : "standalone"),
					(endpoint != null) ? "--kv.client.endpoints=" + endpoint
							: "--kv.server.store.data-dir=" + directory.resolve("data"))
			.timeout(Duration.ofMinutes(10))
			.run()
			.expect(0);
	}

	/** Not a {@code @Configuration}, so that other tests do not find it. */
	@EnableAutoConfiguration
	static final class Shop {

		private static final int SESSIONS = 7000;

		/** Enough for several parts. */
		private static final int SOME = 300;

		private static final int BYTES = 36_000;

		private static final int AT_ONCE = 50;

		private Shop() {
		}

		public static void main(String[] arguments) {
			try (ConfigurableApplicationContext context = SpringApplication.run(Shop.class, arguments)) {
				SessionStore store = context.getBean(SessionStore.class);
				SessionCounts counts = context.getBean(SessionLifecycle.class).counts();
				fill(store, SOME);
				delete(store, store.keys().prefix());
				await("the count").until(() -> counts.expired().sum() == SOME);
				assertThat(context.getBean(SessionLifecycle.class)).as("the watch with values")
					.extracting("published")
					.isNull();

				Map<String, Class<?>> events = listen(context);
				fill(store, SESSIONS);
				assertThatThrownBy(store.findByIndex(SessionContract.PRINCIPAL, "ann")::join)
					.hasMessageContaining("a quarter of the maximum heap");
				delete(store, store.keys().prefix());
				assertPublished(events, SESSIONS, SessionExpiredEvent.class);
				fill(store, SOME);
				delete(store, store.keys().dataPrefix());
				assertPublished(events, SOME, SessionDeletedEvent.class);
				fill(store, SOME);
				context.getBean(KvClient.class)
					.getAllAsync(store.keys().accessPrefix())
					.join()
					.stream()
					.map(KvEntry::lease)
					.distinct()
					.forEach((lease) -> context.getBean(KvClient.class).revokeAsync(lease).join());
				assertPublished(events, SOME, SessionExpiredEvent.class);
				await("the counts")
					.until(() -> counts.deleted().sum() == SOME && counts.expired().sum() == SESSIONS + 2 * SOME);
			}
		}

		/** A repeated or an incomplete event is recorded with another type. */
		private static Map<String, Class<?>> listen(ConfigurableApplicationContext context) {
			Map<String, Class<?>> events = new ConcurrentHashMap<>();
			context.addApplicationListener((event) -> {
				if (event instanceof SessionDestroyedEvent ended) {
					boolean whole = ended.getSession().getAttribute("cart") instanceof byte[] cart
							&& cart.length == BYTES;
					events.merge(ended.getSessionId(), whole ? ended.getClass() : Void.class, (a, b) -> Void.class);
				}
			});
			return events;
		}

		private static void assertPublished(Map<String, Class<?>> events, int count, Class<?> type) {
			await("the events").until(() -> events.size() >= count);
			assertThat(events.values()).hasSize(count).containsOnly(type);
			events.clear();
		}

		private static void fill(SessionStore store, int count) {
			Instant now = store.now();
			for (int i = 0; i < count; i += AT_ONCE) {
				IntStream.range(0, AT_ONCE).mapToObj((any) -> {
					KvSession session = KvSession.create(store, null);
					session.setLastAccessedTime(now);
					session.setMaxInactiveInterval(Duration.ofHours(1));
					session.setAttribute(SessionContract.PRINCIPAL, "ann");
					session.setAttribute("cart", new byte[BYTES]);
					return session.save();
				}).toList().forEach(CompletableFuture::join);
			}
		}

		private static void delete(SessionStore store, String prefix) {
			store.writer().execute(Write.of(Requests.op(Requests.deletePrefix(Keys.of(prefix)))).idempotent());
		}

	}

}

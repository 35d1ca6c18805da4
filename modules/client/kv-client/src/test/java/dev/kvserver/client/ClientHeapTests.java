package dev.kvserver.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.testing.ChildProcess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvPage;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * A client whose heap is smaller than a range. Small values come first, so that the size
 * of the first page misleads.
 */
@Tag("more-integration")
class ClientHeapTests {

	private static final int SMALL = 20;

	private static final int LARGE = 70;

	@Test
	void clientReadsInPartsOrNamesItsLimit() throws Exception {
		try (TestServer server = new TestServer()) {
			ChildProcess.java(Reader.class, "-Xmx64m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1")
				.arguments(System.getProperty("kv.endpoint", server.endpoint()))
				.run()
				.expect(0);
		}
	}

	/** The process with the small heap. */
	static final class Reader {

		private Reader() {
		}

		public static void main(String[] arguments) throws Exception {
			try (GrpcKvStore store = GrpcKvStore.builder(List.of(arguments[0]))
				.requestTimeout(Duration.ofMinutes(1))
				.build(); KvClient client = KvClient.builder(store).requestTimeout(Duration.ofMinutes(1)).build()) {
				Count growing = new Count(false);
				KvMirror mirror = KvMirror.open(client, "p/", growing);
				mirror.started().get();
				for (int i = 0; i < SMALL + LARGE; i++) {
					client.put("p/%03d".formatted(i), (i < SMALL) ? "v" : "x".repeat(1_000_000));
				}
				assertNamesTheLimit(growing.failure.get(), "Watch fewer keys");
				assertNamesTheLimit(catchThrowable(() -> mirror.get("p/000")), "Watch fewer keys");
				read(client);
				watch(client);
			}
		}

		private static void read(KvClient client) {
			assertNamesTheLimit(catchThrowable(() -> client.getAll("p/")), "in pages");
			assertNamesTheLimit(
					catchThrowable(() -> client.store().range(Requests.prefix(Keys.of("p/")).build()).join())
						.getCause(),
					"in pages");
			KvValues<String> values = KvValues.of(client, "p/", KvCodec.text());
			assertThat(values.list().count()).isEqualTo(SMALL + LARGE);
			KvPage<String> page = values.list(1000, null);
			assertThat(values.list(1, page.next()).entries().get(0).key())
				.isEqualTo("%03d".formatted(page.entries().size()));
		}

		private static void watch(KvClient client) throws Exception {
			KvWatchRequest request = KvWatchRequest.prefix("p/").previousValues();
			Count initial = new Count(false);
			client.watch(request.initialValues(), initial);
			assertNamesTheLimit(initial.failure.get(), "acceptsPartialRevisions");
			Count parts = new Count(true);
			client.watch(request.initialValues(), parts).started().get();
			assertThat(parts.events).hasValue(SMALL + LARGE);
			Count whole = new Count(false);
			client.watch(request, whole).started().get();
			client.deleteAll("p/");
			assertNamesTheLimit(whole.failure.get(), "acceptsPartialRevisions");
			await("the deletions").until(() -> parts.events.get() == 2 * (SMALL + LARGE));
		}

		private static void assertNamesTheLimit(@Nullable Throwable failure, String remedy) {
			assertThat(failure).isInstanceOf(KvException.class)
				.hasMessageContainingAll("MB, a quarter of the maximum heap", remedy, "-Xmx");
		}

	}

	private static final class Count implements KvWatchListener {

		private final AtomicInteger events = new AtomicInteger();

		private final CompletableFuture<RuntimeException> failure = new CompletableFuture<>();

		private final boolean acceptsParts;

		Count(boolean acceptsParts) {
			this.acceptsParts = acceptsParts;
		}

		@Override
		public void onEvents(List<KvEvent> received) {
			this.events.addAndGet(received.size());
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return this.acceptsParts;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			this.failure.complete(cause);
		}

	}

}

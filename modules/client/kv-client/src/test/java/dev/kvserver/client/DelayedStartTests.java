package dev.kvserver.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** A client that holds its requests back. */
class DelayedStartTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final CompletableFuture<Boolean> start = new CompletableFuture<>();

	private final KvClient client = KvClient.builder(this.server.store())
		.requestTimeout(TIMEOUT)
		.startAfter(this.start)
		.build();

	@AfterEach
	void close() {
		this.client.close();
		this.server.close();
	}

	@Test
	void requestsAreSentInTheirOrderEvenIfTheStageFails() {
		List<CompletableFuture<Long>> puts = IntStream.range(0, 5)
			.mapToObj((i) -> this.client.putAsync("key", ByteString.EMPTY))
			.toList();
		assertThat(this.server.store().get("key", TIMEOUT)).isNull();
		this.start.completeExceptionally(new IllegalStateException());
		assertThat(puts).map(CompletableFuture::join).containsExactly(2L, 3L, 4L, 5L, 6L);
		assertThat(this.client.put("key", "value")).isEqualTo(7);
	}

	@Test
	void timeoutBeginsAtTheStart() {
		Duration timeout = Duration.ofMillis(1);
		CompletableFuture<?> held = new RequestTimeout(timeout, false, this.start)
			.withTimeout(new CompletableFuture<>());
		CompletableFuture<?> later = new RequestTimeout(timeout.multipliedBy(50), false)
			.withTimeout(new CompletableFuture<>());
		await().until(later::isCompletedExceptionally);
		assertThat(held).isNotDone();
		this.start.complete(true);
		await().until(held::isCompletedExceptionally);
	}

	@Test
	void closingEndsTheDelay() {
		CompletableFuture<Long> put = this.client.putAsync("key", ByteString.EMPTY);
		this.client.close();
		assertThat(put.join()).isEqualTo(2);
	}

	@Test
	void requestsToExternalServersCannotBeHeldBack() {
		try (GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:1")).build()) {
			assertThatIllegalStateException().isThrownBy(() -> KvClient.builder(store).startAfter(this.start));
		}
	}

}

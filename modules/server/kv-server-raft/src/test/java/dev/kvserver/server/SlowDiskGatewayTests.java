package dev.kvserver.server;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Large requests over the JSON gateway that have arrived completely, and wait. The server
 * has the memory of an application with a heap of 256 MB.
 */
@Timeout(300)
@Tag("more-integration")
class SlowDiskGatewayTests {

	private static final int CLIENTS = 48;

	private static final int STALL_SECONDS = 6;

	private static final String TRANSACTION = """
			{"success":[{"request_put":{"key":"YQ==","value":"%s"}}]}"""
		.formatted(Base64.getEncoder().encodeToString(new byte[1_500_000]));

	private final HangingDisk disk = new HangingDisk();

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final KvServer server;

	SlowDiskGatewayTests(@TempDir Path directory) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		this.server = this.disk.open(KvServerOptions.builder()
			.dataDirectory(directory)
			.memoryBytes(128 << 20)
			.port(PortOptions.builder().addresses(List.of(address)).build())
			.build());
		this.server.listen();
	}

	@AfterEach
	void close() {
		this.disk.resume();
		this.client.shutdownNow();
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void noClientIsDisconnectedWhileASyncStalls(boolean webSocket) {
		this.disk.hang();
		CompletableFuture.delayedExecutor(STALL_SECONDS, TimeUnit.SECONDS).execute(this.disk::resume);

		List<CompletableFuture<String>> responses = Stream
			.generate(() -> webSocket ? sendMessage("kv/txn", TRANSACTION) : post("kv/txn", TRANSACTION))
			.limit(CLIENTS)
			.toList();

		// On a busy machine, the stall can outlast the timeout of the first requests.
		assertThat(responses).extracting((response) -> response.exceptionally(Throwable::toString).join())
			.allMatch((text) -> text.contains("\"succeeded\":true") || text.contains("request timed out"));
	}

	@Test
	void largeRequestsThatWaitForALockLetAWritePass() {
		post("lease/grant", "{\"ID\":1,\"TTL\":600}").join();
		assertThat(post("lock/lock", "{\"name\":\"bA==\",\"lease\":1}").join()).contains("key");
		for (int lease = 2; lease <= 3; lease++) {
			post("lease/grant", "{\"ID\":%d,\"TTL\":600}".formatted(lease)).join();
			var _ = sendMessage("lock/lock",
					"{\"name\":\"bA==\",%s\"lease\":%d}".formatted(" ".repeat(200_000), lease));
		}
		await("both wait for the lock").until(() -> this.server.status().keys() == 3);

		assertThat(post("kv/txn", TRANSACTION).join()).contains("\"succeeded\":true");
	}

	private CompletableFuture<String> post(String path, String json) {
		HttpRequest request = HttpRequest.newBuilder(uri("http", path))
			.POST(HttpRequest.BodyPublishers.ofString(json))
			.build();
		return this.client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body);
	}

	/** Returns all that the server sends until it closes the WebSocket. */
	private CompletableFuture<String> sendMessage(String path, String json) {
		CompletableFuture<String> response = new CompletableFuture<>();
		WebSocket.Listener listener = new WebSocket.Listener() {

			private final StringBuilder text = new StringBuilder();

			@Override
			public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
				this.text.append(part);
				from.request(1);
				return null;
			}

			@Override
			public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
				response.complete(this.text.toString());
				return null;
			}

			@Override
			public void onError(WebSocket from, Throwable failure) {
				response.completeExceptionally(failure);
			}

		};
		return this.client.newWebSocketBuilder()
			.buildAsync(uri("ws", path), listener)
			.thenCompose((socket) -> socket.sendText(json, true))
			.thenCompose((sent) -> response);
	}

	private URI uri(String scheme, String path) {
		return URI.create(scheme + "://localhost:" + this.server.port() + "/v3/" + path);
	}

}

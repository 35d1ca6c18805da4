package dev.kvserver.server.internal.transport.port;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.tls.ServerTls;
import dev.kvserver.testing.Certificates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Large bodies with and without a declared length, and 12 MB for open calls. */
@Timeout(120)
@ExtendWith(PortLeakCheck.class)
class LargeBodiesTests {

	private static final Certificates CERTIFICATES = new Certificates();

	private final OpenPort server = new OpenPort(
			(options) -> options.tls(ServerTls.options(CERTIFICATES).allowPlaintext(true).build()), 12 << 20);

	private final HttpClient client = new TlsClient(CERTIFICATES.authority(), null).http();

	@AfterEach
	void close() {
		this.client.shutdownNow();
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("more-integration")
	void concurrentBodiesAreNotEvicted(boolean declared) throws Exception {
		List<CompletableFuture<HttpResponse<String>>> responses = Stream.generate(() -> post("http", declared))
			.limit(24)
			.toList();

		for (CompletableFuture<HttpResponse<String>> response : responses) {
			assertThat(response.get().body()).isEqualTo("1000000");
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("more-integration")
	void aBodyOverHttp2WaitsForMemory(boolean declared) throws Exception {
		MemoryAccount other = requireNonNull(
				this.server.memoryLimiter.newLoop(Runnable::run, () -> true).connect("other", () -> {
				}));
		MemoryBudget budget = other.bodyBudget();
		other.close();
		budget.take(budget.maxBytes());
		CompletableFuture<HttpResponse<String>> response = post("https", declared);
		await("it waits").until(() -> budget.waiting() == 1);

		budget.release(budget.maxBytes());

		assertThat(response.get().version()).isEqualTo(HttpClient.Version.HTTP_2);
		assertThat(response.get().body()).isEqualTo("1000000");
	}

	private CompletableFuture<HttpResponse<String>> post(String scheme, boolean declared) {
		BodyPublisher body = BodyPublishers.ofByteArray(new byte[1_000_000]);
		URI uri = URI.create(scheme + "://localhost:" + this.server.port.port() + "/length");
		return this.client.sendAsync(
				HttpRequest.newBuilder(uri).POST(declared ? body : BodyPublishers.fromPublisher(body)).build(),
				BodyHandlers.ofString());
	}

}

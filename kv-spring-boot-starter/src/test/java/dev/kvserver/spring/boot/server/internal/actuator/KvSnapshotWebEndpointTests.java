package dev.kvserver.spring.boot.server.internal.actuator;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.server.KvServer;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Downloads of snapshots from Spring MVC and from WebFlux. */
@Tag("integration")
class KvSnapshotWebEndpointTests {

	private static final int CHECKSUM_BYTES = 32;

	private final HttpClient http = HttpClient.newHttpClient();

	/** Spring MVC ignores the header, and WebFlux refuses it. */
	@ParameterizedTest
	@CsvSource({ "SERVLET, 200", "REACTIVE, 416" })
	void partOfASnapshotIsNeverSentAndNoFileIsLeft(WebApplicationType type, int statusOfRange, @TempDir Path temporary)
			throws Exception {
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class).web(type)
			.properties("server.address=127.0.0.1", "server.port=0", "server.shutdown=immediate",
					"kv.server.listen.addresses=127.0.0.1:0", "management.endpoints.web.exposure.include=kvsnapshot",
					"management.endpoint.kvsnapshot.access=READ_ONLY")
			.run("--temporary=" + temporary)) {
			String port = context.getEnvironment().getProperty("local.server.port");
			HttpRequest.Builder request = HttpRequest
				.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/kvsnapshot"));
			assertComplete(send(request));
			for (String range : List.of("bytes=100-", "bytes=0-9,20-29", "bytes=999999999-", "bytes=a")) {
				HttpResponse<byte[]> response = send(request.setHeader("Range", range));
				assertThat(response.statusCode()).as(range).isEqualTo(statusOfRange);
				if (statusOfRange == 200) {
					assertComplete(response);
				}
			}
			await("the deletion of the files").until(() -> isEmpty(temporary));
		}
	}

	private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
		return this.http.send(request.build(), BodyHandlers.ofByteArray());
	}

	private static void assertComplete(HttpResponse<byte[]> response) throws Exception {
		assertThat(response.statusCode()).isEqualTo(200);
		byte[] content = Arrays.copyOf(response.body(), response.body().length - CHECKSUM_BYTES);
		assertThat(response.body()).endsWith(MessageDigest.getInstance("SHA-256").digest(content));
	}

	private static boolean isEmpty(Path directory) throws IOException {
		try (Stream<Path> files = Files.list(directory)) {
			return files.findAny().isEmpty();
		}
	}

	@EnableAutoConfiguration
	static class Application {

		@Bean
		KvSnapshotWebEndpoint snapshots(KvServer server, Environment environment) {
			return new KvSnapshotWebEndpoint(server, () -> {
			}, Path.of(environment.getRequiredProperty("temporary")));
		}

	}

}

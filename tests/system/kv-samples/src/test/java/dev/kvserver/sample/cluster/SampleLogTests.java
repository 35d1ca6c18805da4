package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.RestClient;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The log of the application from its start to its end. It runs in a process of its own,
 * since the contexts of other tests also write to the log of this one.
 */
@Timeout(300)
@Tag("integration")
class SampleLogTests {

	@Test
	void logHasTheWritesOfClientsAndNoWarning(@TempDir Path directory) throws Exception {
		Path log = directory.resolve("log");
		try (ChildProcess process = start(log)) {
			assertThat(process.awaitOutput("The store is in")).contains("interceptors [audit]",
					"The store is in memory");
			RestClient web = client(log, "The sample");
			for (String path : List.of("/api/lock", "/api/election")) {
				web.put().uri(path).retrieve().toBodilessEntity();
				await().untilAsserted(() -> assertThat(web.get().uri(path).retrieve().body(String.class))
					.contains("cluster-sample@"));
			}
			web.get().uri("/api/visits").retrieve().toBodilessEntity();
			client(log, "The console").post()
				.uri("/v3/kv/put")
				.body("{\"key\":\"ZmxhZ3MvYQ==\"}")
				.retrieve()
				.toBodilessEntity();
			process.terminate();
		}
		assertThat(log).content().containsPattern("dev.kvserver.audit .*flags/a").doesNotContain(" WARN ", " ERROR ");
	}

	/** Turns off the warnings about slow requests, which depend on the machine. */
	private static ChildProcess start(Path log) {
		return ChildProcess.java(ClusterSampleApplication.class, "-XX:TieredStopAtLevel=1")
			.arguments("--server.port=0", "--kv.server.listen.addresses=localhost:0",
					"--kv.server.warnings.apply-duration=1h", "--kv.server.warnings.request-duration=1h")
			.logTo(log)
			.start();
	}

	private static RestClient client(Path log, String label) throws IOException {
		Pattern url = Pattern.compile(label + ": +(\\S+)");
		return RestClient.create(url.matcher(Files.readString(log)).results().findFirst().orElseThrow().group(1));
	}

}

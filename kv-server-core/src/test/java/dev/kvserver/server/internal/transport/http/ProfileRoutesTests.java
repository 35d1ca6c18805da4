package dev.kvserver.server.internal.transport.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ProfileRoutesTests {

	@ParameterizedTest
	@CsvSource({ "'', goroutine", "goroutine, ProfileRoutesTests", "heap, java.lang.String", "cmdline, java" })
	void profilesContainDataOfTheJvm(String profile, String content) {
		KvHttpResponse response = ask(ProfileRoutes.of(Runnable::run), profile, Map.of()).join();
		assertThat(response.status()).isEqualTo(200);
		assertThat(response.body().toStringUtf8()).contains(content);
	}

	@Test
	@Tag("integration")
	void aRecordingContainsNeitherOptionsNorEnvironmentVariables(@TempDir Path directory) throws IOException {
		KvHttpResponse response = ask(ProfileRoutes.of(Runnable::run), "profile", Map.of("seconds", List.of("1")))
			.join();
		assertThat(response.status()).isEqualTo(200);
		assertThat(response.headers()).containsEntry("Content-Type", "application/octet-stream");
		Path file = Files.write(directory.resolve("profile.jfr"), response.body().toByteArray());
		assertThat(RecordingFile.readAllEvents(file)).isNotEmpty()
			.noneMatch((event) -> event.toString().contains(System.getenv("PATH")))
			.noneMatch((event) -> event.toString().contains(System.getProperty("java.class.path")))
			.noneMatch((event) -> event.getEventType().getName().equals("jdk.SystemProcess"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "0", "-1", "301", "x", "1.5", "99999999999" })
	void aLengthOutOfBoundsIsRefused(String seconds) {
		assertThat(ask(ProfileRoutes.of(Runnable::run), "profile", Map.of("seconds", List.of(seconds))).join().status())
			.isEqualTo(400);
	}

	@Test
	void onlyOneProfileIsCreatedAtATime() {
		Deque<Runnable> tasks = new ArrayDeque<>();
		List<HttpRoute> routes = ProfileRoutes.of(tasks::add);
		CompletableFuture<KvHttpResponse> first = ask(routes, "heap", Map.of());
		assertThat(ask(routes, "goroutine", Map.of()).join().status()).isEqualTo(503);
		tasks.remove().run();
		assertThat(first.join().status()).isEqualTo(200);
		CompletableFuture<KvHttpResponse> second = ask(routes, "goroutine", Map.of());
		tasks.remove().run();
		assertThat(second.join().status()).isEqualTo(200);
	}

	@Test
	void profilesAreNotCreatedOnTheCallersThread() {
		Executor never = (task) -> {
		};
		assertThat(ask(ProfileRoutes.of(never), "heap", Map.of())).isNotDone();
	}

	private static CompletableFuture<KvHttpResponse> ask(List<HttpRoute> routes, String profile,
			Map<String, List<String>> parameters) {
		String path = "/debug/pprof/" + profile;
		HttpRoute route = routes.stream().filter((each) -> each.path().equals(path)).findFirst().orElseThrow();
		return route.handler()
			.handle(new ReceivedRequest("GET", path, parameters, Map.of(), ByteString.EMPTY))
			.toCompletableFuture();
	}

}

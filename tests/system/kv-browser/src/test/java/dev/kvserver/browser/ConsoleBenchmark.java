package dev.kvserver.browser;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.testing.Waiting;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Measures the console with a million keys, and at 10,000 changes a second. It logs its
 * figures. Not part of the build; run it with
 * {@code -Dtest=ConsoleBenchmark -Pall-modules -DargLine=}.
 */
class ConsoleBenchmark {

	private static final Logger logger = LoggerFactory.getLogger(ConsoleBenchmark.class);

	private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(100));

	private static final int RATE = 10_000;

	/** From a click on a folder until the frame after its children have appeared. */
	private static final String OPEN = """
			async (name) => {
				const rows = [...document.querySelectorAll('[role=treeitem]')];
				const row = rows.find((each) => each.innerText.startsWith(name));
				const frame = () => new Promise(requestAnimationFrame);
				const begin = performance.now();
				row.querySelector('.twist').dispatchEvent(new Event('click'));
				while (row.nextElementSibling?.ariaLevel !== '3') {
					await frame();
				}
				await frame();
				const millis = performance.now() - begin;
				row.querySelector('.twist').dispatchEvent(new Event('click'));
				await frame();
				return Math.round(millis);
			}""";

	/** The intervals between the frames of 15 seconds. */
	private static final String FRAMES = """
			async () => {
				const gaps = [];
				for (let last = performance.now(), end = last + 15000; last < end; ) {
					await new Promise(requestAnimationFrame);
					gaps.push(Math.round(performance.now() - last));
					last = performance.now();
				}
				gaps.sort((a, b) => a - b);
				return `p99 ${gaps[Math.floor(0.99 * gaps.length)]} ms, longest ${gaps.at(-1)} ms`;
			}""";

	@AutoClose
	private final ConsoleServer kv = new ConsoleServer();

	@Test
	void foldersOfAMillionKeys() {
		Map<String, Integer> folders = new TreeMap<>(Map.of("large/", 990_000, "medium/", 9_900, "small/", 100));
		folders.forEach((folder, keys) -> put(keys, 0, (i) -> folder + (100 + i % 100) + "/" + i));
		HttpClient http = HttpClient.newHttpClient();
		try (Tab tab = new Tab(this.kv.url()).show("keys").loaded("keys")) {
			for (int round = 0; round < 2; round++) {
				folders.forEach((folder, keys) -> {
					HttpRequest request = HttpRequest.newBuilder(URI.create(this.kv.url() + "api/inspect/children"))
						.POST(HttpRequest.BodyPublishers.ofString("{\"separator\":\"Lw==\",\"prefix\":\"%s\"}"
							.formatted(Base64.getEncoder().encodeToString(folder.getBytes(StandardCharsets.UTF_8)))))
						.build();
					long micros = median(301, () -> {
						long begin = System.nanoTime();
						assertThat(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().statusCode())
							.isEqualTo(200);
						return (System.nanoTime() - begin) / 1_000;
					});
					logger.info("100 children with {} keys: the call takes {} µs, the page {} ms", keys, micros,
							median(11, () -> (Integer) requireNonNull(tab.page.evaluate(OPEN, folder))));
				});
			}
		}
	}

	@Test
	void tenThousandChangesASecond() {
		try (Tab tab = new Tab(this.kv.url())) {
			for (String screen : List.of("live", "live", "keys?prefix=busy/", "overview", "load")) {
				tab.show(screen);
				long begin = System.nanoTime();
				CompletableFuture<Double> rate = CompletableFuture.supplyAsync(() -> {
					put(15 * RATE, RATE, (i) -> "busy/" + i % 5_000);
					return 15e9 * RATE / (System.nanoTime() - begin);
				});
				Object frames = tab.page.evaluate(FRAMES);
				logger.info("{} at {} changes a second: frames {}; {}", screen, Math.round(rate.join()), frames,
						tab.find(".heading p").innerText());
				this.kv.server.admin().compact();
			}
		}
	}

	/** Puts keys at a rate for each second, or 0 for no limit. */
	private void put(int count, int rate, IntFunction<String> key) {
		long begin = System.nanoTime();
		for (int first = 0; first < count; first += 100) {
			CompletableFuture
				.allOf(IntStream.range(first, first + 100)
					.mapToObj((i) -> this.kv.client.putAsync(key.apply(i), VALUE))
					.toArray(CompletableFuture<?>[]::new))
				.join();
			if (rate > 0) {
				Waiting.pause(Duration.ofNanos(Math.max(0, begin + first * 1_000_000_000L / rate - System.nanoTime())));
			}
		}
	}

	private static long median(int count, LongSupplier measure) {
		return LongStream.generate(measure).limit(count).sorted().toArray()[count / 2];
	}

}

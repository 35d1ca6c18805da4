package dev.kvserver.sample.cluster;

import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.KvData;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

import static org.assertj.core.api.Assertions.assertThat;

/** The event stream for browsers. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@AutoConfigureTestKv
@Tag("integration")
class FlagStreamTests {

	private static final int CHANGES = 300;

	private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();

	@Autowired
	private TestKv kv;

	@LocalServerPort
	private int port;

	private InputStream stream;

	private Thread reader;

	@BeforeEach
	void open() throws Exception {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.port + "/api/flags"))
			.header("Accept", "text/event-stream")
			.timeout(Duration.ofSeconds(30))
			.build();
		this.stream = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream()).body();
		BufferedReader text = new BufferedReader(new InputStreamReader(this.stream, StandardCharsets.UTF_8));
		this.reader = new Thread(() -> text.lines()
			.filter((line) -> line.startsWith("data:"))
			.map((line) -> line.substring("data:".length()).strip())
			.forEach(this.messages::add));
		this.reader.setUncaughtExceptionHandler((thread, failure) -> this.messages.add("end"));
		this.reader.start();
	}

	@AfterEach
	void close() throws Exception {
		this.stream.close();
		this.reader.join();
	}

	@Test
	void browserReceivesTheFlagsAfterEachChange() throws Exception {
		awaitFlags("[]"::equals);
		long set = this.kv.put("flags/dark-mode", "on");
		String on = "[{\"name\":\"dark-mode\",\"value\":\"on\",\"revision\":" + set + "}]";
		awaitFlags(on::equals);
		this.kv.delete("flags/dark-mode");
		awaitFlags("[]"::equals);
	}

	@Test
	@KvData("flags.json")
	void browserReceivesExistingFlags() throws Exception {
		awaitFlags((flags) -> flags.contains("dark-mode"));
	}

	@Test
	void streamContinuesAfterAReconnect() throws Exception {
		awaitFlags("[]"::equals);
		this.kv.dropStreams();
		this.kv.put("flags/dark-mode", "off");
		awaitFlags((flags) -> flags.contains("\"value\":\"off\""));
	}

	@Test
	void slowBrowserDoesNotDelayOthersAndReceivesTheCurrentFlags() throws Exception {
		try (Socket slow = new Socket()) {
			slow.setReceiveBufferSize(1_024);
			slow.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), this.port));
			slow.getOutputStream()
				.write("GET /api/flags HTTP/1.0\r\nAccept: text/event-stream\r\n\r\n"
					.getBytes(StandardCharsets.US_ASCII));
			BufferedReader text = new BufferedReader(
					new InputStreamReader(slow.getInputStream(), StandardCharsets.UTF_8));
			while (!text.readLine().startsWith("data:")) {
				// The headers of the response.
			}
			// More than the network buffers can hold.
			String large = "x".repeat(100_000);
			for (int i = 0; i < CHANGES; i++) {
				this.kv.put("flags/large", i + large);
			}
			this.kv.put("flags/last", "on");
			awaitFlags((flags) -> flags.contains("\"last\""));
			long received = text.lines()
				.takeWhile((line) -> !line.contains("\"last\""))
				.filter((line) -> line.startsWith("data:"))
				.count();
			assertThat(received).isLessThan(CHANGES);
		}
	}

	/** Waits for certain flags, and skips others. */
	private void awaitFlags(Predicate<String> condition) throws InterruptedException {
		String flags;
		do {
			flags = this.messages.poll(30, TimeUnit.SECONDS);
			assertThat(flags).as("the next message within 30 s").isNotNull();
		}
		while (!condition.test(flags));
	}

}

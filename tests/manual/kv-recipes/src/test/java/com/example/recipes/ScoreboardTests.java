package com.example.recipes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Browsers of several instances, over HTTP. */
@ExtendWith(OutputCaptureExtension.class)
class ScoreboardTests {

	@RegisterExtension
	final TestKvExtension server = new TestKvExtension();

	@Test
	void browsersOfAllInstancesFollowTheStoreAndCatchUpAfterAShutdown(CapturedOutput output) throws IOException {
		this.server.kv().put("scores/a", "0:0");
		try (ConfigurableApplicationContext staying = start("1h")) {
			Iterator<String> first = connect(staying);
			try (GenericApplicationContext child = new GenericApplicationContext(staying)) {
				child.refresh();
			}
			Iterator<String> second;
			try (ConfigurableApplicationContext leaving = start("1h")) {
				second = connect(leaving);
				readUntil(first, "{'scores/a':'0:0'}");
				readUntil(second, "{'scores/a':'0:0'}");
				leaving.getBean(KvClient.class).put("scores/a", "1:0");
				readUntil(first, "{'scores/a':'1:0'}");
				readUntil(second, "{'scores/a':'1:0'}");
			}
			assertThat(output).contains("Graceful shutdown complete");
			// This would throw if the response was cut off instead of ended.
			second.forEachRemaining((event) -> assertThat(event).contains("1:0"));
			this.server.kv().delete("scores/a");
			this.server.kv().put("scores/b", "0:1");
			readUntil(first, "{'scores/b':'0:1'}");
			assertThat(connect(staying).next()).isEqualTo("{'scores/b':'0:1'}");
		}
	}

	@Test
	void browserThatIsGoneIsForgottenWithoutAChange() throws IOException {
		try (ConfigurableApplicationContext instance = start("50ms")) {
			Scoreboard board = instance.getBean(Scoreboard.class);
			try (Socket browser = connectWithoutReading(instance)) {
				await("the first event").until(() -> browser.getInputStream().read() == '}');
				assertThat(board.browsers()).isOne();
			}
			await("the end of the stream").until(() -> board.browsers() == 0);
		}
	}

	@Test
	void slowBrowsersSkipStatesAndDelayNobody() throws IOException {
		try (ConfigurableApplicationContext instance = start("1h")) {
			List<Socket> stalled = new ArrayList<>();
			// Spring Boot's executor has eight threads by default.
			for (int i = 0; i < 9; i++) {
				stalled.add(connectWithoutReading(instance));
			}
			Iterator<String> quick = connect(instance);
			await("all browsers").until(() -> instance.getBean(Scoreboard.class).browsers() == 10);
			// These states are far more than the buffers of a connection take.
			for (int i = 0; i < 60; i++) {
				String score = i + "x".repeat(500_000);
				this.server.kv().put("scores/a", score);
				readUntil(quick, "{'scores/a':'" + score + "'}");
			}
			this.server.kv().put("scores/a", "final");
			for (Socket browser : stalled) {
				try (browser) {
					assertThat(readUntil(events(browser.getInputStream()), "{'scores/a':'final'}")).isLessThan(60);
				}
			}
		}
	}

	/** No timeout frees the threads that write to stalled browsers. */
	private ConfigurableApplicationContext start(String heartbeat) {
		return Instances.start(this.server, Scoreboard.class, "scoreboard", "scores.heartbeat=" + heartbeat,
				"server.tomcat.connection-timeout=1h");
	}

	private static Iterator<String> connect(ConfigurableApplicationContext instance) throws IOException {
		URLConnection connection = URI.create("http://127.0.0.1:" + port(instance) + "/scores")
			.toURL()
			.openConnection();
		connection.setReadTimeout(120_000);
		return events(connection.getInputStream());
	}

	private static Socket connectWithoutReading(ConfigurableApplicationContext instance) throws IOException {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(instance));
		socket.setSoTimeout(120_000);
		socket.getOutputStream().write("GET /scores HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
		return socket;
	}

	private static int port(ConfigurableApplicationContext instance) {
		return instance.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
	}

	private static Iterator<String> events(InputStream response) {
		return new BufferedReader(new InputStreamReader(response, StandardCharsets.UTF_8)).lines()
			.filter((line) -> line.startsWith("data:"))
			.map((line) -> line.substring("data:".length()).strip().replace('"', '\''))
			.iterator();
	}

	/** Returns the number of events before the expected one. */
	private static int readUntil(Iterator<String> events, String expected) {
		int earlier = 0;
		while (!events.next().equals(expected)) {
			earlier++;
		}
		return earlier;
	}

}

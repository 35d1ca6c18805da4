package dev.kvserver.conformance.v2;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.testing.Waiting;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Hundreds of clients ask for megabytes and read nothing. The JVM exits if it is full.
 */
@Tag("v2")
@Timeout(300)
class V2MemoryTests {

	/** JSON needs six bytes for each of these. */
	private static final String VALUE = "value=" + "\1".repeat(1 << 20);

	private final String host = CommandProcess.randomNetwork() + "1";

	@AutoClose
	private final CommandProcess server = new CommandProcess(this.host, List.of("--enable-v2")).withHeap("192m");

	@Test
	void clientsThatDoNotReadNeverFillTheHeap() throws IOException {
		this.server.start();
		this.server.awaitLog("ready to serve client requests");
		for (int i = 0; i < 3; i++) {
			assertThat(status("PUT /d/" + i, VALUE)).isEqualTo("201");
		}
		for (String line : List.of("GET /d", "GET /d/0", "PUT /d/0?prevValue=x", "PUT /d/0?refresh=true&ttl=999",
				"GET /d?wait=true&recursive=true&stream=true&waitIndex=1", "PUT /d/1")) {
			List<Socket> clients = new ArrayList<>();
			for (int i = 0; i < 200; i++) {
				clients.add(send(line, line.equals("PUT /d/1") ? VALUE : ""));
			}
			Waiting.pause(Duration.ofSeconds(3));
			await(line).until(() -> status("GET /small", "").equals("404"));
			for (Socket client : clients) {
				client.close();
			}
			await(line).until(() -> status("GET /d", "").equals("200"));
		}
		for (int i = 3; i < 30; i++) {
			assertThat(status("PUT /d/" + i, VALUE)).isEqualTo("201");
		}
		assertThat(status("GET /d", "")).isEqualTo("500");
	}

	private String status(String line, String body) throws IOException {
		try (Socket client = send(line, body)) {
			return new String(client.getInputStream().readNBytes(12), UTF_8).replace("HTTP/1.1 ", "");
		}
	}

	private Socket send(String line, String body) throws IOException {
		Socket client = new Socket(this.host, this.server.port());
		client.setSoTimeout(60_000);
		String head = line.replace(" ", " /v2/keys") + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length()
				+ "\r\nContent-Type: application/x-www-form-urlencoded\r\n\r\n";
		try {
			client.getOutputStream().write((head + body).getBytes(UTF_8));
		}
		catch (IOException ex) {
			// The server has evicted it.
		}
		return client;
	}

}

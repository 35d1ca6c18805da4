package dev.kvserver.conformance.v2;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Waiting;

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

	private static final String WATCH = "GET /d?wait=true&recursive=true&stream=true&waitIndex=1";

	private final String host = Ports.reserveNetwork() + "1";

	@AutoClose
	private final CommandProcess server = new CommandProcess(this.host, List.of("--enable-v2", "--v2-prefix=old/"))
		.withHeap("192m");

	@BeforeEach
	void start() {
		this.server.start();
		this.server.awaitLog("ready to serve client requests");
	}

	@Test
	void largeValuesNeverFillTheHeap() throws IOException {
		put(0, 8);
		for (String line : List.of("GET /d", "GET /d/0", "HEAD /d", "PUT /d/0?prevValue=x",
				"PUT /d/0?refresh=true&ttl=999", WATCH, "PUT /d/1")) {
			flood(line, () -> send(line, line.equals("PUT /d/1") ? VALUE : ""));
		}
		for (String line : List.of("GET /d", WATCH)) {
			flood(line, () -> getWithHttp2(line));
		}
		// What a refresh does, without a response that would have to wait for memory.
		flood("ignore_value", () -> send("POST /v3/kv/put", "{\"key\":\"b2xkL2QvMg==\",\"ignore_value\":true}"));
		// This takes the whole budget, so nothing has leaked.
		put(8, 15);
		try (InputStream body = open("/d")) {
			assertThat(body.transferTo(OutputStream.nullOutputStream())).isGreaterThan(15 * 6L * (1 << 20));
		}
		try (Socket stalled = send("GET /d", "")) {
			assertThat(stalled.getInputStream().read()).isEqualTo('H');
			assertThat(status("GET /d/0", "")).as("after the eviction").isEqualTo("200");
			byte[] cut = stalled.getInputStream().readAllBytes();
			assertThat(new String(cut, cut.length - 7, 7, UTF_8)).as("no last chunk").isNotEqualTo("\r\n0\r\n\r\n");
		}
		put(15, 20);
		assertThat(status("GET /d", "")).isEqualTo("500");
	}

	@Test
	void revisionLargerThanTheHeapReachesItsWatchers() throws IOException {
		put(0, 200);
		assertThat(status("DELETE /d?dir=true", "")).isEqualTo("403");
		try (BufferedReader live = lines("/d?wait=true&recursive=true&stream=true")) {
			assertThat(status("DELETE /d?recursive=true", "")).isEqualTo("200");
			assertThat(status("PUT /d/next", "")).isEqualTo("201");
			assertThat(live.readLine()).startsWith("{\"action\":\"delete\",\"node\":{\"key\":\"/d\",");
			assertThat(live.readLine()).contains("/d/next");
		}
		String past = "/d?wait=true&recursive=true&waitIndex=202";
		try (BufferedReader late = lines(past)) {
			assertThat(late.readLine()).contains("delete");
		}
		flood(past, () -> send("GET " + past, ""));
		flood("prev_kv", () -> send("POST /v3/watch", """
				{"create_request":{"key":"AA==","range_end":"AA==","prev_kv":true,"start_revision":202}}"""));
	}

	/** Each file fills a part of the response, so its metadata is in the next one. */
	@Test
	void deletedFilesKeepTheirMetadataAcrossFragments() throws IOException {
		for (int i = 0; i < 25; i++) {
			assertThat(status("PUT /d/%02d?ttl=999".formatted(i), "value=" + "x".repeat((1 << 20) - 10 * i)))
				.isEqualTo("201");
		}
		try (BufferedReader live = lines("/d?wait=true&recursive=true&stream=true")) {
			// From old/d/0 to old/d/9.
			assertThat(status("POST /v3/kv/deleterange", "{\"key\":\"b2xkL2QvMA==\",\"range_end\":\"b2xkL2QvOQ==\"}"))
				.isEqualTo("200");
			for (int i = 0; i < 25; i++) {
				assertThat(live.readLine().replace("xx", "")).contains("/d/%02d".formatted(i), "expiration");
			}
		}
	}

	@Test
	void manySmallKeysNeverFillTheHeap() throws IOException {
		for (int txn = 0; txn < 400; txn++) {
			String puts = IntStream.range(128 * txn, 128 * (txn + 1))
				.mapToObj((i) -> Base64.getEncoder().encodeToString(("old/d/" + i).getBytes(UTF_8)))
				.map((key) -> "{\"requestPut\":{\"key\":\"" + key + "\"}}")
				.collect(Collectors.joining(","));
			assertThat(status("POST /v3/kv/txn", "{\"success\":[" + puts + "]}")).isEqualTo("200");
		}
		for (String line : List.of("GET /d?recursive=true", WATCH)) {
			flood(line, () -> getWithHttp2(line));
		}
	}

	private InputStream open(String path) throws IOException {
		return URI.create("http://" + this.host + ":" + this.server.port() + "/v2/keys" + path).toURL().openStream();
	}

	private BufferedReader lines(String path) throws IOException {
		return new BufferedReader(new InputStreamReader(open(path), UTF_8));
	}

	private void put(int first, int end) throws IOException {
		for (int i = first; i < end; i++) {
			String status = status("PUT /d/" + i, VALUE);
			assertThat(status).as(() -> String.join("\n", this.server.output())).isEqualTo("201");
		}
	}

	private void flood(String line, Client client) throws IOException {
		long sockets = this.server.openSockets();
		List<Socket> clients = new ArrayList<>();
		for (int i = 0; i < 200; i++) {
			clients.add(client.connect());
		}
		Waiting.pause(Duration.ofSeconds(3));
		assertThat(status("GET /small", "")).as(line).isEqualTo("404");
		for (Socket each : clients) {
			each.close();
		}
		// The server still answers them, since they may only have closed their output.
		Waiting.await("the end of " + line).until(this.server::openSockets, (open) -> open <= sockets);
		assertThat(status("GET /d", "")).as(line).isEqualTo("200");
	}

	/** The preface, empty settings, and the method, scheme, authority and path. */
	private Socket getWithHttp2(String line) throws IOException {
		String path = line.replace("GET ", "/v2/keys");
		String fields = "\202\206\1\1x\4" + (char) path.length() + path;
		Socket client = new Socket(this.host, this.server.port());
		client.getOutputStream()
			.write(("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0\0\0" + (char) fields.length() + "\1\5\0\0\0\1"
					+ fields)
				.getBytes(StandardCharsets.ISO_8859_1));
		return client;
	}

	private String status(String line, String body) throws IOException {
		try (Socket client = send(line, body)) {
			return new String(client.getInputStream().readNBytes(12), UTF_8).replace("HTTP/1.1 ", "");
		}
	}

	private Socket send(String line, String body) throws IOException {
		Socket client = new Socket(this.host, this.server.port());
		client.setSoTimeout(60_000);
		String head = line.replaceFirst(" (?!/v3)", " /v2/keys") + " HTTP/1.1\r\nHost: x\r\nContent-Length: "
				+ body.length() + "\r\nContent-Type: application/x-www-form-urlencoded\r\n\r\n";
		try {
			client.getOutputStream().write((head + body).getBytes(UTF_8));
		}
		catch (IOException ex) {
			// The server has evicted it.
		}
		return client;
	}

	private interface Client {

		Socket connect() throws IOException;

	}

}

package dev.kvserver.conformance.cases;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import dev.kvserver.conformance.process.ServerUnderTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Streams of the JSON gateway, and WebSockets (etcd-contract section 4.2). Each row is a
 * script that runs on both servers. The responses must be equal. Each row depends on the
 * previous ones.
 */
@Tag("real-etcd")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
class GatewayStreamCasesTests {

	private final GatewayServers servers = new GatewayServers();

	@BeforeAll
	void requireNewForm() {
		this.servers.requireNewForm();
	}

	@AfterAll
	void close() {
		this.servers.close();
	}

	/**
	 * Steps are {@code say MESSAGE}, {@code hear COUNT} and {@code post PATH BODY},
	 * separated by semicolons.
	 */
	@ParameterizedTest
	@CsvFileSource(resources = "/gateway/websocket.csv", delimiter = '|', quoteCharacter = '`')
	void conversationsAreEtcds(String path, String script) throws Exception {
		List<JsonElement> left = talk(this.servers.reference(), path, script);
		assertThat(talk(this.servers.candidate(), path, script)).isEqualTo(left).isNotEmpty();
	}

	private List<JsonElement> talk(ServerUnderTest server, String path, String script) throws Exception {
		List<JsonElement> heard = new ArrayList<>();
		try (GatewayTalk talk = new GatewayTalk(this.servers.client(), server.port(), path)) {
			for (String step : script.split(";", -1)) {
				String[] words = step.strip().split(" ", 2);
				switch (words[0]) {
					case "say" -> talk.say(words[1]);
					case "hear" -> {
						for (int i = 0; i < Integer.parseInt(words[1]); i++) {
							heard.add(GatewayJson.of(talk.hear()));
						}
					}
					default -> heard.add(new JsonPrimitive(post(server, words[1])));
				}
			}
		}
		return heard;
	}

	private int post(ServerUnderTest server, String pathAndBody) throws Exception {
		return answer(server, pathAndBody).statusCode();
	}

	private HttpResponse<String> answer(ServerUnderTest server, String pathAndBody) throws Exception {
		String[] words = pathAndBody.split(" ", 2);
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + words[0]))
			.POST(HttpRequest.BodyPublishers.ofString(words[1]))
			.build();
		return this.servers.client().send(request, HttpResponse.BodyHandlers.ofString());
	}

	/**
	 * The response to the handshake, without its date and its length, which etcd's random
	 * spaces change.
	 */
	@ParameterizedTest
	@CsvFileSource(resources = "/gateway/handshakes.csv", delimiter = '|', quoteCharacter = '`')
	void handshakesAreAnsweredAsEtcdDoes(String method, String path, String headers) throws Exception {
		List<String> left = handshake(this.servers.reference(), method, path, headers);
		assertThat(handshake(this.servers.candidate(), method, path, headers)).isEqualTo(left).isNotEmpty();
	}

	private static List<String> handshake(ServerUnderTest server, String method, String path, String headers)
			throws Exception {
		try (Socket socket = open(server)) {
			String head = method + ' ' + path + " HTTP/1.1\r\nHost: x\r\n"
					+ ((headers != null) ? headers.replace(";", "\r\n") + "\r\n" : "") + "\r\n";
			socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
			BufferedReader reader = reader(socket);
			List<String> lines = new ArrayList<>();
			for (String line = reader.readLine(); line != null && !line.isEmpty(); line = reader.readLine()) {
				if (!line.startsWith("Date:") && !line.startsWith("Content-Length:")) {
					lines.add(line);
				}
			}
			lines.subList(1, lines.size()).sort(null);
			return lines;
		}
	}

	/**
	 * The watch remains open after the end of the request body. As some clients expect,
	 * each chunk of the response must be a message.
	 */
	@ParameterizedTest
	@CsvFileSource(resources = "/gateway/streams.csv", delimiter = '|', quoteCharacter = '`')
	void streamsAreEtcds(String path, String body, String posts, int chunks) throws Exception {
		List<JsonElement> left = stream(this.servers.reference(), path, body, posts, chunks);
		assertThat(stream(this.servers.candidate(), path, body, posts, chunks)).isEqualTo(left).hasSize(chunks);
	}

	private List<JsonElement> stream(ServerUnderTest server, String path, String body, String posts, int count)
			throws Exception {
		try (Socket socket = open(server)) {
			byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
			String head = "POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + bytes.length + "\r\n\r\n";
			socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
			socket.getOutputStream().write(bytes);
			BufferedReader reader = reader(socket);
			while (!reader.readLine().isEmpty()) {
				// Skips the headers.
			}
			List<JsonElement> chunks = new ArrayList<>();
			chunks.add(chunk(reader));
			if (posts != null) {
				for (String post : posts.split(";", -1)) {
					assertThat(post(server, post.strip())).isEqualTo(200);
				}
			}
			while (chunks.size() < count) {
				chunks.add(chunk(reader));
			}
			return chunks;
		}
	}

	/** The last case by its name, since it enables auth. */
	@Test
	void withoutPermissionNothingIsObserved() throws Exception {
		List<Object> left = observeUnnamed(this.servers.reference());
		assertThat(observeUnnamed(this.servers.candidate())).isEqualTo(left).containsExactly(200, "");
	}

	private List<Object> observeUnnamed(ServerUnderTest server) throws Exception {
		post(server, "/v3/auth/user/add {\"name\":\"root\",\"password\":\"p\"}");
		post(server, "/v3/auth/user/grant {\"user\":\"root\",\"role\":\"root\"}");
		assertThat(post(server, "/v3/auth/enable {}")).isEqualTo(200);
		HttpResponse<String> answer = answer(server, "/v3/election/observe {\"name\":\"ZQ==\"}");
		return List.of(answer.statusCode(), answer.body());
	}

	private static JsonElement chunk(BufferedReader reader) throws Exception {
		char[] chunk = new char[Integer.parseInt(reader.readLine(), 16)];
		for (int at = 0; at < chunk.length;) {
			at += reader.read(chunk, at, chunk.length - at);
		}
		assertThat(reader.readLine()).isEmpty();
		return GatewayJson.of(new String(chunk));
	}

	private static Socket open(ServerUnderTest server) throws Exception {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
		socket.setSoTimeout(20_000);
		return socket;
	}

	private static BufferedReader reader(Socket socket) throws Exception {
		return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
	}

}

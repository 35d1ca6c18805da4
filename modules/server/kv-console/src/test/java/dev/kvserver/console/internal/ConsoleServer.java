package dev.kvserver.console.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import com.google.gson.JsonParser;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A server with the console, and an HTTP client for it. */
record ConsoleServer(KvServer server, HttpClient http) implements AutoCloseable {

	/** The users root and alice, who may only use "a/". Their password is "secret". */
	static final AuthOptions USERS = AuthOptions.builder()
		.bcryptCost(4)
		.declaration(AuthDeclaration.ENABLED.withRole("a", new DeclaredRole(Set.of("a/"), Set.of("a/")))
			.withUser("alice", new DeclaredUser("secret", null, Set.of("a")))
			.withUser("root", new DeclaredUser("secret", null, Set.of("root"))))
		.build();

	private static final HttpClient PLAIN = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/** Allows every origin, as the command does. */
	static PortOptions.Builder port() {
		return PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.httpAccess(HttpAccess.ANY);
	}

	static KvServerOptions.Builder options() {
		return KvServerOptions.builder().port(port().build());
	}

	static ConsoleServer open(KvServerOptions.Builder options, boolean readOnly, KvServerExtensions added) {
		KvServer server = KvServer.open(options.build());
		ServerInternals.of(server).setHttpModules(new HttpModules(new KvConsole(readOnly).webUi(), List.of()));
		server.listen(added);
		return new ConsoleServer(server, PLAIN);
	}

	/** Calls a method of the console, and reads the first message of the response. */
	Reply call(String path, String json, String... headers) throws IOException, InterruptedException {
		HttpResponse<InputStream> response = this.http.send(request("POST", "/console/api/" + path, json, headers),
				BodyHandlers.ofInputStream());
		try (BufferedReader lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8))) {
			return new Reply(response.statusCode(), response.headers(),
					Objects.requireNonNullElse(lines.readLine(), ""));
		}
	}

	/** Logs in, and returns the header with the token. */
	String[] login(String user) throws IOException, InterruptedException {
		String json = call("auth/authenticate", "{\"name\":\"" + user + "\",\"password\":\"secret\"}").body();
		return new String[] { "Grpc-Metadata-Token",
				JsonParser.parseString(json).getAsJsonObject().get("token").getAsString() };
	}

	Reply send(String method, String path, String... headers) throws IOException, InterruptedException {
		HttpResponse<String> response = this.http.send(request(method, path, "", headers), BodyHandlers.ofString());
		return new Reply(response.statusCode(), response.headers(), response.body());
	}

	private HttpRequest request(String method, String path, String body, String... headers) {
		String scheme = (this.server.options().port().tls() != null) ? "https" : "http";
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create(scheme + "://127.0.0.1:" + this.server.port() + path))
			.method(method, BodyPublishers.ofString(body));
		return ((headers.length > 0) ? request.headers(headers) : request).build();
	}

	/** Sends headers that the JDK's client does not allow, and returns the status. */
	int raw(String request, String... headers) throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.server.port())) {
			socket.getOutputStream()
				.write((request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n").getBytes(UTF_8));
			return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
		}
	}

	@Override
	public void close() {
		this.server.close();
	}

	record Reply(int status, HttpHeaders headers, String body) {

		/** The value of a header, empty if it is absent. */
		String header(String name) {
			return this.headers.firstValue(name).orElse("");
		}

	}

}

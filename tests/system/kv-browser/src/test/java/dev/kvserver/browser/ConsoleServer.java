package dev.kvserver.browser;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** A server in memory with the console, and a client with all permissions. */
final class ConsoleServer implements AutoCloseable {

	final KvServer server;

	final KvClient client;

	ConsoleServer() {
		this(options(), false);
	}

	ConsoleServer(KvServerOptions.Builder options, boolean readOnly) {
		this(options, readOnly, 0);
	}

	/** A port other than 0 is for a server that replaces a closed one. */
	ConsoleServer(KvServerOptions.Builder options, boolean readOnly, int port) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
		this.server = KvServer.open(options.port(PortOptions.builder().addresses(List.of(address)).build()).build());
		KvConsole console = requireNonNull(KvConsole.of(this.server.options(), true, readOnly));
		ServerInternals.of(this.server).setHttpModules(new HttpModules(console.webUi(), List.of()));
		this.server.listen();
		this.client = KvClient.builder(this.server.store()).build();
	}

	/** Options with revisions from the clock, as the store of an application has them. */
	static KvServerOptions.Builder options() {
		return KvServerOptions.builder().continueRevisions(true);
	}

	/**
	 * Options with the users root and editor, whose passwords are their names. The editor
	 * may write flags/, and read config/orders/.
	 */
	static KvServerOptions.Builder withUsers() {
		return withUsers("simple");
	}

	/** The same users, with a type of token as in etcd's {@code --auth-token}. */
	static KvServerOptions.Builder withUsers(String token) {
		AuthDeclaration users = AuthDeclaration.ENABLED.withUser("root", new DeclaredUser("root", null, Set.of()))
			.withRole("flags", new DeclaredRole(Set.of("flags/", "config/orders/"), Set.of("flags/")))
			.withUser("editor", new DeclaredUser("editor", null, Set.of("flags")));
		return options().auth(AuthOptions.builder().token(token).bcryptCost(4).declaration(users).build());
	}

	/** Adds the console to a server that is listening, and returns its URL. */
	static String addConsole(KvServer server) {
		server.stopListening();
		ServerInternals.of(server).setHttpModules(new HttpModules(new KvConsole(false).webUi(), List.of()));
		server.listen();
		return url(server);
	}

	private static String url(KvServer server) {
		return "http://localhost:" + server.port() + KvConsole.PATH;
	}

	String url() {
		return url(this.server);
	}

	long revision() {
		return this.server.status().revision();
	}

	/** Makes a call over the JSON gateway, without a login. */
	void post(String path, String json) throws IOException, InterruptedException {
		try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
			URI uri = URI.create("http://localhost:" + this.server.port() + "/v3/" + path);
			HttpResponse<String> response = http.send(
					HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(json)).build(),
					HttpResponse.BodyHandlers.ofString());
			assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
		}
	}

	/** The value of a key as text, {@code null} if there is no such key. */
	@Nullable String get(String key) {
		KvEntry entry = this.client.get(key);
		return (entry != null) ? entry.text() : null;
	}

	/** The keys with a prefix, and their values. */
	Map<ByteString, ByteString> all(String prefix) {
		return this.client.getAll(prefix).stream().collect(Collectors.toMap(KvEntry::key, KvEntry::value));
	}

	@Override
	public void close() {
		this.client.close();
		this.server.close();
	}

}

package dev.kvserver.sample;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.LocalKvServerPort;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

import static org.assertj.core.api.Assertions.assertThat;

/** The users and interceptors of a profile also apply in a test. */
@SpringBootTest(properties = { "KV_ROOT_PASSWORD=first", "KV_EDITOR_PASSWORD=second", "kv.server.auth.bcrypt-cost=4" })
@ActiveProfiles("secure")
@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
class SecureProfileTests {

	/** The key {@code flags/a}. */
	private static final String FLAG = "{\"key\":\"ZmxhZ3MvYQ==\"}";

	private final HttpClient http = HttpClient.newHttpClient();

	@LocalKvServerPort
	private int port;

	@Autowired
	private TestKv kv;

	@Test
	void editorCanOnlyWriteFlagsAndNobodyCanCompact() throws Exception {
		String editor = login("editor", "second");
		assertThat(post("kv/put", FLAG, "")).contains("user name is empty");
		assertThat(post("kv/put", "{\"key\":\"YQ==\"}", editor)).contains("permission denied");
		assertThat(post("kv/put", FLAG, editor)).contains("revision");
		assertThat(this.kv).key("flags/a").hasValue("");
		assertThat(post("kv/compaction", "{\"revision\":1}", login("root", "first"))).contains("permission denied");
	}

	@Test
	void commandsOfThePageLogIn(@Autowired ServerController controller) {
		assertThat(controller.clientPort()).isEqualTo(new ServerController.ClientPort(this.port, false, true));
	}

	private String login(String user, String password) throws Exception {
		return post("auth/authenticate", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, password), "")
			.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
	}

	private String post(String path, String body, String token) throws Exception {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.port + "/v3/" + path))
			.POST(HttpRequest.BodyPublishers.ofString(body));
		if (!token.isEmpty()) {
			request.header("Authorization", token);
		}
		return this.http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
	}

}

package dev.kvserver.sample;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;

import static org.assertj.core.api.Assertions.assertThat;

/** The users and interceptors of the profile {@code secure}. */
@SpringBootTest(properties = { "KV_ROOT_PASSWORD=first", "KV_EDITOR_PASSWORD=second",
		"kv.server.listen.addresses=127.0.0.1:0", "kv.server.auth.bcrypt-cost=4", "sample.coordination.enabled=false" })
@ActiveProfiles("secure")
@DirtiesContext
@Tag("integration")
class SecureProfileTests {

	/** The key {@code flags/a}. */
	private static final String FLAG = "{\"key\":\"ZmxhZ3MvYQ==\"}";

	private final HttpClient http = HttpClient.newHttpClient();

	@Autowired
	private KvServer server;

	@Autowired
	private KvClient client;

	@Test
	void editorCanOnlyWriteFlagsAndNobodyCanCompact() throws Exception {
		String editor = login("editor", "second");
		assertThat(post("kv/put", FLAG, "")).contains("user name is empty");
		assertThat(post("kv/put", "{\"key\":\"YQ==\"}", editor)).contains("permission denied");
		assertThat(post("kv/put", FLAG, editor)).contains("revision");
		assertThat(this.client.get("flags/a")).isNotNull();
		assertThat(post("kv/compaction", "{\"revision\":1}", login("root", "first"))).contains("permission denied");
	}

	@Test
	void commandsOfThePageLogIn(@Autowired ClientPortController controller) {
		assertThat(controller.show()).isEqualTo(new ClientPortController.ClientPort(this.server.port(), false, true));
	}

	private String login(String user, String password) throws Exception {
		return post("auth/authenticate", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, password), "")
			.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
	}

	private String post(String path, String body, String token) throws Exception {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + "/v3/" + path))
			.POST(HttpRequest.BodyPublishers.ofString(body));
		if (!token.isEmpty()) {
			request.header("Authorization", token);
		}
		return this.http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
	}

}

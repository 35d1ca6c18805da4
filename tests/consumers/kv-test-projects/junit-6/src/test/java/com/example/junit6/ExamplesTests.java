package com.example.junit6;

import dev.kvserver.test.KvServerExtension;
import dev.kvserver.test.KvTestServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(60)
class ExamplesTests {

	@RegisterExtension
	static final KvServerExtension etcd = new KvServerExtension();

	Client connect() {
		return Client.builder().endpoints(etcd.endpoint()).build();
	}

	KvTestServer startSecured() {
		return KvTestServer.builder().tls().user("shop", "secret", "shop/").flags("--max-txn-ops=500").start();
	}

	@Test
	void theClientUsesTheServer() throws Exception {
		try (Client client = connect()) {
			client.getKVClient().put(bytes("color"), bytes("blue")).get();
			assertThat(etcd.server().get("color")).isEqualTo("blue");
		}
	}

	@Test
	void theUserOnlyWritesItsOwnKeys() throws Exception {
		try (KvTestServer server = startSecured();
				Client client = Client.builder()
					.endpoints(server.endpoint())
					.sslContext((tls) -> tls.trustManager(server.certificateFile().toFile()))
					.user(bytes("shop"))
					.password(bytes("secret"))
					.build()) {
			client.getKVClient().put(bytes("shop/color"), bytes("blue")).get();
			assertThatThrownBy(() -> client.getKVClient().put(bytes("color"), bytes("blue")).get())
				.hasMessageContaining("permission denied");
		}
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

}

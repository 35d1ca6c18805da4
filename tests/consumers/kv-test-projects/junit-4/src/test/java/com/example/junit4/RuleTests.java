package com.example.junit4;

import java.time.Duration;

import dev.kvserver.test.KvServerRule;
import dev.kvserver.test.KvTestServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import org.junit.Rule;
import org.junit.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

public class RuleTests {

	@Rule
	public final KvServerRule etcd = new KvServerRule(KvTestServer.builder().tls().user("shop", "secret"));

	@Test(timeout = 60_000)
	public void aUserWritesAKeyWithALeaseOverTls() throws Exception {
		KvTestServer server = this.etcd.server();
		try (Client client = Client.builder()
			.endpoints(server.endpoint())
			.sslContext((tls) -> tls.trustManager(server.certificateFile().toFile()))
			.user(bytes("shop"))
			.password(bytes("secret"))
			.build()) {
			long lease = client.getLeaseClient().grant(600).get().getID();
			PutOption option = PutOption.builder().withLeaseId(lease).build();
			client.getKVClient().put(bytes("color"), bytes("blue"), option).get();
			assertThat(server.get("color")).isEqualTo("blue");
			server.advance(Duration.ofSeconds(601));
			assertThat(server.get("color")).isNull();
		}
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

}

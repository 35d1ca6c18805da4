package com.example.boot;

import dev.kvserver.test.KvTestServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@Timeout(60)
class ShopTests {

	static final KvTestServer etcd = KvTestServer.start();

	@DynamicPropertySource
	static void endpoint(DynamicPropertyRegistry properties) {
		properties.add("shop.etcd.endpoint", etcd::endpoint);
	}

	@Test
	void theClientOfTheApplicationUsesTheServer(@Autowired Client client) throws Exception {
		client.getKVClient().put(bytes("color"), bytes("blue")).get();
		assertThat(etcd.get("color")).isEqualTo("blue");
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

}

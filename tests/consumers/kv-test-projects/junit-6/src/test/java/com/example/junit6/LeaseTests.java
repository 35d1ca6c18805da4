package com.example.junit6;

import java.time.Duration;

import dev.kvserver.test.KvServerExtension;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

class LeaseTests {

	@RegisterExtension
	static final KvServerExtension etcd = new KvServerExtension();

	@Test
	void keyEndsWithItsLease() throws Exception {
		try (Client client = Client.builder().endpoints(etcd.endpoint()).build()) {
			ByteSequence key = ByteSequence.from("presence/me", UTF_8);
			long lease = client.getLeaseClient().grant(600).get().getID();
			client.getKVClient().put(key, key, PutOption.builder().withLeaseId(lease).build()).get();

			etcd.server().advance(Duration.ofSeconds(601)); // in place of a sleep

			assertEquals(0, client.getKVClient().get(key).get().getCount());
		}
	}

}

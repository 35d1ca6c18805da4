package com.example.tickets;

import java.time.Duration;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureTestKv
class PresenceTests {

	@Test
	void keyEndsWithItsLease(@Autowired TestKv kv) {
		kv.put("presence/me", "up", kv.grantLease(Duration.ofSeconds(10)));
		kv.advance(Duration.ofSeconds(11));
		assertThat(kv).key("presence/me").doesNotExist();
	}

}

package com.example.outside;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureTestKv
class OutsideApplicationTests {

	@Test
	void testServerHasWhatTheApplicationWrites(@Autowired KvClient client, @Autowired TestKv kv) {
		client.put("flags/dark-mode", "on");
		assertThat(kv).key("flags/dark-mode").hasValue("on");
	}

}

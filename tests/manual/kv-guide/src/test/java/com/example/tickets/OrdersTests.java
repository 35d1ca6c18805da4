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
class OrdersTests {

	@Test
	void orderExpires(@Autowired Orders orders, @Autowired TestKv kv) {
		orders.addTea("1");
		assertThat(orders.addTea("1").count()).isEqualTo(2);
		kv.advance(Duration.ofHours(1));
		assertThat(orders.addTea("1").count()).isEqualTo(1);
	}

}

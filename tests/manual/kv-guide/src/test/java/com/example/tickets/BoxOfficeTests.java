package com.example.tickets;

import java.time.Duration;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.web.server.ResponseStatusException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@SpringBootTest
@AutoConfigureTestKv
class BoxOfficeTests {

	@Autowired
	private BoxOffice boxOffice;

	@Autowired
	private TestKv kv;

	@Test
	void reservationEndsAfterTenMinutes() {
		assertThat(this.boxOffice.reserve("A1", "ada")).isTrue();
		this.kv.advance(Duration.ofMinutes(9));
		assertThat(this.boxOffice.reserve("A1", "bob")).isFalse();
		this.kv.advance(Duration.ofMinutes(1));
		assertThat(this.boxOffice.reserve("A1", "bob")).isTrue();
	}

	@Test
	void nothingIsSoldWithoutMoney() {
		this.kv.put("wallets/ada", "{\"cents\":100}");
		this.boxOffice.reserve("A1", "ada");
		assertThatExceptionOfType(ResponseStatusException.class).isThrownBy(() -> this.boxOffice.buy("A1", "ada"));
		assertThat(this.boxOffice.sold(null).values()).isEmpty();
	}

}

package com.example.recipes;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.spring.boot.test.TestKvExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Two instances that take local tokens of one bucket. */
class ApiLimitTests {

	@RegisterExtension
	final TestKvExtension server = new TestKvExtension();

	@Test
	void localTokensSaveWritesAndExceedTheLimitByABoundedNumber() {
		try (ConfigurableApplicationContext first = start(); ConfigurableApplicationContext second = start()) {
			List<ApiLimit> limits = List.of(first.getBean(ApiLimit.class), second.getBean(ApiLimit.class));
			long before = this.server.kv().revision();
			long admitted = IntStream.range(0, 11_000).filter((call) -> limits.get(call % 2).admit()).count();
			assertThat(admitted).isBetween(10_001L, 10_000L + 2 * 50);
			assertThat(this.server.kv().revision() - before).isLessThan(admitted / 40);
		}
	}

	private ConfigurableApplicationContext start() {
		return Instances.start(this.server, ApiLimit.class, "none", "spring.main.web-application-type=none");
	}

}

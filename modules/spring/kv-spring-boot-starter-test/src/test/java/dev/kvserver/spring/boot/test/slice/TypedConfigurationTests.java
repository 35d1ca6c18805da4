package dev.kvserver.spring.boot.test.slice;

import dev.kvserver.spring.boot.test.KvData;
import dev.kvserver.spring.boot.test.KvTest;
import dev.kvserver.spring.boot.test.TestKv;
import dev.kvserver.spring.config.KvConfig;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A {@link KvConfig} in the test slice. */
@KvTest(properties = { "spring.config.import=kv:", "kv.config.allow=limits", "kv.config.settle-time=0" })
@TestMethodOrder(OrderAnnotation.class)
class TypedConfigurationTests {

	@Autowired
	private KvConfig<Limits> limits;

	@Test
	@Order(1)
	@KvData("classpath:typed.json")
	void valueFollowsTheFixtureAndTheTest(@Autowired TestKv kv) {
		assertThat(this.limits.get().max()).isEqualTo(7);
		kv.put("config/application/limits/max", "8");
		await().until(() -> this.limits.get().max() == 8);
	}

	@Test
	@Order(2)
	@KvData("classpath:mistyped.json")
	void invalidFixtureDoesNotKeepTheValueOfThePreviousMethod() {
		assertThat(this.limits.get().max()).isEqualTo(1);
	}

	@ConfigurationProperties("limits")
	record Limits(@DefaultValue("1") int max) {
	}

}

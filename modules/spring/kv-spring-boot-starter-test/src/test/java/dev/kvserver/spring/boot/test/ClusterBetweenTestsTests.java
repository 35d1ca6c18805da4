package dev.kvserver.spring.boot.test;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Reset;
import dev.kvserver.spring.config.KvConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

import static org.assertj.core.api.Assertions.assertThat;

/** A cluster whose data is not reset. */
@SpringBootTest(classes = AutoConfigureTestKvMembersTests.Application.class,
		properties = { "spring.config.import=kv:", "kv.config.allow=limits", "kv.client.request-timeout=30s" })
@AutoConfigureTestKv(members = 3, reset = Reset.NEVER)
@TestMethodOrder(OrderAnnotation.class)
@DirtiesContext
@Tag("integration")
class ClusterBetweenTestsTests {

	@Test
	@Order(1)
	@KvData("classpath:typed.json")
	void membersAreStoppedAndIsolated(@Autowired KvTestCluster cluster, @Autowired KvConfig<Limits> limits) {
		assertThat(limits.get().max()).isEqualTo(7);
		cluster.isolate(0);
		cluster.stop(1);
	}

	@Test
	@Order(2)
	void nextMethodHasAllMembersAndTheData(@Autowired KvTestCluster cluster) {
		allMembersHaveTheData(cluster);
		cluster.server(2).close();
	}

	/** The last method must not leave a cached context with a missing member. */
	@AfterAll
	static void allMembersHaveTheData(@Autowired KvTestCluster cluster) {
		for (int i = 0; i < 3; i++) {
			assertThat(cluster.server(i).store().get("config/application/limits/max", TestKv.TIMEOUT)).isNotNull();
		}
	}

	@ConfigurationProperties("limits")
	record Limits(int max) {
	}

}

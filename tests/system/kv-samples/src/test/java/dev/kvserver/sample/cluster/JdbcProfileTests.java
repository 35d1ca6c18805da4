package dev.kvserver.sample.cluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.testing.Postgres;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistrar;

import static org.assertj.core.api.Assertions.assertThat;

/** The profile {@code jdbc}, on PostgreSQL. */
@SpringBootTest(properties = { "kv.encryption.secret=bXkgdGVzdHMgc2hhcmUgdGhpcyBvbmUgc2VjcmV0IDEyMw==",
		"spring.datasource.username=" + Postgres.USER, "spring.datasource.password=" + Postgres.PASSWORD })
@ActiveProfiles("jdbc")
@DirtiesContext
@Tag("database")
class JdbcProfileTests {

	@Test
	void storeIsInTheDatabase(@Autowired KvClient client, @Autowired Postgres postgres) {
		client.put("a", "1");
		assertThat(postgres.number("postgres", "SELECT COUNT(*) FROM kv_store WHERE token = 'cluster-sample'")).isOne();
	}

	/** Starts the database before the server, and stops it afterwards. */
	@TestConfiguration(proxyBeanMethods = false)
	static class Database {

		@Bean
		Postgres postgres() {
			return Postgres.create();
		}

		@Bean
		DynamicPropertyRegistrar url(Postgres postgres) {
			return (registry) -> registry.add("spring.datasource.url", () -> postgres.url("postgres"));
		}

	}

}

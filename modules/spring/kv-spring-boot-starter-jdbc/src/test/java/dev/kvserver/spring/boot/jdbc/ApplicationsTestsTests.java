package dev.kvserver.spring.boot.jdbc;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.jdbc.test.autoconfigure.AutoConfigureTestDatabase;
import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistrar;

import static org.assertj.core.api.Assertions.assertThat;

/** Where the store is in the tests of an application whose database is not there. */
class ApplicationsTestsTests {

	private static final String AWAY = "spring.datasource.url=jdbc:postgresql://127.0.0.1:1/production";

	@Test
	@Tag("integration")
	void trainingRunKeepsTheStoreInMemory() throws ClassNotFoundException {
		// Spring reads the property once, and would end the JVM if it saw it.
		Class.forName(DefaultLifecycleProcessor.class.getName());
		SpringProperties.setProperty("spring.context.exit", "onRefresh");
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Shop.class).run("--" + AWAY,
				"--spring.config.import=kv:", "--kv.server.store.type=jdbc",
				"--kv.server.store.jdbc.url=jdbc:postgresql://127.0.0.1:1/kv")) {
			assertThat(context.getBean(KvServer.class).options().store().isDurable()).isFalse();
		}
		finally {
			SpringProperties.setProperty("spring.context.exit", null);
		}
	}

	/** An annotation keeps the store in memory. */
	abstract static class InMemory {

		@Test
		void storeIsInMemory(@Autowired KvServer server, @Autowired KvClient client) {
			assertThat(server.options().store().isDurable()).isFalse();
			assertThat(client.put("a", "1")).isPositive();
		}

	}

	@Nested
	@Tag("integration")
	@SpringBootTest(classes = Shop.class, properties = { AWAY, "spring.config.import=kv:" })
	@AutoConfigureTestKv
	@DirtiesContext
	class WithTestKv extends InMemory {

	}

	@Nested
	@Tag("integration")
	@SpringBootTest(classes = Shop.class,
			properties = { AWAY, "kv.server.store.jdbc.url=jdbc:postgresql://127.0.0.1:1/kv" })
	@AutoConfigureTestDatabase
	@DirtiesContext
	class WithTestDatabase extends InMemory {

	}

	@Nested
	@Tag("integration")
	@SpringBootTest(classes = Shop.class)
	@DirtiesContext
	class WithoutUrl extends InMemory {

	}

	@Nested
	@Tag("integration")
	@JdbcTest(properties = AWAY)
	@ContextConfiguration(classes = Empty.class)
	@DirtiesContext
	class Slice {

		@Test
		void hasNoServer(@Autowired ObjectProvider<KvServer> servers) {
			assertThat(servers.stream()).isEmpty();
		}

	}

	static class Empty {

	}

	/** The test brings a database of its own. */
	abstract static class InDatabase {

		@Test
		void storeIsInTheDatabaseOfTheTest(@Autowired KvClient client, @Autowired JdbcTemplate jdbc) {
			assertThat(client.put("a", "1")).isPositive();
			assertThat(jdbc.queryForObject("SELECT token FROM kv_store", String.class)).isEqualTo("shop");
		}

	}

	@Nested
	@Tag("database")
	@SpringBootTest(classes = { Shop.class, Details.class },
			properties = { AWAY, Shop.SECRET, "spring.config.import=optional:kv:" })
	@DirtiesContext
	class WithConnectionDetails extends InDatabase {

	}

	@Nested
	@Tag("database")
	@SpringBootTest(classes = { Shop.class, Registrar.class }, properties = Shop.SECRET)
	@DirtiesContext
	class WithDynamicProperties extends InDatabase {

	}

	/** Defines the bean that {@code @ServiceConnection} would define. */
	static class Details {

		@Bean
		Postgres postgres() {
			return Postgres.create();
		}

		@Bean
		JdbcConnectionDetails details(Postgres postgres) {
			return new Login(postgres.url(postgres.createDatabase()), Postgres.USER, Postgres.PASSWORD);
		}

	}

	/** Sets the properties when there already are beans. */
	static class Registrar {

		@Bean
		Postgres postgres() {
			return Postgres.create();
		}

		@Bean
		DynamicPropertyRegistrar database(Postgres postgres) {
			String url = postgres.url(postgres.createDatabase());
			return (registry) -> {
				registry.add("spring.datasource.url", () -> url);
				registry.add("spring.datasource.username", () -> Postgres.USER);
				registry.add("spring.datasource.password", () -> Postgres.PASSWORD);
			};
		}

	}

}

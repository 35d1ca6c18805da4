package dev.kvserver.spring.boot.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.github.gavlyukovskiy.boot.jdbc.decorator.DecoratedDataSource;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.TcpProxy;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.util.StringUtils;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** The store connects as the application does, whose own SQL is the control. */
@Tag("database")
class ApplicationsPoolTests {

	private static final String HIKARI = "spring.datasource.hikari.";

	private static final String IMPORT = "spring.config.import=kv:";

	private static final String STORE_CONNECTIONS = " FROM pg_stat_activity WHERE application_name = 'kv-server' "
			+ "AND datname = current_database()";

	@AutoClose
	private static final Postgres postgres = Postgres.create("fsync=off");

	private final String database = postgres.createDatabase();

	private final List<ConfigurableApplicationContext> started = new ArrayList<>();

	@AfterEach
	void allConnectionsEndWithTheirContext() {
		this.started.forEach(ConfigurableApplicationContext::close);
		await().until(() -> count(STORE_CONNECTIONS) == 0);
	}

	@Test
	void rotatedPasswordIsUsedAlsoAfterAnImport() {
		execute("CREATE ROLE rotated LOGIN SUPERUSER PASSWORD 'old'");
		start(Shop.class).close();
		ApplicationContext shop = start(Shop.class, IMPORT, HIKARI + "username=rotated", HIKARI + "password=old");
		assertBothWork(shop);
		execute("ALTER ROLE rotated PASSWORD 'new'");
		shop.getBean(HikariDataSource.class).getHikariConfigMXBean().setPassword("new");
		disconnect("rotated");
		assertBothWork(shop);
	}

	@Test
	void credentialsProviderIsAskedAtEachLogin() {
		execute("CREATE ROLE provided LOGIN SUPERUSER PASSWORD 'old'");
		ApplicationContext shop = start(Provided.class);
		execute("ALTER ROLE provided PASSWORD 'new'");
		shop.getBean(Provided.class).password = "new";
		disconnect("provided");
		assertBothWork(shop);
	}

	@Test
	void tablesBelongToTheRoleOfTemporaryUsers() {
		execute("CREATE ROLE shop", "GRANT ALL ON SCHEMA public TO shop",
				"CREATE ROLE pod1 LOGIN PASSWORD 'p' IN ROLE shop", "CREATE ROLE pod2 LOGIN PASSWORD 'p' IN ROLE shop");
		String role = HIKARI + "connection-init-sql=SET ROLE shop";
		ConfigurableApplicationContext first = start(Shop.class, IMPORT, role, HIKARI + "username=pod1",
				HIKARI + "password=p");
		first.getBean(JdbcTemplate.class).execute("CREATE TABLE orders (id INT)");
		first.getBean(KvClient.class).put("config/shop/greeting", "hello");
		ApplicationContext second = start(Shop.class, IMPORT, "kv.config.allow=greeting", role,
				HIKARI + "username=pod2", HIKARI + "password=p");
		assertThat(second.getEnvironment().getProperty("greeting")).isEqualTo("hello");
		first.close();
		execute("DROP OWNED BY pod1", "DROP ROLE pod1");
		assertThat(count(" FROM pg_tables WHERE tableowner = 'shop'")).isEqualTo(4);
		assertBothWork(second);
	}

	/** Takes 30 seconds, which is the shortest lifetime that HikariCP permits. */
	@Test
	@Tag("failovers")
	void storeMovesToANewServerAfterTheLifetime() throws InterruptedException {
		try (TcpProxy name = new TcpProxy(postgres.port())) {
			String url = HIKARI + "jdbc-url=" + postgres.url(this.database, name.port());
			ApplicationContext old = start(Shop.class, url, HIKARI + "max-lifetime=30000");
			JdbcTemplate jdbc = old.getBean(JdbcTemplate.class);
			assertBothWork(old);
			try (Postgres moved = postgres.laggingStandby()) {
				moved.promote();
				name.move(moved.port());
				await().untilAsserted(() -> assertThat(jdbc.queryForObject("SELECT inet_server_port()", Integer.class))
					.isEqualTo(moved.port()));
				await().until(() -> count(STORE_CONNECTIONS) == 0);
				assertBothWork(old);
				KvOwnership held = start(Shop.class, url).getBean(KvLocks.class).acquire("stock");
				assertThat(old.getBean(KvLocks.class).tryAcquire("stock")).isNull();
				held.close();
				this.started.forEach(ConfigurableApplicationContext::close);
			}
		}
	}

	@Test
	void storeWorksWhileThePoolIsExhaustedWhateverItsTransactionsAre() throws SQLException {
		execute("CREATE SCHEMA \"Stage-1\"");
		ApplicationContext shop = start(Shop.class, HIKARI + "maximum-pool-size=1", HIKARI + "read-only=true",
				HIKARI + "auto-commit=false", HIKARI + "transaction-isolation=TRANSACTION_SERIALIZABLE",
				HIKARI + "schema=Stage-1", "spring.datasource.connection-fetch=lazy");
		try (Connection only = shop.getBean(DataSource.class).getConnection()) {
			assertThat(only.getMetaData().getUserName()).isEqualTo(Postgres.USER);
			execute("SELECT pg_terminate_backend(pid, 30000)" + STORE_CONNECTIONS);
			assertStoreWorks(shop);
		}
		assertThat(count(" FROM \"Stage-1\".kv_store")).isOne();
		assertThat(shop.getBean(MeterRegistry.class).get("hikaricp.connections.max").gauges()).singleElement()
			.satisfies((gauge) -> assertThat(gauge.value()).isOne());
	}

	@Test
	void poolInTheRefreshScopeIsFollowedToItsSuccessor() {
		execute("CREATE ROLE refreshed LOGIN SUPERUSER PASSWORD '" + Postgres.PASSWORD + "'");
		ConfigurableApplicationContext shop = start(Refreshed.class);
		TestPropertyValues.of("spring.datasource.username=refreshed").applyTo(shop);
		shop.getBean(RefreshScope.class).refreshAll();
		await().until(() -> count(STORE_CONNECTIONS + " AND usename <> 'refreshed'") == 0);
		assertBothWork(shop);
	}

	@ParameterizedTest
	@ValueSource(classes = { Shop.class, Qualified.class })
	void startsWithTheStarterOfP6Spy(Class<?> beans) {
		ApplicationContext shop = start(beans, "decorator.datasource.enabled=true",
				"store.pool.jdbc-url=" + postgres.url(this.database), "store.pool.username=" + Postgres.USER,
				"store.pool.password=" + Postgres.PASSWORD);
		assertThat(shop.getBean("dataSource")).isInstanceOf(DecoratedDataSource.class);
		assertBothWork(shop);
		assertThat(count(" FROM kv_store")).isOne();
	}

	@ParameterizedTest
	@ValueSource(classes = { Unpooled.class, OfClass.class, Qualified.class })
	void beanDecidesAboutTheSchemaAndAnImportMustAgree(Class<?> bean) {
		execute("CREATE SCHEMA stage");
		String[] properties = { "store.pool.jdbc-url=" + postgres.url(this.database), "store.pool.schema=stage",
				"store.pool.username=" + Postgres.USER, "store.pool.password=" + Postgres.PASSWORD };
		String[] importing = StringUtils.addStringToArray(properties, IMPORT);
		assertThatException().isThrownBy(() -> start(bean, importing)).withStackTraceContaining("(public.kv_*) to ");
		assertBothWork(start(bean, StringUtils.addStringToArray(importing, HIKARI + "schema=stage")));
		assertThat(count(" FROM stage.kv_store")).isOne();
		assertThat(count(" FROM pg_tables WHERE schemaname = 'public'")).isZero();
	}

	private static void assertBothWork(ApplicationContext shop) {
		await().ignoreExceptions().untilAsserted(() -> shop.getBean(JdbcTemplate.class).execute("SELECT 1"));
		assertStoreWorks(shop);
	}

	private static void assertStoreWorks(ApplicationContext shop) {
		await().ignoreExceptions().until(() -> shop.getBean(KvClient.class).put("a", "1") > 0);
	}

	private void disconnect(String user) {
		assertThat(count(STORE_CONNECTIONS + " AND usename = '" + user + "'")).isPositive();
		execute("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE usename = '" + user + "'");
	}

	private void execute(String... statements) {
		postgres.execute(this.database, statements);
	}

	private long count(String from) {
		return postgres.number(this.database, "SELECT COUNT(*)" + from);
	}

	private ConfigurableApplicationContext start(Class<?> beans, String... properties) {
		ConfigurableApplicationContext context = new SpringApplicationBuilder(Shop.class, beans)
			.properties(Shop.SECRET, "spring.datasource.url=" + postgres.url(this.database),
					"spring.datasource.username=" + Postgres.USER, "spring.datasource.password=" + Postgres.PASSWORD)
			.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
		this.started.add(context);
		return context;
	}

	/** This pool also needs the registry, which has the meters of the server. */
	static class Provided {

		private volatile String password = "old";

		@Bean
		HikariDataSource dataSource(Environment environment, MeterRegistry meters) {
			HikariConfig config = new HikariConfig();
			config.setJdbcUrl(environment.getRequiredProperty("spring.datasource.url"));
			config.setCredentialsProvider(() -> Credentials.of("provided", this.password));
			config.setMetricRegistry(meters);
			return new HikariDataSource(config);
		}

	}

	static class Refreshed {

		@Bean
		static RefreshScope refreshScope() {
			return new RefreshScope();
		}

		@Bean
		@Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
		HikariDataSource dataSource(Environment environment) {
			HikariDataSource pool = new HikariDataSource();
			pool.setJdbcUrl(environment.getRequiredProperty("spring.datasource.url"));
			pool.setUsername(environment.getRequiredProperty("spring.datasource.username"));
			pool.setPassword(Postgres.PASSWORD);
			return pool;
		}

	}

	static class Unpooled {

		@Bean
		DataSource dataSource(Environment environment) {
			UserCredentialsDataSourceAdapter adapter = new UserCredentialsDataSourceAdapter();
			adapter.setTargetDataSource(
					new DriverManagerDataSource(environment.getRequiredProperty("spring.datasource.url")));
			adapter.setUsername(Postgres.USER);
			adapter.setPassword(Postgres.PASSWORD);
			adapter.setSchema("stage");
			return adapter;
		}

	}

	static class OfClass {

		@Bean
		DataSource dataSource(Environment environment) {
			HikariDataSource pool = new HikariDataSource();
			pool.setDataSourceClassName(PGSimpleDataSource.class.getName());
			pool.addDataSourceProperty("url", environment.getRequiredProperty("spring.datasource.url"));
			pool.setUsername(Postgres.USER);
			pool.setPassword(Postgres.PASSWORD);
			pool.setConnectionInitSql("SET search_path = stage");
			return pool;
		}

	}

	/** The example in docs/operate/database.md. */
	static class Qualified {

		@Bean(defaultCandidate = false)
		@KvDataSource
		@ConfigurationProperties("store.pool")
		HikariDataSource storePool() {
			return new HikariDataSource();
		}

	}

}

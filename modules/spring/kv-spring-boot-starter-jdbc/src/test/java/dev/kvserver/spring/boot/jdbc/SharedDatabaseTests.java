package dev.kvserver.spring.boot.jdbc;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.TcpProxy;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.session.SessionRepository;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.StringUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Whole applications on PostgreSQL. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class SharedDatabaseTests {

	private static final String SCRIPT = "dev/kvserver/jdbc/schema-postgresql.sql";

	private static final String NEVER = "kv.server.store.jdbc.initialize-schema=never";

	private static final String[] WEB = { "spring.main.web-application-type=servlet",
			"spring.security.user.password=pw", "kv.cache.shared=true", "management.endpoints.web.exposure.include=*",
			"management.endpoint.health.show-details=always", "management.endpoint.configprops.show-values=always" };

	@AutoClose
	private static final Postgres postgres = Postgres.create();

	private final HttpClient http = HttpClient.newHttpClient();

	private final String database = postgres.createDatabase();

	private final List<ConfigurableApplicationContext> started = new CopyOnWriteArrayList<>();

	private String url = postgres.url(this.database);

	@AfterEach
	void stop(CapturedOutput output) {
		this.started.forEach(ConfigurableApplicationContext::close);
		assertThat(output).doesNotContain(Postgres.PASSWORD);
	}

	@Test
	void instancesShareSessionsLocksCachesAndUsers(CapturedOutput output) throws Exception {
		String[] secured = Stream
			.concat(Stream.of(WEB),
					Stream.of("kv.server.auth.enabled=true", "kv.server.auth.users.root.password=first"))
			.toArray(String[]::new);
		ApplicationContext first = start(secured);
		ApplicationContext second = start(secured);
		String cookie = get(first, "/visits", "Authorization", "Basic dXNlcjpwdw==").headers()
			.firstValue("Set-Cookie")
			.orElseThrow()
			.replaceFirst(";.*", "");
		assertThat(get(second, "/visits", "Cookie", cookie).body()).isEqualTo("user 2");
		KvOwnership held = first.getBean(KvLocks.class).acquire("stock");
		assertThat(second.getBean(KvLocks.class).tryAcquire("stock")).isNull();
		held.close();
		second.getBean(KvLocks.class).acquire("stock").close();
		prices(first).put("tea", 3);
		await().untilAsserted(() -> assertThat(prices(second).get("tea", Integer.class)).isEqualTo(3));
		prices(first).evict("tea");
		await().untilAsserted(() -> assertThat(prices(second).get("tea")).isNull());
		assertThat(call(second, "kv/range", "{\"key\":\"YQ==\"}", "")).contains("user name is empty");
		String token = call(first, "auth/authenticate", "{\"name\":\"root\",\"password\":\"first\"}", "")
			.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
		assertThat(call(second, "kv/range", "{\"key\":\"YQ==\"}", token)).contains("revision");
		assertThat(get(second, "/actuator/health/kv").body()).contains("\"UP\"", "\"instances\":2",
				this.url + " (kv_*)");
		assertThat(second.getBean(MeterRegistry.class).get("kv.database.instances").gauge().value()).isEqualTo(2);
		assertThat(output).contains("store " + this.url).doesNotContain("is private", "does not sync");
	}

	@Test
	void actuatorShowsAnOutageButNoPassword() throws Exception {
		try (TcpProxy proxy = new TcpProxy(postgres.port())) {
			String address = postgres.url(this.database, proxy.port());
			ConfigurableApplicationContext shop = start(StringUtils.addStringToArray(WEB, "kv.server.store.jdbc.url="
					+ address + "?user=" + Postgres.USER + "&password=" + Postgres.PASSWORD));
			MeterRegistry meters = shop.getBean(MeterRegistry.class);
			proxy.redirect(1);
			await().until(() -> get(shop, "/actuator/health/kv").statusCode() == 503);
			for (String path : List.of("health/kv", "kv")) {
				assertThat(get(shop, "/actuator/" + path).body()).contains("\"database\":\"" + address, "\"reason\":\"")
					.doesNotContain(Postgres.PASSWORD);
			}
			assertThat(get(shop, "/actuator/configprops/kv.server").body()).contains("tablePrefix")
				.doesNotContain(Postgres.PASSWORD);
			URI health = URI.create("http://127.0.0.1:" + shop.getBean(KvServer.class).port() + "/health");
			assertThat(
					this.http.send(HttpRequest.newBuilder(health).build(), HttpResponse.BodyHandlers.ofString()).body())
				.contains("\"DATABASE ERROR\"")
				.doesNotContain(address, Postgres.PASSWORD);
			assertThat(get(shop, "/actuator/health/liveness").statusCode()).isEqualTo(200);
			assertThat(get(shop, "/actuator/health/readiness").statusCode()).isEqualTo(200);
			assertThat(meters.get("kv.database.up").gauge().value()).isZero();
			assertThat(meters.get("kv.database.failures").functionCounter().count()).isPositive();
			proxy.redirect(postgres.port());
			await().until(() -> get(shop, "/actuator/health/kv").statusCode() == 200);
			assertThat(meters.get("kv.database.up").gauge().value()).isOne();
			assertThat(meters.getMeters()).filteredOn((meter) -> meter.getId().getName().startsWith("kv.database."))
				.hasSize(7);
			shop.close();
		}
	}

	@Test
	void anotherApplicationIsToldWhatToDo(CapturedOutput output) {
		client(start()).put("a", "1");
		String other = "spring.application.name=billing";
		assertThatException().isThrownBy(() -> start(other));
		assertThat(output)
			.contains("APPLICATION FAILED TO START", "belongs to the application 'shop', and this one is 'billing'")
			.doesNotContain("Fix the directory");
		assertThat(client(start(other, "kv.server.store.jdbc.table-prefix=billing_")).get("a")).isNull();
		assertThat(client(start(other, "kv.server.store.name=shop")).get("a")).isNotNull();
	}

	@Test
	void failuresNameTheProperties(CapturedOutput output) {
		assertThatException().isThrownBy(() -> start("kv.server.store.jdbc.username=nobody"));
		assertThat(output).contains("password authentication failed", "'spring.datasource' or 'kv.server.store.jdbc'");
		assertThatException().isThrownBy(() -> start(NEVER));
		assertThat(output).contains("Run the script " + SCRIPT);
		assertThatException().isThrownBy(() -> start("kv.encryption.secret=", "kv.cache.shared=true"));
		assertThat(output).contains("'kv.encryption.secret' is not set");
	}

	@Test
	void minRevisionLogsWhetherItHadAnEffect(CapturedOutput output) {
		long high = 99_000_000_000_000L;
		assertThat(client(start("kv.server.store.jdbc.min-revision=" + high)).put("a", "1")).isGreaterThan(high);
		assertThat(output).containsPattern("'min-revision' has raised the revision from \\d+ to " + high);

		start("kv.server.store.jdbc.min-revision=4000");
		assertThat(output).contains("'min-revision' 4000 has no effect");
	}

	@Test
	void rollbackThatWouldEvictSessionsIsRefusedAndTheAdvisedQuotaEvictsNone(CapturedOutput output) {
		String servlet = "spring.main.web-application-type=servlet";
		ApplicationContext raised = start(servlet, "kv.server.store.quota=40MB");
		SessionRepository<?> sessions = raised.getBean(SessionRepository.class);
		List<String> guests = Stream.generate(() -> SmallJobTests.addGuest(sessions)).limit(300).toList();

		assertThatException().isThrownBy(() -> start("kv.server.store.quota=4MB"));

		assertThat(output).contains("APPLICATION FAILED TO START", "would lower the quota of all instances to 4 MB");
		long advised = Long.parseLong(find(output, "to at least (\\d+)MB"));
		assertThatException().isThrownBy(() -> start("kv.server.store.quota=" + (advised - 1) + "MB"));
		start("kv.server.store.quota=" + advised + "MB");
		MeterRegistry meters = raised.getBean(MeterRegistry.class);
		Gauge limit = meters.get("kv.budget.limit").tag("feature", "sessions").gauge();
		await("the lower budget").until(() -> limit.value() < advised << 20);
		assertThat(meters.get("kv.budget.used").tag("feature", "sessions").gauge().value())
			.as("eviction begins at nine tenths")
			.isBetween(0.75 * limit.value(), 0.9 * limit.value());
		SmallJobTests.addGuest(sessions);
		assertThat(guests).allMatch((id) -> sessions.findById(id) != null);
		assertThat(meters.get("kv.store.live.ratio").gauge().value()).isBetween(0.5, 0.675);
	}

	@Test
	void largeHeapWithoutAQuotaLogsTheLineToAdd(CapturedOutput output) {
		String large = "kv.server.memory=256MB";
		try (ConfigurableApplicationContext small = start("kv.server.memory=128MB")) {
			start(large).close();
			assertThat(small.getBean(KvServer.class).status().space().quota()).isEqualTo(44 << 20);
		}
		start(large, "kv.server.store.quota=44MB").close();
		assertThat(output).doesNotContain("No quota is set");

		start(large).close();

		String line = find(output, "No quota is set.*: (kv.server.store.quota=\\d+MB)");
		assertThat(start(large, line).getBean(KvServer.class).status().space().quota()).isGreaterThan(80 << 20);
		assertThat(output).containsOnlyOnce("No quota is set");
	}

	private static String find(CapturedOutput output, String pattern) {
		return Pattern.compile(pattern).matcher(output).results().findFirst().orElseThrow().group(1);
	}

	@Test
	void scriptsRunBeforeTheServerOpens() {
		client(start(NEVER, "spring.sql.init.mode=always", "spring.sql.init.schema-locations=classpath:" + SCRIPT))
			.put("a", "1");
	}

	@Test
	void flywayCanCreateTheTables(@TempDir Path migrations) throws IOException {
		Files.write(migrations.resolve("V1__kv.sql"), new ClassPathResource(SCRIPT).getContentAsByteArray());
		client(start(NEVER, "spring.flyway.enabled=true", "spring.flyway.locations=filesystem:" + migrations)).put("a",
				"1");
	}

	@Test
	void importLeavesAnEmptyDatabaseToFlywayAndReadsItLater(@TempDir Path migrations) throws IOException {
		Files.writeString(migrations.resolve("V1__orders.sql"), "CREATE TABLE orders (id INT)");
		ConfigurableApplicationContext first = start("spring.config.import=kv:", "spring.flyway.enabled=true",
				"spring.flyway.locations=filesystem:" + migrations);
		client(first).put("config/shop/greeting", "hello");
		first.close();
		ApplicationContext second = start("spring.config.import=kv:", "kv.config.allow=greeting",
				"kv.config.watch=false");
		assertThat(second.getEnvironment().getProperty("greeting")).isEqualTo("hello");
		assertThatException().isThrownBy(() -> start(application().initializers((context) -> context.getBeanFactory()
			.registerSingleton("details", new Login(postgres.url("postgres"), Postgres.USER, Postgres.PASSWORD))),
				"spring.config.import=kv:"))
			.withStackTraceContaining("The database has changed");
	}

	@Test
	void importDecryptsThePasswordOfTheDatabase() {
		client(start()).put("config/shop/greeting", "hello");
		String password = "password={cipher}" + new EncryptorFactory().create("key").encrypt(Postgres.PASSWORD);
		for (String owner : List.of("spring.datasource.", "kv.server.store.jdbc.")) {
			ApplicationContext shop = start("spring.config.import=kv:", "kv.config.allow=greeting", "encrypt.key=key",
					owner + password);
			assertThat(shop.getEnvironment().getProperty("greeting")).isEqualTo("hello");
		}
	}

	@Test
	void importRefusesACopyThatOnlyAProfileNames(@TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application-prod.properties"),
				"kv.server.store.jdbc.copy-dir=target/copy");
		assertThatException()
			.isThrownBy(() -> start("spring.config.import=kv:", "spring.profiles.active=prod",
					"spring.config.additional-location=" + directory.toUri()))
			.withStackTraceContaining("The directory of the copy was set after");
	}

	@Test
	void importRefusesAQuotaThatAProfileOverrides(@TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"),
				"kv.server.store.quota=20MB\nspring.config.import=kv:");
		Files.writeString(directory.resolve("application-prod.properties"), "kv.server.store.quota=30MB");
		assertThatException().isThrownBy(
				() -> start("spring.profiles.active=prod", "spring.config.additional-location=" + directory.toUri()))
			.withStackTraceContaining("The quota has changed after");
	}

	@Test
	void allReplicasCanRestoreTheSameSnapshot(@TempDir Path directory) throws IOException {
		Path snapshot = directory.resolve("snapshot.db");
		try (KvServer source = KvServer.open(KvServerOptions.builder().build());
				KvClient client = KvClient.builder(source.store()).build()) {
			client.put("config/shop/greeting", "hello");
			source.saveSnapshot(snapshot);
		}
		String[] restore = { "kv.server.store.restore-from=" + snapshot, "kv.server.store.restore-bump-revision=1000",
				"kv.config.allow=greeting" };
		// The import reads the snapshot, but leaves the tables to the context.
		assertThatException().isThrownBy(() -> start(application().initializers((context) -> {
			throw new IllegalStateException(context.getEnvironment().getProperty("greeting"));
		}), StringUtils.addStringToArray(restore, "spring.config.import=kv:"))).withMessage("hello");
		assertThat(postgres.number(this.database, "SELECT COUNT(*) FROM pg_tables WHERE schemaname = 'public'"))
			.isZero();
		CompletableFuture<ApplicationContext> first = CompletableFuture.supplyAsync(() -> start(restore),
				(task) -> new Thread(task).start());
		ApplicationContext second = start(StringUtils.addStringToArray(restore, "spring.config.import=kv:"));
		assertThat(second.getEnvironment().getProperty("greeting")).isEqualTo("hello");
		assertThat(client(first.join()).put("a", "1")).isGreaterThan(1000);
		assertThat(client(start(restore)).get("a")).isNotNull();
	}

	@Test
	void loneReplicaRestoresTheSnapshotThatItHasImported(@TempDir Path directory) throws IOException {
		Path snapshot = directory.resolve("snapshot.db");
		try (KvServer source = KvServer.open(KvServerOptions.builder().build());
				KvClient client = KvClient.builder(source.store()).build()) {
			client.put("a", "1");
			source.saveSnapshot(snapshot);
		}
		ApplicationContext shop = start("kv.server.store.restore-from=" + snapshot, "spring.config.import=kv:",
				"kv.config.allow=greeting");
		assertThat(client(shop).get("a")).isNotNull();
		client(shop).put("config/shop/greeting", "hello");
		await().until(() -> "hello".equals(shop.getEnvironment().getProperty("greeting")));
	}

	@Test
	void aBeanCanNameTheDatabase() {
		StoreOptions store = StoreOptions.builder()
			.database(JdbcDatabase.builder(new DriverManagerDataSource(this.url, Postgres.USER, Postgres.PASSWORD))
				.build())
			.build();
		this.url = "";
		client(start(
				application().initializers((context) -> context.getBeanFactory().registerSingleton("store", store))))
			.put("a", "1");
		assertThat(postgres.number(this.database, "SELECT COUNT(*) FROM kv_store WHERE token = 'shop'")).isOne();
	}

	/** The rule and the remedy in docs/develop/data.md. */
	@Test
	void writeDoesNotJoinATransactionButCanFollowItsCommit() {
		ApplicationContext shop = start(application().sources(AfterCommit.class));
		KvClient client = shop.getBean(KvClient.class);
		TransactionTemplate transactions = shop.getBean(TransactionTemplate.class);
		transactions.executeWithoutResult((transaction) -> {
			client.put("mails/1", "direct");
			shop.publishEvent("rolled back");
			transaction.setRollbackOnly();
		});
		transactions.executeWithoutResult((transaction) -> {
			shop.publishEvent("committed");
			assertThat(client.getAll("mails/")).hasSize(1);
		});
		assertThat(client.getAll("mails/")).map(KvEntry::text).containsExactly("direct", "committed");
	}

	private static SpringApplicationBuilder application() {
		return new SpringApplicationBuilder(Shop.class);
	}

	private ConfigurableApplicationContext start(String... properties) {
		return start(application(), properties);
	}

	private ConfigurableApplicationContext start(SpringApplicationBuilder application, String... properties) {
		ConfigurableApplicationContext context = application
			.properties(Shop.SECRET, "spring.datasource.url=" + this.url, "spring.datasource.username=" + Postgres.USER,
					"spring.datasource.password=" + Postgres.PASSWORD)
			.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
		this.started.add(context);
		return context;
	}

	private static KvClient client(ApplicationContext context) {
		return context.getBean(KvClient.class);
	}

	private static Cache prices(ApplicationContext context) {
		return requireNonNull(context.getBean(CacheManager.class).getCache("prices"));
	}

	private HttpResponse<String> get(ApplicationContext context, String path, String... header) throws Exception {
		HttpRequest.Builder request = HttpRequest.newBuilder(
				URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path));
		return this.http.send(((header.length > 0) ? request.headers(header) : request).build(),
				HttpResponse.BodyHandlers.ofString());
	}

	private String call(ApplicationContext context, String method, String body, String token) throws Exception {
		HttpRequest.Builder request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + context.getBean(KvServer.class).port() + "/v3/" + method))
			.POST(HttpRequest.BodyPublishers.ofString(body));
		return this.http
			.send((token.isEmpty() ? request : request.header("Authorization", token)).build(),
					HttpResponse.BodyHandlers.ofString())
			.body();
	}

	static class AfterCommit {

		private final KvClient client;

		AfterCommit(KvClient client) {
			this.client = client;
		}

		@TransactionalEventListener
		void committed(String mail) {
			this.client.put("mails/" + mail, mail);
		}

	}

}

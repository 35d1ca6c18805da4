package dev.kvserver.flood;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The default limits of sessions and caches, on each kind of store. */
@Tag("floods")
@Timeout(600)
class SharesTests {

	private static final String SMALL = "kv.server.store.quota=4MB";

	private final String network = Ports.reserveNetwork();

	private final Deque<AutoCloseable> started = new ArrayDeque<>();

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable each : this.started) {
			each.close();
		}
	}

	/** Here, the heap is the limit. */
	@Test
	void inMemory() throws Exception {
		check(start(Shop.class, 1, "kv.server.memory=52MB"));
	}

	@Test
	void onADisk(@TempDir Path directory) throws Exception {
		check(start(Shop.class, 1, SMALL, "kv.server.store.data-dir=" + directory));
	}

	@Test
	void onADatabase() throws Exception {
		Postgres postgres = Postgres.create("fsync=off");
		this.started.push(postgres);
		check(start(Shop.class, 1, SMALL, "kv.server.store.type=jdbc",
				"kv.server.store.jdbc.url=" + postgres.url(postgres.createDatabase()),
				"kv.server.store.jdbc.username=" + Postgres.USER,
				"kv.server.store.jdbc.password=" + Postgres.PASSWORD));
	}

	@Test
	void onAMember(@TempDir Path directory) throws Exception {
		startInCluster(Server.class, 1, 2, directory);
		check(startInCluster(Shop.class, 2, 2, directory));
	}

	@Test
	void onAForwardingInstance(@TempDir Path directory) throws Exception {
		startInCluster(Server.class, 1, 1, directory);
		check(startInCluster(Shop.class, 2, 1, directory));
	}

	@Test
	void asAClientWhoMayOnlyUseItsNamespace() throws Exception {
		start(Server.class, 1, SMALL, "kv.server.auth.enabled=true", "kv.server.auth.users.root.password=of-root",
				"kv.server.auth.users.shop.password=of-shop", "kv.server.auth.users.shop.roles=shop",
				"kv.server.auth.roles.shop.read=shop/", "kv.server.auth.roles.shop.write=shop/");
		check(start(Shop.class, 2, "kv.server.mode=external", "kv.client.endpoints=http://" + this.network + "1:23790",
				"kv.client.namespace=shop/", "kv.client.username=shop", "kv.client.password=of-shop"));
	}

	private ConfigurableApplicationContext startInCluster(Class<?> application, int host, int voters, Path directory) {
		return start(application, host, SMALL, "kv.server.name=m" + host, "kv.cluster.size=" + voters,
				"kv.cluster.members=m1=http://%1$s1:23800,m2=http://%1$s2:23800".formatted(this.network),
				"kv.server.store.data-dir=" + directory.resolve("m" + host));
	}

	private ConfigurableApplicationContext start(Class<?> application, int host, String... properties) {
		ConfigurableApplicationContext context = new SpringApplicationBuilder(application)
			.properties("server.address=127.0.0.1", "server.port=0",
					"kv.server.listen.addresses=" + this.network + host + ":23790",
					"kv.session.enabled=" + (application == Shop.class), "kv.cache.caches.prices.shared=true")
			.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
		this.started.push(context);
		return context;
	}

	private static void check(ConfigurableApplicationContext context) {
		Shop shop = context.getBean(Shop.class);
		// The limit of the caches is 3/16 of the store.
		Cache prices = requireNonNull(context.getBean(CacheManager.class).getCache("prices"));
		await("a cached value").until(() -> {
			prices.put("a", "x".repeat(100_000));
			return !shop.client.getAll("caches/values/").isEmpty();
		});
		await("a measurement").until(() -> shop.meter("used", "caches") > 100_000);
		int percent = (int) (shop.meter("limit", "caches") * 16 / 3 / 100);
		prices.clear();

		loginsTakeTheRoomOfEmptyFeatures(shop, percent);
		crawlerBesideOwnDataIsEvicted(shop, percent);
		assertThat(shop.meter("refusals", "sessions")).isZero();
	}

	private static void loginsTakeTheRoomOfEmptyFeatures(Shop shop, int percent) {
		List<String> logins = Stream.generate(() -> visit(shop.sessions, percent, true)).limit(55).toList();
		assertThat(logins).allMatch(shop::hasSession);
		logins.forEach(shop.sessions::deleteById);
	}

	private static void crawlerBesideOwnDataIsEvicted(Shop shop, int percent) {
		IntStream.range(0, 40).forEach((key) -> shop.client.put("articles/" + key, "x".repeat(percent)));
		String login = visit(shop.sessions, percent, true);
		String crawled = visit(shop.sessions, percent, false);
		IntStream.range(0, 80).forEach((request) -> visit(shop.sessions, percent, false));
		assertThat(shop.hasSession(crawled)).isFalse();
		assertThat(List.of(login, visit(shop.sessions, percent, true))).allMatch(shop::hasSession);
	}

	private static <S extends Session> String visit(SessionRepository<S> sessions, int bytes, boolean logsIn) {
		S session = sessions.createSession();
		session.setAttribute("cart", new byte[bytes]);
		if (logsIn) {
			session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
		}
		sessions.save(session);
		return session.getId();
	}

	@EnableAutoConfiguration
	static class Server {

	}

	@EnableAutoConfiguration
	@EnableCaching
	static class Shop {

		private final KvClient client;

		private final SessionRepository<?> sessions;

		private final MeterRegistry meters;

		Shop(KvClient client, SessionRepository<?> sessions, MeterRegistry meters) {
			this.client = client;
			this.sessions = sessions;
			this.meters = meters;
		}

		boolean hasSession(String id) {
			return this.sessions.findById(id) != null;
		}

		double meter(String name, String feature) {
			return this.meters.get("kv.budget." + name)
				.tag("feature", feature)
				.meter()
				.measure()
				.iterator()
				.next()
				.getValue();
		}

	}

}

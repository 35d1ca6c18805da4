package dev.kvserver.flood;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.api.KvException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.listener.KvQueueListener;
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
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The default limits of sessions, caches and queues, on each kind of store. */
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
			.properties("server.address=127.0.0.1", "server.port=0", "kv.lock.time-to-live=10m",
					"kv.server.listen.addresses=" + this.network + host + ":23790",
					"kv.session.enabled=" + (application == Shop.class), "logging.level.dev.kvserver.client.queue=off")
			.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
		this.started.push(context);
		return context;
	}

	private static void check(ConfigurableApplicationContext context) throws InterruptedException {
		Shop shop = context.getBean(Shop.class);
		// The limit of the queues is 3/16 of the store.
		shop.mails.add("x".repeat(100_000));
		await("a measurement").until(() -> shop.meter("used", "queues") > 100_000);
		int percent = (int) (shop.meter("limit", "queues") * 16 / 3 / 100);
		shop.mails.take().acknowledge();

		loginsTakeTheRoomOfEmptyFeatures(shop, percent);
		crawlerBesideOwnDataIsEvicted(shop, percent);
		failedItemsStayWithinTheLimit(shop, percent);
		fullQueueDrainsIntoAnother(shop, percent);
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

	private static void failedItemsStayWithinTheLimit(Shop shop, int percent) throws InterruptedException {
		// Even short reasons of this many items would exceed the limit.
		List<String> ids = Stream.generate(() -> shop.mails.add("x")).limit(percent / 100).toList();
		fill(shop.mails, percent);
		for (int item = 0; item < ids.size(); item++) {
			shop.mails.take().fail(new IOException("The service is down. ".repeat(100)));
		}
		assertThat(shop.mails.statistics().failed()).isEqualTo(ids.size());
		assertThat(shop.mails.failure(ids.get(0))).isNotNull();
		assertThat(ids).anyMatch((id) -> shop.mails.failure(id) == null);
		assertThat(shop.meter("used", "queues")).isLessThan(shop.meter("limit", "queues"));
		assertThat(shop.hasSession(visit(shop.sessions, percent, true))).isTrue();
		shop.client.deleteAll("queues/mails/");
	}

	private static void fullQueueDrainsIntoAnother(Shop shop, int percent) {
		fill(shop.orders, percent);
		fill(shop.orders, percent / 20);
		fill(shop.orders, 1);
		long imported = shop.orders.size();
		shop.imported.countDown();
		await("the last order").until(() -> shop.orders.size() == 0);
		assertThat(shop.invoices.size()).isPositive().isEqualTo(imported);
	}

	private static void fill(KvQueue<String> queue, int itemBytes) {
		assertThatExceptionOfType(KvException.class)
			.isThrownBy(() -> IntStream.range(0, 10_000).forEach((item) -> queue.add("x".repeat(itemBytes))))
			.withMessageContaining("kept for workers");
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

		private final CountDownLatch imported = new CountDownLatch(1);

		private final KvClient client;

		private final SessionRepository<?> sessions;

		private final MeterRegistry meters;

		private final KvQueue<String> mails;

		private final KvQueue<String> orders;

		private final KvQueue<String> invoices;

		Shop(KvClient client, SessionRepository<?> sessions, MeterRegistry meters, KvQueues queues, KvTemplate kv) {
			this.client = client;
			this.sessions = sessions;
			this.meters = meters;
			this.mails = queues.queue("mails", kv.codec(String.class), 1);
			this.orders = queues.queue("orders", kv.codec(String.class));
			this.invoices = queues.queue("invoices", kv.codec(String.class));
		}

		@KvQueueListener(value = "orders", maxAttempts = "1")
		void bill(String order) throws InterruptedException {
			this.imported.await();
			this.invoices.add(Integer.toString(order.length()));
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

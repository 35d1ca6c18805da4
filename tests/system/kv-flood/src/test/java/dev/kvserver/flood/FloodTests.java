package dev.kvserver.flood;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.LeakCheck;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Anonymous visitors flood an application with sessions, large cache values and new rate
 * limits, while its {@link Users} go on and an instance restarts.
 * {@code -Dkv.flood.seconds} sets the least duration of each flood. The logs of the
 * instances are in {@code target}.
 */
@Timeout(value = 1, unit = TimeUnit.HOURS)
class FloodTests {

	private static final Logger logger = LoggerFactory.getLogger(FloodTests.class);

	private static final Duration TIME = Duration.ofSeconds(Long.getLong("kv.flood.seconds", 30));

	/**
	 * A short flood needs a smaller quota to fill, and ends before the second JIT
	 * compiler saves time.
	 */
	private static final boolean SHORT = TIME.toMinutes() < 5;

	/** On two cores, a start beside the full flood takes longer than a short run. */
	private static final Duration PAUSE_DURING_RESTART = Duration.ofSeconds(SHORT ? 1 : 0);

	private static final List<String> EVICTING = List.of("sessions", "caches");

	/** So many visitors arrive while every other user fills in the login form. */
	private int visitsWhileTyping = 100;

	private final String network = Ports.reserveNetwork();

	private final List<Instance> started = new ArrayList<>();

	/** The instances to which a load balancer would send requests. */
	private final List<Instance> serving = new CopyOnWriteArrayList<>();

	private final Flood flood = new Flood(this.serving, SHORT ? 8 : 32);

	private final Users users = new Users();

	private int rounds;

	@AfterEach
	void close() throws InterruptedException {
		for (Instance instance : this.started) {
			instance.kill();
		}
		this.flood.end();
		logger.info("{}; {}", this.flood, this.users);
	}

	/** The store would end with its process, so its client is the one that restarts. */
	@Test
	@Tag("more-integration")
	void inMemory() throws Exception {
		String address = this.network + "1:23790";
		start("server", 1, "--kv.server.listen.addresses=" + address);
		start("client", 2, "--kv.server.mode=external", "--kv.client.endpoints=http://" + address);
		flood("client-restarted");
	}

	@Test
	@Tag("floods")
	void onThreeMembers(@TempDir Path directory) throws Exception {
		String members = "m1=http://%1$s1:23800,m2=http://%1$s2:23800,m3=http://%1$s3:23800".formatted(this.network);
		for (int member = 1; member <= 3; member++) {
			// A short flood would take too long to fill the default limit of sessions.
			start("member-" + member, member, "--kv.server.name=m" + member, "--kv.cluster.members=" + members,
					"--kv.server.listen.addresses=" + this.network + member + ":23790",
					"--kv.server.store.data-dir=" + directory.resolve("m" + member),
					"--kv.server.store.quota=" + (SHORT ? "48MB" : "96MB"),
					"--kv.client.budgets.sessions=" + (SHORT ? "9MB" : ""));
		}
		flood("member-3-restarted");
	}

	@Test
	@Tag("floods")
	void onADatabase() throws Exception {
		try (Postgres postgres = Postgres.create("fsync=off")) {
			String url = postgres.url(postgres.createDatabase());
			for (int host = 1; host <= 2; host++) {
				start("database-" + host, host, "--kv.server.listen.enabled=false", "--kv.server.store.type=jdbc",
						"--kv.server.store.jdbc.url=" + url, "--kv.server.store.jdbc.username=" + Postgres.USER,
						"--kv.server.store.jdbc.password=" + Postgres.PASSWORD);
			}
			flood("database-2-restarted");
		}
	}

	/** The limits leave most of the quota to the history. */
	@Test
	@Tag("floods")
	void onEtcd(@TempDir Path directory) throws Exception {
		String url = "http://" + this.network + "1:23790";
		ChildProcess etcd = ChildProcess
			.of(System.getProperty("kv.etcd", "../kv-conformance/etcd/bin/etcd"), "--data-dir=" + directory,
					"--listen-client-urls=" + url, "--advertise-client-urls=" + url,
					"--listen-peer-urls=http://" + this.network + "1:23800", "--quota-backend-bytes=" + (1 << 30),
					"--auto-compaction-retention=5s")
			.logTo(Path.of("target", "etcd.log"))
			.start();
		try (etcd) {
			for (int host = 1; host <= 2; host++) {
				start("etcd-client-" + host, host, "--kv.server.mode=external", "--kv.client.endpoints=" + url,
						"--kv.client.budgets.sessions=9MB", "--kv.client.budgets.caches=9MB");
			}
			flood("etcd-client-2-restarted");
		}
	}

	private void start(String name, int host, String... arguments) throws IOException {
		this.started.add(new Instance(name, this.network + host, SHORT ? 1 : 4, List.of(arguments)));
	}

	private void flood(String restartedName) throws Exception {
		for (Instance instance : this.started) {
			await("the start of " + instance).until(instance::hasStarted);
			this.serving.add(instance);
		}
		Instance first = this.serving.get(0);
		LeakCheck leaks = first.leakCheck();
		if (SHORT) {
			// The application's data takes the share that the rate limits of a long flood
			// would fill.
			double share = await("a limit").until(() -> first.budget("limit", "caches"), (bytes) -> bytes > 0);
			this.users.work(first, "import/" + (long) share);
		}
		this.users.logInEarly(first);
		this.users.settle(first);
		await("a leader").until(() -> leads(first));
		this.users.round(first, first, () -> {
		});
		long beginNanos = System.nanoTime();
		this.flood.start();
		useUntil(() -> System.nanoTime() - beginNanos >= TIME.toNanos() / 4);
		Instance restarted = restartLast(restartedName);
		useUntil(() -> EVICTING.stream().allMatch(this::isEvicted));
		// The crawlers have only displaced each other. Visitors who return also displace
		// idle carts.
		this.users.checkCarts(restarted);
		this.flood.keepCookies();
		this.users.competeWith(this.flood::visits);
		this.visitsWhileTyping = Users.VISITS_SURVIVED / 3;
		await("the restarted instance as the leader").until(() -> {
			this.serving.stream().filter((other) -> other != restarted).forEach(this::stepDown);
			return leads(restarted);
		});
		this.serving.forEach((instance) -> round());
		useUntil(() -> System.nanoTime() - beginNanos >= TIME.toNanos());
		this.flood.end();
		logger.info("{} visitors in {} s", this.flood.visits(),
				Duration.ofNanos(System.nanoTime() - beginNanos).toSeconds());
		this.users.checkLogins(restarted);
		this.serving.forEach(FloodTests::checkBudgets);
		this.started.forEach(FloodTests::checkLog);
		// The other instances are the clients of the first one's ports.
		for (Instance other : this.serving.subList(1, this.serving.size())) {
			other.kill();
		}
		leaks.assertNothingIsLeft();
	}

	private boolean leads(Instance instance) {
		return Boolean.parseBoolean(this.users.work(instance, "lead"));
	}

	private void stepDown(Instance instance) {
		this.users.work(instance, "step-down");
	}

	private boolean isEvicted(String feature) {
		return this.serving.stream().anyMatch((instance) -> instance.budget("evictions", feature) > 0);
	}

	private Instance restartLast(String name) throws IOException {
		Instance last = this.serving.remove(this.serving.size() - 1);
		this.flood.setPause(PAUSE_DURING_RESTART);
		Instance restarted = last.restart(name);
		this.started.add(restarted);
		while (!restarted.hasStarted()) {
			round(0);
			Waiting.pause(PAUSE_DURING_RESTART.multipliedBy(2));
		}
		this.flood.setPause(Duration.ZERO);
		this.serving.add(restarted);
		return restarted;
	}

	private void useUntil(BooleanSupplier done) {
		while (!done.getAsBoolean()) {
			round();
		}
	}

	private void round() {
		round((this.rounds / this.serving.size() % 2 == 0) ? this.visitsWhileTyping : 0);
	}

	private void round(int typing) {
		int round = this.rounds++;
		int size = this.serving.size();
		this.users.round(this.serving.get(round % size), this.serving.get((round + 1) % size), () -> {
			long until = this.flood.visits() + typing;
			await("further visitors").until(() -> this.flood.visits() >= until);
		});
		this.serving.forEach(FloodTests::checkLog);
		this.serving.forEach(FloodTests::checkRefusals);
	}

	private static void checkBudgets(Instance instance) {
		for (String feature : List.of("sessions", "caches", "rate-limits")) {
			await("the budget of " + feature).until(() -> instance.budget("used", feature) > 0);
			double limit = instance.budget("limit", feature);
			logger.info("{}: {} use {} of {} KB, with {} evictions and {} refusals", instance, feature,
					(long) instance.budget("used", feature) >> 10, (long) limit >> 10,
					(long) instance.budget("evictions", feature), (long) instance.budget("refusals", feature));
			assertThat(limit).as("the budget of %s", feature).isPositive();
		}
		checkRefusals(instance);
	}

	/** There is always a session to evict, so that none has to be refused. */
	private static void checkRefusals(Instance instance) {
		assertThat(instance.budget("refusals", "sessions")).as("the sessions that %s has refused", instance).isZero();
	}

	/** The server logs each lack of space, however briefly it lasts. */
	private static void checkLog(Instance instance) {
		assertThat(instance.log().lines()).as("the lines of %s", instance)
			.filteredOn((line) -> line.matches(".*(NOSPACE|Writes that need|short of space|OutOfMemoryError).*"))
			.isEmpty();
	}

}

package dev.kvserver.browser;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import com.zaxxer.hikari.HikariConfig;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.TcpProxy;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static dev.kvserver.browser.Tab.expect;
import static org.assertj.core.api.Assertions.assertThat;

/** The console of instances that share a PostgreSQL. */
class SharedDatabaseTests {

	/** What only applies to a cluster with Raft, or to a server without a database. */
	private static final Pattern MISLEADING = Pattern.compile(
			"in memory|on disk|no backups|voter|voting|majority|tolerated|member|peer|defragment|make leader|autopilot",
			Pattern.CASE_INSENSITIVE);

	@AutoClose
	private static final Postgres POSTGRES = Postgres.create("fsync=off");

	private final String database = POSTGRES.createDatabase();

	private final List<StorePool> pools = new ArrayList<>();

	@AfterEach
	void closePools() {
		this.pools.forEach(StorePool::close);
	}

	@Test
	void thePagesShowTheDatabaseAndItsInstances() {
		try (ConsoleServer first = start("first", POSTGRES.port());
				ConsoleServer second = start("second", POSTGRES.port())) {
			for (ConsoleServer each : List.of(first, second)) {
				try (Tab tab = new Tab(each.url())) {
					expect(tab.show("overview").find(".tile").first()).containsText("Instances2");
					expect(tab.find(".card > .facts")).containsText(POSTGRES.url(this.database) + " (kv_*)");
					expect(tab.find(".card > .facts")).containsText("answers");
					expect(tab.find(".settings")).containsText("Database" + POSTGRES.url(this.database));
					expect(tab.find("tbody b")).hasText(new String[] { "first", "second" });
					expect(tab.find(".top")).containsText("Healthy");
					expect(tab.find(".notice")).hasCount(0);
					expectNothingMisleading(tab, "overview", "load", "maintenance");
					expect(tab.find("main button")).hasText(new String[] { "Download", "Compact" });
				}
			}
		}
	}

	@Test
	void theOverviewExplainsAnOutageAndRecovers() {
		try (TcpProxy proxy = new TcpProxy(POSTGRES.port());
				ConsoleServer kv = start("first", proxy.port());
				Tab tab = new Tab(kv.url())) {
			expect(tab.show("overview").find(".top")).containsText("Healthy");
			proxy.hold();
			expect(tab.find(".top")).containsText("No database");
			expect(tab.find(".card > .facts")).containsText("unavailable");
			expect(tab.find(".notice.warn p"))
				.containsText("The database " + POSTGRES.url(this.database, proxy.port()));
			expectNothingMisleading(tab, "overview");
			proxy.release();
			expect(tab.find(".card > .facts")).containsText("answers");
			expect(tab.find(".notice")).hasCount(0);
		}
	}

	@Test
	void aLoginDuringAnOutageNamesItAndWarnsOfNoChange() {
		try (TcpProxy proxy = new TcpProxy(POSTGRES.port());
				ConsoleServer kv = start(ConsoleServer.withUsers(), proxy.port());
				Tab tab = new Tab(kv.url()).mayFail("")) {
			Waiting.await("the users").until(() -> kv.server.health().reason().isEmpty());
			tab.show("").field("User").fill("root");
			proxy.hold();
			Waiting.await("the outage").until(() -> kv.server.status().leaderId() == 0);
			tab.enter("Password", "root");
			expect(tab.find("kv-login .notice span")).hasText("The server cannot use its database.");
			proxy.release();
		}
	}

	@Test
	void anAlarmHasARemedyForThisStore() {
		try (ConsoleServer kv = start("first", POSTGRES.port()); Tab tab = new Tab(kv.url())) {
			ServerInternals.of(kv.server).controls().alarm(AlarmType.CORRUPT, true, Duration.ofSeconds(30));
			expect(tab.show("overview").main()).containsText("loads the data from the database");
			expectNothingMisleading(tab, "overview", "maintenance");
			tab.press("Disarm");
			tab.agree("Disarm");
			expect(tab.find(".top")).containsText("Healthy");
		}
	}

	private static void expectNothingMisleading(Tab tab, String... screens) {
		for (String screen : screens) {
			assertThat(tab.show(screen).loaded(screen).find("body").innerText()).doesNotContainPattern(MISLEADING)
				.doesNotContain(DatabaseServer.PASSWORD);
		}
	}

	private ConsoleServer start(String name, int port) {
		return start(ConsoleServer.options().name(name), port);
	}

	private ConsoleServer start(KvServerOptions.Builder options, int port) {
		HikariConfig config = new HikariConfig();
		config.setJdbcUrl(POSTGRES.url(this.database, port) + "?password=" + DatabaseServer.PASSWORD);
		config.setUsername(DatabaseServer.USER);
		StorePool pool = new StorePool(config);
		this.pools.add(pool);
		JdbcDatabase location = JdbcDatabase.builder(pool).build();
		return new ConsoleServer(options.store(StoreOptions.builder().database(location).build()), false);
	}

}

package dev.kvserver.browser;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import com.microsoft.playwright.Locator;
import com.zaxxer.hikari.HikariConfig;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;

import static dev.kvserver.browser.Tab.expect;

/**
 * The jobs of two instances on a database, in the console of the one that does not run
 * them at first, behind Spring Security.
 */
class JobTests {

	@AutoClose
	private static final Postgres POSTGRES = Postgres.create("fsync=off");

	private final String database = POSTGRES.createDatabase();

	private final CompletableFuture<Boolean> exportMayEnd = new CompletableFuture<>();

	@Test
	void theConsoleShowsEachKindOfTurnAndWhoRunsIt() {
		try (StorePool firstPool = pool();
				StorePool secondPool = pool();
				ConfigurableApplicationContext first = start("first", firstPool);
				ConfigurableApplicationContext second = start("second", secondPool);
				Tab tab = new Tab("http://localhost:" + second.getBean(KvServer.class).port() + KvConsole.PATH)) {
			try {
				Waiting.await("the jobs").until(() -> first.getBean(KvJobs.class).list().size() == 5);
				tab.logIn("alice").show("application");
				showsAFrequentJob(tab);
				run(tab, "work.fail");
				expect(tab.row("work.fail")).containsText(inOrder("failed", "first"));
				run(tab, "work.export");
				expect(tab.row("work.export")).containsText(inOrder("running", "first"));

				expect(tab.show("locks").find("tbody .first a")).hasText(new String[] { "leaders/shop" });
				tab.mayFail("lease/timetolive").press(tab.row("leads"), "Release");
				tab.agree("Release");
				expect(tab.show("application").row("work.export")).containsText(inOrder("unfinished", "first"));
				expect(tab.row("work.poll")).containsText(inOrder("frequent", "second"));
				expect(tab.show("access").find(".notice")).containsText("kv.server.auth.enabled");
			}
			finally {
				this.exportMayEnd.complete(true);
			}
		}
	}

	private static void showsAFrequentJob(Tab tab) {
		Locator job = tab.row("work.poll");
		expect(job).containsText(inOrder("no record", "frequent", "first"));
		expect(job).not().containsText("none");
		run(tab, "work.poll");
		expect(job).containsText(inOrder("no record", "frequent", "succeeded", "first"));
		expect(job.locator("[data-title='Last success']")).isEmpty();
	}

	private static void run(Tab tab, String job) {
		tab.press(tab.row(job), "Run");
		tab.agree("Run");
	}

	private static Pattern inOrder(String... texts) {
		return Pattern.compile(String.join(".*", List.of(texts)), Pattern.DOTALL);
	}

	private StorePool pool() {
		HikariConfig config = new HikariConfig();
		config.setJdbcUrl(POSTGRES.url(this.database));
		config.setUsername(DatabaseServer.USER);
		config.setPassword(DatabaseServer.PASSWORD);
		return new StorePool(config);
	}

	private ConfigurableApplicationContext start(String name, StorePool pool) {
		return new SpringApplicationBuilder(ApplicationTests.SecuredShop.class)
			.initializers((GenericApplicationContext context) -> {
				context.registerBean(StoreOptions.class,
						() -> StoreOptions.builder().database(JdbcDatabase.builder(pool).build()).build());
				context.registerBean("work", Work.class, () -> new Work(this.exportMayEnd));
			})
			.properties("server.port=0", "kv.server.listen.addresses=localhost:0", "spring.grpc.server.enabled=false",
					"spring.application.name=shop", "kv.server.auth.enabled=false", "kv.server.mode=standalone",
					"kv.encryption.secret=Zk3v9QxT1mB7cW5yLr0aHs8dNe2uJp4gVi6oXq+KtYM=", "kv.server.name=" + name,
					"kv.leader.identity=" + name)
			.run();
	}

	static class Work {

		private final CompletableFuture<Boolean> exportMayEnd;

		Work(CompletableFuture<Boolean> exportMayEnd) {
			this.exportMayEnd = exportMayEnd;
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "10s")
		void poll() {
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d", initialDelayString = "1d")
		void fail() {
			throw new IllegalStateException("thrown by the test");
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d", initialDelayString = "1d")
		void export() {
			this.exportMayEnd.join();
		}

	}

}

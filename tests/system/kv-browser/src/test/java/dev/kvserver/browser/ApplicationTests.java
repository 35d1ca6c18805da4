package dev.kvserver.browser;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.job.KvJob;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.session.KvSessionRepository;
import dev.kvserver.testing.Waiting;
import io.grpc.Metadata;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The console of a Spring Boot application, behind Spring Security. */
class ApplicationTests {

	/** The subjects of the valid bearer tokens. */
	private static final Map<String, String> TOKENS = new ConcurrentHashMap<>();

	@AutoClose
	private static final ConfigurableApplicationContext SHOP = start("kv.server.auth.enabled=true",
			"kv.server.auth.bcrypt-cost=4", "kv.server.auth.users.root.password=root",
			"kv.server.auth.users.clerk.password=clerk", "kv.server.auth.users.clerk.roles=prices",
			"kv.server.auth.roles.prices.read=eu/cached/values/prices/", "kv.server.auth.principals[0].name=alice",
			"kv.server.auth.principals[0].user=root");

	@AutoClose
	private final Tab tab = open(SHOP);

	private static ConfigurableApplicationContext start(String... properties) {
		return new SpringApplicationBuilder(SecuredShop.class)
			.properties("server.port=0", "kv.server.listen.addresses=localhost:0", "spring.grpc.server.enabled=false",
					"spring.application.name=shop", "kv.client.namespace=eu/", "kv.cache.prefix=cached/",
					"kv.cache.caches.prices.shared=true", "kv.session.prefix=logins", "kv.config.prefix=settings",
					"kv.server.auth.enabled=false", "kv.leader.prefix=elected/", "kv.leader.identity=shop-0",
					"kv.server.mode=standalone", "kv.server.store.continue-revisions=true")
			.properties(properties)
			.run();
	}

	private static Tab open(ConfigurableApplicationContext application) {
		return new Tab("http://localhost:" + application.getBean(KvServer.class).port() + KvConsole.PATH)
			.mayFail("inspect/overview");
	}

	@Test
	void showsTheApplicationAndClearsCaches() throws Exception {
		Cache local = fillCache(SHOP, "best sellers");
		Cache shared = fillCache(SHOP, "prices");
		addSession(SHOP.getBean(KvSessionRepository.class));
		addSession(SHOP.getBean(KvSessionRepository.class));
		this.tab.logIn("alice").show("application");
		expect(this.tab.find("h1")).hasText("Application shop");
		expect(this.tab.row("eu/logins/").locator(".number").first()).hasText("2");
		expect(this.tab.row("prices").locator(".number").first()).hasText("1");

		this.tab.press(this.tab.row("prices"), "Clear");
		this.tab.agree("Clear");
		Waiting.await("an empty shared cache").until(() -> shared.get("a") == null);
		expect(this.tab.row("best sellers")).isVisible();
		this.tab.press("Clear by name");
		this.tab.field("Name").fill("best sellers");
		this.tab.agree("Clear");
		Waiting.await("an empty local cache").until(() -> local.get("a") == null);

		try (KvOwnership lock = SHOP.getBean(KvLocks.class).acquire("invoices")) {
			expect(this.tab.show("locks").row(lock.name())).containsText("shop-0");
		}
		SHOP.getBean(KvClient.class).put("settings/shop/mail/host", "mx");
		expect(this.tab.show("configuration").row("mail/host")).containsText("mx");
	}

	@Test
	void listsTheJobs() {
		Locator job = this.tab.logIn("alice").show("application").row("mailer.send");
		expect(job).containsText(Pattern.compile("shop.*\\d:\\d\\d.*succeeded.*shop-0", Pattern.DOTALL));
		job.locator("a").click();
		expect(this.tab.main()).containsText("outcome=succeeded");
	}

	@Test
	void runsPausesAndResumesAJob() {
		Mailer mailer = SHOP.getBean(Mailer.class);
		KvClient client = SHOP.getBean(KvClient.class);
		Locator job = this.tab.logIn("alice").show("application").row("mailer.remind");
		expect(job).containsText("none");
		this.tab.press(job, "Pause");
		this.tab.agree("Pause");
		expect(job).containsText("paused");
		assertThat(SHOP.getBean(KvJobs.class).list()).filteredOn(KvJob::paused)
			.extracting(KvJob::name)
			.containsExactly("mailer.remind");
		this.tab.press(job, "Run");
		this.tab.agree("Run");
		expect(job).containsText("succeeded");
		assertThat(mailer.reminders()).isOne();
		assertThat(new AxeBuilder(this.tab.page).analyze().getViolations()).isEmpty();
		this.tab.press(job, "Resume");
		this.tab.agree("Resume");
		expect(job).not().containsText("paused");

		client.put("elected/shop/1", "without a list");
		this.tab.press(job, "Pause");
		this.tab.press(this.tab.dialog(), "Pause");
		expect(this.tab.dialog()).containsText("would ignore the pause");
		client.delete("elected/shop/1");
		assertThat(SHOP.getBean(KvJobs.class).list()).noneMatch(KvJob::paused);
	}

	@Test
	void overviewShowsTheBudgetOfSessions() {
		Locator budget = this.tab.logIn("alice").find(".budgets [aria-label=Sessions]");
		expect(budget.locator("a")).containsText("eu/logins/");
		expect(budget).containsText(Pattern.compile("B\\s+of [1-9]"));
		expect(budget).containsText("0 evictions, 0 writes refused");
		assertThat(new AxeBuilder(this.tab.page).analyze().getViolations()).isEmpty();
	}

	@Test
	void overviewShowsTheQuotasOfPrefixes() {
		try (ConfigurableApplicationContext shop = start("kv.server.store.prefix-quotas[t/*/]=10KB");
				Tab other = open(shop)) {
			for (char tenant = 'a'; tenant <= 'n'; tenant++) {
				shop.getBean(KvServer.class)
					.store()
					.put("t/<" + tenant + ">/key", ByteString.copyFrom(new byte[tenant]), Duration.ofMinutes(1));
			}
			Locator quotas = other.logIn("alice").find(".quotas");
			expect(quotas.locator(".gauges > div").first()).hasText(Pattern.compile("t/<n>/\\s+375 B\\s+of 10"));
			quotas.getByText("2 more").click();
			expect(quotas.getByText("t/<a>/")).isVisible();
			assertThat(new AxeBuilder(other.page).analyze().getViolations()).isEmpty();
		}
	}

	@Test
	void overviewShowsTheSettingsInForce(@TempDir Path directory) {
		Locator defaults = this.tab.logIn("alice").find(".settings");
		expect(defaults).containsText("Memory");
		expect(defaults).containsText("Clients may ping every 5 s, also without a call.");
		expect(defaults).containsText("The server pings after 2 h of silence, and waits 20 s for the response.");
		try (ConfigurableApplicationContext shop = start("kv.server.store.data-dir=" + directory,
				"kv.server.interceptors.audit=true", "kv.server.interceptors.read-only=true",
				"kv.server.grpc.keepalive.permit.time=500ms", "kv.server.grpc.keepalive.time=0",
				"kv.server.grpc.keepalive.connection.max-age=1h",
				"kv.server.grpc.keepalive.connection.max-idle-time=2h",
				"kv.server.grpc.keepalive.permit.without-calls=false"); Tab other = open(shop)) {
			Locator settings = other.logIn("alice").find(".settings dd");
			expect(settings.nth(0)).hasText("RocksDB" + directory);
			expect(settings.nth(1)).hasText(Pattern.compile("^audit → .+ → read-only$"));
			expect(settings.nth(2))
				.hasText("Clients may ping every 500 ms, but only during a call. The server sends no pings. "
						+ "Clients reconnect after about 1 h, and their calls get 30 s to finish. "
						+ "A connection without calls is closed after 2 h.");
		}
	}

	@Test
	void bearerTokenCoversStreamsAndDownloadsUntilItEnds() {
		TOKENS.put("valid", "alice");
		this.tab.mayFail("").show("live?prefix=eu/news").field("Log in with").selectOption("bearer");
		this.tab.enter("Token", "wrong");
		expect(this.tab.find("kv-login")).containsText("has refused this login");
		this.tab.enter("Token", "valid");
		this.tab.loaded("live");
		SHOP.getBean(KvClient.class).put("news", "streamed");
		expect(this.tab.row("eu/news")).containsText("streamed");
		this.tab.show("maintenance").press("Download");
		assertThat(this.tab.page.waitForDownload(() -> this.tab.agree("Download")).path()).isNotEmptyFile();
		TOKENS.remove("valid");
		expect(this.tab.find("kv-login")).containsText("The application no longer accepts your login");
	}

	@Test
	void principalWithoutAMappingAlsoLogsInToTheServer() throws Exception {
		fillCache(SHOP, "prices");
		fillCache(SHOP, "hidden");
		this.tab.show("application").field("User").fill("bob");
		this.tab.enter("Password", "wrong");
		expect(this.tab.find("kv-login")).containsText("has refused this login");
		this.tab.enter("Password", "bob");
		expect(this.tab.find("kv-login")).containsText("No user of this server is mapped");
		this.tab.logIn("clerk").show("application").loaded("application");
		expect(this.tab.find(".top")).containsText("bob as clerk");
		expect(this.tab.row("prices").locator(".number").first()).hasText("1");
		expect(this.tab.find("main button")).hasCount(0);
		assertThat(this.tab.main().textContent()).doesNotContain("hidden", "logins");
		assertThat(this.tab.page.waitForResponse("**/inspect/overview", () -> this.tab.show("overview")).text())
			.contains("application")
			.doesNotContain("interceptors", "keepalive");
		this.tab.mayFail("").press("Log out");
		expect(this.tab.find("kv-login")).containsText("The application asks for a login");
		expect(this.tab.main()).hasCount(0);
	}

	@Test
	void refusedCallOffersALoginAndAReadOnlyConsoleOffersNoChanges() throws Exception {
		try (ConfigurableApplicationContext shop = start("kv.console.read-only=true",
				"open-method=inspectpb.Inspect/Overview"); Tab reader = open(shop)) {
			fillCache(shop, "prices");
			reader.mayFail("inspect/children").show("application");
			reader.press(reader.find(".notice").first(), "Log in");
			expect(reader.find("kv-login")).containsText("Cancel");
			reader.field("User").fill("zoë");
			reader.enter("Password", "zoë");
			expect(reader.row("prices")).isVisible();
			expect(reader.find("main button")).hasCount(0);
			assertThat(new AxeBuilder(reader.page).analyze().getViolations()).isEmpty();
		}
	}

	private static Cache fillCache(ConfigurableApplicationContext application, String name) {
		Cache cache = requireNonNull(application.getBean(CacheManager.class).getCache(name));
		Waiting.await("a cached value").until(() -> {
			cache.put("a", "cached");
			return cache.get("a") != null;
		});
		return cache;
	}

	private static <S extends Session> void addSession(SessionRepository<S> sessions) {
		sessions.save(sessions.createSession());
	}

	static class Mailer {

		private final AtomicInteger reminders = new AtomicInteger();

		int reminders() {
			return this.reminders.get();
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d", initialDelayString = "1d")
		void remind() {
			this.reminders.incrementAndGet();
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d")
		void send() {
		}

	}

	/**
	 * Has the interceptor of docs/develop/grpc.md, and also accepts each name as its
	 * password.
	 */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@EnableCaching
	@EnableScheduling
	static class SecuredShop {

		@Bean
		Mailer mailer() {
			return new Mailer();
		}

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc, @Value("${open-method:none/None}") String open)
				throws Exception {
			return grpc
				.authorizeRequests((requests) -> requests.methods(open).permitAll().allRequests().authenticated())
				.httpBasic(Customizer.withDefaults())
				.oauth2ResourceServer((server) -> server.jwt(Customizer.withDefaults()))
				.authenticationExtractor((headers, attributes, method) -> {
					String token = headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER));
					return (token != null) ? new BearerTokenAuthenticationToken(token) : null;
				})
				.build();
		}

		@Bean
		UserDetailsService users() {
			return (name) -> User.withUsername(name).password("{noop}" + name).build();
		}

		@Bean
		JwtDecoder tokens() {
			return (token) -> {
				String subject = TOKENS.get(token);
				if (subject == null) {
					throw new BadJwtException("Unknown token");
				}
				return Jwt.withTokenValue(token).header("alg", "none").subject(subject).build();
			};
		}

	}

}

package dev.kvserver.spring.session;

import java.io.Serializable;
import java.net.CookieManager;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.Principal;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import jakarta.annotation.PreDestroy;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.annotation.web.configuration.WebSecurityCustomizer;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.SessionScope;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** An application with Tomcat and Spring Security that has only added the module. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
		properties = { "server.address=127.0.0.1", "server.servlet.session.timeout=10m",
				"server.servlet.session.cookie.name=SID", "spring.security.user.name=ann",
				"spring.security.user.password=secret", "management.endpoints.web.exposure.include=health,kv",
				"management.endpoint.health.probes.add-additional-paths=true", "kv.client.request-timeout=10m" })
@AutoConfigureTestKv(transport = AutoConfigureTestKv.Transport.RANDOM_PORT)
class ServletApplicationTests {

	private final CookieManager cookies = new CookieManager();

	private final HttpClient browser = HttpClient.newBuilder()
		.cookieHandler(this.cookies)
		.followRedirects(HttpClient.Redirect.NORMAL)
		.build();

	@LocalServerPort
	int port;

	@Autowired
	TestKv kv;

	@Autowired
	KvSessionRepository sessions;

	@Autowired
	Shop shop;

	@AfterEach
	void forgetEvents() {
		this.shop.events.clear();
	}

	@Test
	void securityWithoutTokensDoesNotLoadTheConfigurationOfResourceServers(@Autowired ListableBeanFactory beans) {
		assertThat(beans.getBeanDefinitionNames()).contains("kvGrpcSecurity")
			.noneMatch((name) -> name.contains("OAuth2ResourceServer"));
	}

	@Test
	void loginLastsUntilTheLogout() throws Exception {
		assertThat(logIn()).isEqualTo("ann has 1");
		assertThat(get("/cart")).isEqualTo("ann has 2");
		assertThat(this.cookies.getCookieStore().getCookies()).extracting(HttpCookie::getName).containsExactly("SID");
		assertThat(this.sessions.findByPrincipalName("ann")).hasSize(1);

		post("/logout", get("/logout"), "");
		assertThat(this.sessions.findByPrincipalName("ann")).isEmpty();
		assertThat(get("/cart")).contains("Please sign in");
		await("the listener").until(() -> this.shop.events.containsAll(List.of("created", "destroyed ann")));
	}

	@Test
	void loginLastsUntilTheTimeout() throws Exception {
		logIn();
		for (int items = 2; items <= 3; items++) {
			this.kv.advance(Duration.ofMinutes(9));
			assertThat(get("/cart")).isEqualTo("ann has " + items);
		}
		this.kv.advance(Duration.ofMinutes(11));
		assertThat(get("/cart")).contains("Please sign in");
		await("the listener").until(() -> this.shop.events.contains("destroyed ann"));
	}

	@Test
	void anonymousPutCannotForgeALogin(@Autowired SessionStore store, @Autowired KvServer server) throws Exception {
		SecurityContext admin = new SecurityContextImpl(UsernamePasswordAuthenticationToken.authenticated("eve", null,
				AuthorityUtils.createAuthorityList("ROLE_ADMIN")));
		SessionRecord forged = new SessionRecord("chosen", store.now(), store.now(), Duration.ofMinutes(10),
				Map.of(SessionContract.CONTEXT, store.settings().codec().encode(admin)), Set.of(),
				EvictionPriority.LOGGED_IN);
		ByteString data = forged.encode();
		ByteString access = forged.access(data.size(), SessionAccess.digest(data)).encode();
		for (var key : Map.of(store.keys().data("chosen"), data, store.keys().access("chosen"), access).entrySet()) {
			String put = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(ByteString.copyFromUtf8(key.getKey())),
					base64(key.getValue()));
			assertThat(send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/v3/kv/put"))
				.version(HttpClient.Version.HTTP_1_1)
				.POST(HttpRequest.BodyPublishers.ofString(put)))).contains("revision");
		}

		long rejected = store.encryption().rejected();
		assertThat(send(request("/cart").header("Cookie", "SID=" + base64(ByteString.copyFromUtf8("chosen")))))
			.contains("Please sign in");
		assertThat(store.encryption().rejected()).isGreaterThan(rejected);
	}

	/** Only the first read fails, so a second one would render the error page. */
	@ParameterizedTest
	@ValueSource(strings = { "/cart", "/style.css" })
	void failedReadOfTheSessionGives503AndIsNotRepeated(String path) throws Exception {
		logIn();
		// The end of the previous request can take the fault.
		await().untilAsserted(() -> {
			this.kv.failNext(KvMethod.TXN, EtcdError.TIMEOUT);
			assertThat(unavailable(path)).isEqualTo("The service is temporarily unavailable");
		});
		assertThat(get("/cart")).startsWith("ann has");
	}

	@ParameterizedTest
	@ValueSource(strings = { "/actuator/health", "/actuator/health/liveness", "/livez" })
	void publicEndpointAnswersWithoutTheSessionAndKeepsTheCookie(String path) throws Exception {
		logIn();
		whileSessionIsUnreadable(request(path).setHeader("Accept", "*/*"),
				(response) -> assertThat(response.body()).contains("UP"));
		assertThat(get("/cart")).startsWith("ann has");
	}

	@Test
	@Tag("integration")
	void protectedEndpointNeedsAPasswordWhileTheSessionIsUnreadable() throws Exception {
		logIn();
		assertThat(send(request("/actuator/kv").setHeader("Accept", "*/*"))).contains("revision");
		await().untilAsserted(() -> whileSessionIsUnreadable(request("/actuator/kv"),
				(response) -> assertThat(response.body()).isEqualTo("The service is temporarily unavailable")));
		whileSessionIsUnreadable(
				request("/actuator/kv").setHeader("Accept", "*/*")
					.header("Authorization", "Basic " + base64(ByteString.copyFromUtf8("ann:secret"))),
				(response) -> assertThat(response.body()).contains("revision"));
		assertThat(get("/cart")).startsWith("ann has");
	}

	/** The end of the previous request can take the first fault. */
	private void whileSessionIsUnreadable(HttpRequest.Builder request, Consumer<HttpResponse<String>> check)
			throws Exception {
		for (int i = 0; i < 2; i++) {
			this.kv.failNext(KvMethod.TXN, EtcdError.TIMEOUT);
			HttpResponse<String> response = this.browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
			assertThat(response.headers().allValues("Set-Cookie")).isEmpty();
			check.accept(response);
		}
	}

	@Test
	@Tag("integration")
	void actuatorWaitsNeitherForASilentStoreNorForProlongingTheSession() throws Exception {
		KvSession session = this.sessions.createSession();
		this.sessions.save(session);
		HttpRequest.Builder health = request("/actuator/health").setHeader("Accept", "*/*")
			.header("Cookie", "SID=" + base64(ByteString.copyFromUtf8(session.getId())))
			.timeout(Duration.ofMinutes(1));
		try (HeldCall read = this.kv.delay(KvMethod.TXN)) {
			assertThat(send(health)).contains("UP");
			read.awaitArrival();
		}
		this.kv.advance(Duration.ofMinutes(9));
		// The first transaction reads the session.
		this.kv.delay(KvMethod.TXN).release();
		try (HeldCall write = this.kv.delay(KvMethod.TXN)) {
			assertThat(send(health)).contains("UP");
			write.awaitArrival();
		}
	}

	@Test
	void fullStoreGives503() throws Exception {
		TestKv.Outage outage = this.kv.noSpace();
		assertThat(unavailable("/login")).doesNotContain("Please sign in");
		outage.close();
		assertThat(get("/login")).contains("Please sign in");
	}

	@Test
	void failedSaveOfTheSessionGives503() {
		await().untilAsserted(() -> {
			this.cookies.getCookieStore().removeAll();
			this.kv.failNext(KvMethod.TXN, EtcdError.TIMEOUT);
			assertThat(unavailable("/login")).doesNotContain("Please sign in");
		});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void failureOfAControllerGivesTheErrorPageUnlessItIsHandled(CapturedOutput output) throws Exception {
		logIn();
		assertThat(unavailable("/lost")).contains("Whitelabel");
		assertThat(unavailable("/lost-later")).contains("Whitelabel");
		assertThat(get("/handled")).isEqualTo("handled");
		assertThat(output.getAll()).doesNotContain("KvOutageException");
	}

	/** Only the first save fails, so a second one would store the session. */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@ExtendWith(OutputCaptureExtension.class)
	void exceptionHandlerRespondsAlthoughTheSessionCannotBeSaved(boolean controllerFails, CapturedOutput output) {
		// The end of the previous request can take the fault.
		await().untilAsserted(() -> {
			this.cookies.getCookieStore().removeAll();
			String visitor = UUID.randomUUID().toString();
			this.kv.failNext(KvMethod.TXN, EtcdError.NO_LEADER);
			assertThat(get("/visit?fails=" + controllerFails + "&name=" + visitor)).isEqualTo("come back later");
			assertThat(this.sessions.findByPrincipalName(visitor)).isEmpty();
		});
		assertThat(output.getAll()).doesNotContain(EtcdError.NO_LEADER.text());
	}

	@Test
	void errorPageThatNeedsALoginDoesNotReplaceThe503() throws Exception {
		assertThat(unavailable("/public")).isEqualTo("The service is temporarily unavailable");
	}

	private String unavailable(String path) throws Exception {
		HttpResponse<String> response = this.browser.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
		assertThat(response.statusCode()).isEqualTo(503);
		assertThat(response.headers().allValues("Retry-After")).containsExactly("5");
		return response.body();
	}

	private static String base64(ByteString bytes) {
		return Base64.getEncoder().encodeToString(bytes.toByteArray());
	}

	private String logIn() throws Exception {
		String form = post("/login", get("/cart"), "&username=ann&password=wrong");
		assertThat(form).contains("alert-danger");
		return post("/login", form, "&username=ann&password=secret");
	}

	private String get(String path) throws Exception {
		return send(request(path));
	}

	private String post(String path, String form, String fields) throws Exception {
		Matcher token = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)").matcher(form);
		assertThat(token.find()).as(form).isTrue();
		return send(request(path).header("Content-Type", "application/x-www-form-urlencoded")
			.POST(HttpRequest.BodyPublishers.ofString("_csrf=" + token.group(1) + fields)));
	}

	private HttpRequest.Builder request(String path) {
		return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.port + path)).header("Accept", "text/html");
	}

	private String send(HttpRequest.Builder request) throws Exception {
		return this.browser.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import({ Cart.class, CartController.class, VisitController.class })
	static class Shop implements HttpSessionListener {

		final Queue<String> events = new ConcurrentLinkedQueue<>();

		@Bean
		static WebSecurityCustomizer publicPaths() {
			return (web) -> web.ignoring().requestMatchers("/public", "/visit", "/style.css");
		}

		@Override
		public void sessionCreated(HttpSessionEvent event) {
			this.events.add("created");
		}

		@Override
		public void sessionDestroyed(HttpSessionEvent event) {
			if (event.getSession().getAttribute(SessionContract.CONTEXT) instanceof SecurityContext context) {
				this.events.add("destroyed " + requireNonNull(context.getAuthentication()).getName());
			}
		}

	}

	@SessionScope
	static class Cart implements Serializable {

		private static final long serialVersionUID = 1L;

		private int items;

		int add() {
			return ++this.items;
		}

		/** Makes Spring keep a callback in the session. */
		@PreDestroy
		void empty() {
			this.items = 0;
		}

	}

	@RestController
	static class VisitController {

		@GetMapping("/visit")
		String visit(HttpSession session, String name, boolean fails) {
			session.setAttribute(SessionContract.PRINCIPAL, name);
			if (fails) {
				throw new KvOutageException("expected", false);
			}
			return "Welcome, guest!";
		}

		@ExceptionHandler(KvException.class)
		ResponseEntity<String> handle() {
			return ResponseEntity.status(503).body("come back later");
		}

	}

	@RestController
	static class CartController {

		private final Cart cart;

		CartController(Cart cart) {
			this.cart = cart;
		}

		@GetMapping({ "/lost", "/public" })
		String lost() {
			throw new KvOutageException("expected", false);
		}

		@GetMapping("/lost-later")
		CompletableFuture<String> lostLater() {
			return CompletableFuture.supplyAsync(this::lost);
		}

		@GetMapping("/handled")
		String handled() {
			throw new KvTimeoutException("handled");
		}

		@ExceptionHandler
		String handle(KvTimeoutException ex) {
			if (!"handled".equals(ex.getMessage())) {
				throw ex;
			}
			return "handled";
		}

		@GetMapping("/cart")
		String add(Principal user) {
			return user.getName() + " has " + this.cart.add();
		}

	}

}

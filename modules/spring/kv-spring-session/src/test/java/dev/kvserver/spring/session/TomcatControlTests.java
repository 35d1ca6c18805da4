package dev.kvserver.spring.session;

import java.io.Serial;
import java.io.Serializable;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.TestKvExtension;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.SessionScope;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The same requests with Tomcat's own sessions, and with sessions in the store. */
class TomcatControlTests {

	private static final String TOMCAT = "kv.session.enabled=false";

	private static final String STORE = "kv.session.enabled=true";

	@RegisterExtension
	static final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	@ParameterizedTest
	@ValueSource(strings = { TOMCAT, STORE, "kv.session.save-mode=on-set-attribute" })
	void slowRequestChangesOnlyWhatItHasChanged(String property) {
		try (ConfigurableApplicationContext application = start(property); Browser browser = new Browser(application)) {
			Shop shop = application.getBean(Shop.class);
			browser.get("/add?item=tea").join();
			assertThat(browser.whileAdding("milk", shop, "/read-slowly")).isEqualTo("[tea, milk]");
			assertThat(browser.whileAdding("rum", shop, "/replace-slowly")).isEqualTo("[tea, milk]");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { TOMCAT, STORE })
	@ExtendWith(OutputCaptureExtension.class)
	void listenerCountsVisitors(String property, CapturedOutput output) {
		try (ConfigurableApplicationContext application = start(property)) {
			Visitors bean = application.getBean(Visitors.class);
			Visitors registered = application.getBean(Application.class).registered;
			List<Browser> browsers = Stream.generate(() -> new Browser(application)).limit(3).toList();
			browsers.forEach((browser) -> browser.get("/add?item=tea").join());
			assertThat(List.of(bean.count.get(), registered.count.get())).containsOnly(3);
			browsers.forEach((browser) -> browser.get("/leave").join());
			await("no visitor").until(() -> bean.count.get() == 0 && registered.count.get() == 0);
			browsers.forEach(Browser::close);
			assertThat(output.getAll()).doesNotContain("A listener has changed a new session");
		}
	}

	private static ConfigurableApplicationContext start(String property) {
		return new SpringApplicationBuilder(Application.class)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate", property)
			.run();
	}

	private record Browser(HttpClient client, String site) implements AutoCloseable {

		Browser(ConfigurableApplicationContext application) {
			this(HttpClient.newBuilder().cookieHandler(new CookieManager()).build(),
					"http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port"));
		}

		CompletableFuture<String> get(String path) {
			return this.client
				.sendAsync(HttpRequest.newBuilder(URI.create(this.site + path)).build(), BodyHandlers.ofString())
				.thenApply(HttpResponse::body);
		}

		/** Adds an item during a slow request, and returns the cart after both. */
		String whileAdding(String item, Shop shop, String slowPath) {
			CompletableFuture<String> slow = get(slowPath);
			await("the slow request").until(shop.proceed::hasQueuedThreads);
			get("/add?item=" + item).join();
			shop.proceed.release();
			slow.join();
			return get("/read").join();
		}

		@Override
		public void close() {
			this.client.close();
		}

	}

	@ImportAutoConfiguration({ TomcatServletWebServerAutoConfiguration.class, DispatcherServletAutoConfiguration.class,
			KvSessionAutoConfiguration.class })
	@Import({ Shop.class, Cart.class, Visitors.class })
	static class Application {

		final Visitors registered = new Visitors();

		@Bean
		ServletListenerRegistrationBean<Visitors> registration() {
			return new ServletListenerRegistrationBean<>(this.registered);
		}

		@Bean
		ServletListenerRegistrationBean<Visitors> registrationOfABean(Visitors bean) {
			return new ServletListenerRegistrationBean<>(bean);
		}

		@Bean(destroyMethod = "")
		KvClient client() {
			return server.client();
		}

		@Bean
		SessionTimeout timeout() {
			return () -> null;
		}

	}

	static class Visitors implements HttpSessionListener {

		final AtomicInteger count = new AtomicInteger();

		@Override
		public void sessionCreated(HttpSessionEvent event) {
			event.getSession().setMaxInactiveInterval(300);
			this.count.incrementAndGet();
		}

		@Override
		public void sessionDestroyed(HttpSessionEvent event) {
			this.count.decrementAndGet();
		}

	}

	@SessionScope
	static class Cart implements Serializable {

		@Serial
		private static final long serialVersionUID = 1L;

		private final ArrayList<String> items = new ArrayList<>();

		/**
		 * Has another order in each decoded copy, since its elements have no hashCode.
		 */
		final HashSet<AtomicInteger> lines = new HashSet<>(
				IntStream.range(0, 20).mapToObj(AtomicInteger::new).toList());

		List<String> items() {
			return this.items;
		}

	}

	/**
	 * Spring sets the cart again when a handler has returned. A handler that sends no
	 * body lets the response wait for that.
	 */
	@RestController
	static class Shop {

		final Semaphore proceed = new Semaphore(0);

		private final Cart cart;

		Shop(Cart cart) {
			this.cart = cart;
		}

		@GetMapping("/add")
		void add(String item) {
			this.cart.items().add(item);
		}

		@GetMapping("/read")
		String read() {
			return this.cart.items().toString();
		}

		@GetMapping("/read-slowly")
		void readSlowly() throws InterruptedException {
			assertThat(this.cart.items()).isNotEmpty();
			this.proceed.acquire();
		}

		/** Sets another cart, which equals the one that the request has found. */
		@GetMapping("/replace-slowly")
		void replaceSlowly(HttpSession session) throws InterruptedException {
			String name = "scopedTarget." + Cart.class.getName();
			Cart other = new Cart();
			other.items().addAll(((Cart) session.getAttribute(name)).items());
			this.proceed.acquire();
			session.setAttribute(name, other);
		}

		@GetMapping("/leave")
		void leave(HttpSession session) {
			session.invalidate();
		}

	}

}

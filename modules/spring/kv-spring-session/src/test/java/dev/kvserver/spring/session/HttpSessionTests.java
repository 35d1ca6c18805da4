package dev.kvserver.spring.session;

import java.io.IOException;
import java.io.Serial;
import java.io.Serializable;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.TestKv;
import dev.kvserver.spring.boot.test.TestKvExtension;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.annotation.WebListener;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.server.servlet.WebListenerRegistrar;
import org.springframework.boot.web.server.servlet.context.ServletComponentScan;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.session.Session;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.web.http.HeaderHttpSessionIdResolver;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.web.util.HttpSessionMutexListener;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** What the generated programs cannot show: failures, overlaps and other setups. */
@ExtendWith(OutputCaptureExtension.class)
class HttpSessionTests {

	@RegisterExtension
	static final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	@AutoClose
	private final HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

	private final List<ConfigurableApplicationContext> started = new CopyOnWriteArrayList<>();

	@AfterEach
	void stop() {
		this.started.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void keptSessionWithAFormerIdFailsLoudlyAndIsKeptAgainByAListenerForIds(CapturedOutput output) {
		Shop shop = start();
		String first = send((request) -> request.getSession().setAttribute("user", "ann")).join().body();
		HttpSession outdated = shop.kept(first);
		String second = send(HttpServletRequest::changeSessionId).join().body();

		assertThatIllegalStateException().isThrownBy(outdated::invalidate)
			.withMessageContaining("HttpSessionIdListener");
		assertThat(output.getAll()).contains("A session was not invalidated");
		assertThat(shop.kept(second).getAttribute("user")).isEqualTo("ann");
		shop.kept(second).invalidate();
		assertThat(sessions().findById(second)).isNull();
		assertThat(heard()).containsExactly("created", "destroyed");
	}

	/** The repository writes what another instance does, also one of an older release. */
	@Test
	void copyOfAnotherInstancesSessionDropsChangesButCanBeInvalidated() {
		Shop shop = start();
		KvSession session = sessions().createSession();
		sessions().save(session);
		assertThat(heard()).containsExactly("created");

		shop.kept(session.getId()).setAttribute("user", "ann");
		assertThat(requireNonNull(sessions().findById(session.getId())).getAttributeNames()).isEmpty();
		shop.kept(session.getId()).invalidate();
		assertThat(sessions().findById(session.getId())).isNull();
		assertThat(heard()).containsExactly("created", "destroyed");
	}

	@Test
	void eachInstanceHearsOnceThatTheAttributesOfAnEndedSessionAreRemoved() {
		start(Removals.class);
		start(Removals.class);
		send((request) -> request.getSession().setAttribute("user", "ann")).join();
		send((request) -> request.getSession().invalidate()).join();
		String last = send((request) -> request.getSession().setAttribute("user", "bob")).join().body();
		sessions().deleteById(last);
		for (ConfigurableApplicationContext instance : this.started) {
			List<String> removed = instance.getBean(Removals.class).removed;
			await("the last removal").until(() -> removed.contains("user=bob"));
			assertThat(removed).containsExactly("user=ann", "user=bob");
		}
	}

	@Test
	void overlappingLogoutsAreHeardOnce() {
		start();
		send(HttpServletRequest::getSession).join();
		Phaser bothHaveRead = new Phaser(2);
		Consumer<HttpServletRequest> logOut = (request) -> {
			HttpSession session = request.getSession();
			bothHaveRead.arriveAndAwaitAdvance();
			session.invalidate();
		};
		assertThat(List.of(send(logOut), send(logOut))).allMatch((response) -> response.join().statusCode() == 200);
		assertThat(heard()).containsExactly("created", "destroyed");
	}

	@Test
	void sessionThatCannotBeSavedFailsTheRequestAndEnds() {
		Shop shop = start();
		assertThat(send((request) -> request.getSession().setAttribute("lock", new Object())).join().statusCode())
			.isEqualTo(500);
		await("the end").until(() -> shop.events.contains("destroyed"));
		assertThat(heard()).containsExactly("created", "destroyed");
	}

	@Test
	void failedSaveBeforeTheCompletionGives503() {
		start(FirstDispatch.class);
		CompletableFuture<AsyncContext> async = new CompletableFuture<>();
		CompletableFuture<HttpResponse<String>> response = send((request) -> async.complete(request.startAsync()));
		// The end of the dispatch would also save the session.
		this.started.getFirst().getBean(FirstDispatch.class).ended.join();
		try (TestKv.Outage _ = server.kv().noSpace()) {
			((HttpServletRequest) async.join().getRequest()).getSession().setAttribute("user", "ann");
			async.join().complete();
			assertThat(response.join().statusCode()).isEqualTo(503);
			assertThat(response.join().headers().allValues("Retry-After")).containsExactly("5");
		}
	}

	@Test
	void failureOfAnUnboundValueIsThrownForARemovalButNotForAReplacement() {
		Shop shop = start();
		HttpSession session = shop.kept(send(HttpServletRequest::getSession).join().body());
		session.setAttribute("seat", new Seat());
		session.setAttribute("seat", new Seat());
		assertThatIllegalStateException().isThrownBy(() -> session.removeAttribute("seat")).withMessage("taken");
		assertThat(session.getAttribute("seat")).isNull();
	}

	@Test
	void includedPageSendsItsNewIdsPastTheWrapperOfAnEarlierFilter() {
		start(Layout.class);
		String created = send(HttpServletRequest::getSession).join().body();
		assertThat(send(HttpServletRequest::getSession).join().body()).isEqualTo(created);
		String changed = send(HttpServletRequest::changeSessionId).join().body();
		assertThat(send(HttpServletRequest::getSession).join().body()).isEqualTo(changed).isNotEqualTo(created);
	}

	@Test
	@Tag("integration")
	void listenerOfAnAsynchronousRequestUsesTheSessionInTheStore() {
		Shop shop = start();
		send((request) -> {
			AsyncContext async = request.startAsync();
			async.setTimeout(1);
			async.addListener(new LateChanges());
		}).join();
		await().untilAsserted(() -> assertThat(shop.kept.values()).singleElement()
			.satisfies((kept) -> assertThat(requireNonNull(sessions().findById(kept.getId())).getAttributeNames())
				.containsExactlyInAnyOrder("timeout", "complete")));
	}

	@Test
	void changeByAnEventListenerIsReported(CapturedOutput output) {
		start(ChangingListener.class);
		send(HttpServletRequest::getSession).join();
		await("the error").until(() -> output.getAll().contains("make the change in an HttpSessionListener"));
	}

	@Test
	void idInAHeaderIsSentBeforeARedirectWithAStatus() {
		start(IdInAHeader.class).redirects = true;
		assertThat(send(HttpServletRequest::getSession).join().headers().firstValue("X-Auth-Token"))
			.hasValueSatisfying((id) -> assertThat(sessions().findById(id)).isNotNull());
	}

	@Test
	void scannedListenerThatIsNoBeanFailsTheStart() {
		assertThatIllegalStateException().isThrownBy(() -> start(Scan.class))
			.withMessageContainingAll(Scanned.class.getName(), "@Component");
	}

	@Test
	void scannedListenerThatIsABeanIsCalled() {
		start(Scan.class, Scanned.class);
		String id = send(HttpServletRequest::getSession).join().body();
		assertThat(requireNonNull(sessions().findById(id)).getAttributeNames()).containsExactly("scanned");
	}

	@ParameterizedTest
	@ValueSource(classes = { Library.class, EnabledByHand.class })
	void otherSetupsStartAndHearEachEventOnce(Class<?> setup) {
		start(setup);
		send(HttpServletRequest::getSession).join();
		send((request) -> request.getSession().invalidate()).join();
		assertThat(heard()).containsExactly("created", "destroyed");
	}

	private Shop start(Class<?>... more) {
		this.started.add(new SpringApplicationBuilder(Shop.class).sources(more)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate")
			.run());
		return shop();
	}

	private Shop shop() {
		return this.started.getFirst().getBean(Shop.class);
	}

	private KvSessionRepository sessions() {
		return this.started.getFirst().getBean(KvSessionRepository.class);
	}

	/** Sends a request, whose response is the id of its session. */
	private CompletableFuture<HttpResponse<String>> send(Consumer<HttpServletRequest> handler) {
		shop().handler = handler;
		String port = this.started.getFirst().getEnvironment().getProperty("local.server.port");
		return this.browser.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/")).build(),
				BodyHandlers.ofString());
	}

	/** Returns the calls of the listener once all events so far have arrived. */
	private List<String> heard() {
		KvSession marker = sessions().createSession();
		marker.setAttribute("marker", true);
		sessions().save(marker);
		sessions().deleteById(marker.getId());
		await("the marker").until(() -> shop().deleted.contains(marker.getId()));
		return shop().events;
	}

	@ImportAutoConfiguration({ TomcatServletWebServerAutoConfiguration.class, KvSessionAutoConfiguration.class,
			SessionAutoConfiguration.class })
	static class Shop implements HttpSessionListener, HttpSessionIdListener {

		final List<String> events = new CopyOnWriteArrayList<>();

		final List<String> deleted = new CopyOnWriteArrayList<>();

		final Map<String, HttpSession> kept = new ConcurrentHashMap<>();

		volatile Consumer<HttpServletRequest> handler = (request) -> {
		};

		volatile boolean redirects;

		HttpSession kept(String id) {
			return requireNonNull(this.kept.get(id));
		}

		@Override
		public void sessionCreated(HttpSessionEvent event) {
			this.kept.put(event.getSession().getId(), event.getSession());
			hear("created", event);
		}

		@Override
		public void sessionIdChanged(HttpSessionEvent event, String former) {
			this.kept.put(event.getSession().getId(), event.getSession());
		}

		@Override
		public void sessionDestroyed(HttpSessionEvent event) {
			hear("destroyed", event);
		}

		private void hear(String call, HttpSessionEvent event) {
			if (event.getSession().getAttribute("marker") == null) {
				this.events.add(call);
			}
		}

		@EventListener
		void onDeleted(SessionDeletedEvent event) {
			this.deleted.add(event.getSessionId());
		}

		@Bean(destroyMethod = "")
		KvClient client() {
			return server.client();
		}

		@Bean
		ServletRegistrationBean<HttpServlet> servlet() {
			return new ServletRegistrationBean<>(new HttpServlet() {

				@Serial
				private static final long serialVersionUID = 1L;

				@Override
				protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
					Shop.this.handler.accept(request);
					if (Shop.this.redirects) {
						response.sendRedirect("/next", HttpServletResponse.SC_SEE_OTHER);
					}
					else if (!request.isAsyncStarted() && request.getSession(false) != null) {
						response.getWriter().print(request.getSession().getId());
					}
				}

			}, "/*");
		}

	}

	@Order(Ordered.HIGHEST_PRECEDENCE)
	static class FirstDispatch implements Filter {

		final CompletableFuture<Boolean> ended = new CompletableFuture<>();

		@Override
		public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
				throws IOException, ServletException {
			chain.doFilter(request, response);
			this.ended.complete(true);
		}

	}

	static class Removals implements HttpSessionAttributeListener {

		final List<String> removed = new CopyOnWriteArrayList<>();

		@Override
		public void attributeRemoved(HttpSessionBindingEvent event) {
			this.removed.add(event.getName() + "=" + event.getValue());
		}

	}

	static class LateChanges implements AsyncListener {

		@Override
		public void onTimeout(AsyncEvent event) {
			((HttpServletRequest) event.getAsyncContext().getRequest()).getSession().setAttribute("timeout", true);
			event.getAsyncContext().complete();
		}

		@Override
		public void onComplete(AsyncEvent event) {
			((HttpServletRequest) event.getSuppliedRequest()).getSession().setAttribute("complete", true);
		}

		@Override
		public void onError(AsyncEvent event) {
		}

		@Override
		public void onStartAsync(AsyncEvent event) {
		}

	}

	record Seat() implements HttpSessionBindingListener, Serializable {

		@Override
		public void valueUnbound(HttpSessionBindingEvent event) {
			throw new IllegalStateException("taken");
		}

	}

	static class Layout {

		/** Wraps the response as Spring's filter for forwarded headers does. */
		@Bean
		FilterRegistrationBean<Filter> wrapper() {
			FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response,
					chain) -> chain.doFilter(request, new HttpServletResponseWrapper((HttpServletResponse) response)));
			registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
			return registration;
		}

		@Bean
		Filter page() {
			return (request, response, chain) -> {
				response.getWriter().print("");
				request.getRequestDispatcher("/included").include(request, response);
			};
		}

	}

	static class ChangingListener {

		@EventListener
		void onCreated(SessionCreatedEvent event) {
			event.<Session>getSession().setAttribute("late", true);
		}

	}

	static class IdInAHeader {

		@Bean
		HttpSessionIdResolver httpSessionIdResolver() {
			return HeaderHttpSessionIdResolver.xAuthToken();
		}

	}

	@ServletComponentScan
	static class Scan {

	}

	@WebListener
	public static class Scanned implements HttpSessionListener {

		@Override
		public void sessionCreated(HttpSessionEvent event) {
			event.getSession().setAttribute("scanned", true);
		}

	}

	@WebListener
	public static class ScannedForSomethingElse implements ServletContextListener {

	}

	/** Gives the container a listener in the way of JSF or Weld. */
	static class Library {

		@Bean
		static WebListenerRegistrar libraryListener() {
			return (registry) -> registry.addWebListeners(HttpSessionMutexListener.class.getName());
		}

	}

	@EnableSpringHttpSession
	static class EnabledByHand {

	}

}

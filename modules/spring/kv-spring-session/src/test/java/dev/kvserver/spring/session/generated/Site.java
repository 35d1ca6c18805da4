package dev.kvserver.spring.session.generated;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.spring.session.KvSessionAutoConfiguration;
import dev.kvserver.spring.session.KvSessionRepository;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.error.ErrorPage;
import org.springframework.boot.web.error.ErrorPageRegistrar;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.session.events.SessionDeletedEvent;

import static java.util.Objects.requireNonNull;

/** A running instance of the application that serves the programs. */
final class Site implements AutoCloseable {

	private static final Pattern COOKIE = Pattern.compile("(?m)^Set-Cookie: (\\w+)=([^;\r]*)");

	private final ConfigurableApplicationContext context;

	private final Application application;

	private final InstantSource clock;

	private final boolean control;

	/** Starts an instance, which has Tomcat's own sessions if there is no client. */
	Site(@Nullable KvClient client, String... properties) {
		this.control = client == null;
		this.clock = (client != null) ? ClientInternals.of(client).scheduler().timer()::now : InstantSource.system();
		this.context = new SpringApplicationBuilder(Application.class)
			.properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate",
					"spring.main.banner-mode=off")
			.properties(properties)
			.initializers((context) -> {
				if (client != null) {
					context.getBeanFactory().registerSingleton("client", client);
				}
			})
			.run();
		this.application = this.context.getBean(Application.class);
	}

	boolean isControl() {
		return this.control;
	}

	long nowMillis() {
		return this.clock.millis();
	}

	List<Listener> listeners() {
		return List.of(this.context.getBean(Listener.class), this.application.registered);
	}

	KvSessionRepository sessions() {
		return this.context.getBean(KvSessionRepository.class);
	}

	/** Completes when this instance has heard all events up to a session's deletion. */
	CompletableFuture<Boolean> deletionOf(String id) {
		return this.application.deletions.computeIfAbsent(id, (key) -> new CompletableFuture<>());
	}

	/**
	 * Sends a request, updates the cookies, and returns the status. A plain socket shows
	 * when the request has ended, which can be after the response.
	 */
	String send(Visit visit, Map<String, String> cookies) {
		this.application.visit.set(visit);
		int port = this.context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
		String header = cookies.entrySet().stream().map(Object::toString).collect(Collectors.joining("; "));
		try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
			socket.getOutputStream()
				.write(("GET /page HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nCookie: " + header + "\r\n\r\n")
					.getBytes(StandardCharsets.US_ASCII));
			String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
			COOKIE.matcher(response).results().forEach((cookie) -> cookies.put(cookie.group(1), cookie.group(2)));
			cookies.values().removeIf(String::isEmpty);
			return response.lines().findFirst().orElse("no response");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void close() {
		this.context.close();
	}

	@ImportAutoConfiguration({ TomcatServletWebServerAutoConfiguration.class, KvSessionAutoConfiguration.class,
			SessionAutoConfiguration.class })
	static class Application {

		private final AtomicReference<Visit> visit = new AtomicReference<>();

		private final Map<String, CompletableFuture<Boolean>> deletions = new ConcurrentHashMap<>();

		private final Listener registered = new Listener("registered");

		@Bean
		Listener listener() {
			return new Listener("bean");
		}

		@Bean
		ServletListenerRegistrationBean<Listener> registration() {
			return new ServletListenerRegistrationBean<>(this.registered);
		}

		@Bean
		ServletRegistrationBean<HttpServlet> program() {
			return new ServletRegistrationBean<>(new HttpServlet() {

				@Serial
				private static final long serialVersionUID = 1L;

				@Override
				protected void service(HttpServletRequest request, HttpServletResponse response)
						throws IOException, ServletException {
					requireNonNull(Application.this.visit.get()).serve(request, response);
				}

			}, "/*");
		}

		@Bean
		static ErrorPageRegistrar errorPage() {
			return (registry) -> registry.addErrorPages(new ErrorPage("/error"));
		}

		@EventListener
		void onDeleted(SessionDeletedEvent event) {
			CompletableFuture<Boolean> awaited = this.deletions.remove(event.getSessionId());
			if (awaited != null) {
				awaited.complete(true);
			}
		}

	}

}

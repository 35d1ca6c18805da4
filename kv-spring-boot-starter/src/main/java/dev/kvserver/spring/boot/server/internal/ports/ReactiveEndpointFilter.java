package dev.kvserver.spring.boot.server.internal.ports;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import jakarta.servlet.ServletRequest;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.context.ApplicationContext;
import org.springframework.http.server.PathContainer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.http.server.reactive.SslInfo;
import org.springframework.util.ClassUtils;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/**
 * Applies the {@link WebRequestCheck} to {@code kvadmin} and {@code kvsnapshot} with
 * WebFlux, where an endpoint cannot see its request. A separate management server
 * inherits the filter. It has no order, so it follows filters that rewrite the path.
 * Thread-safe.
 */
public final class ReactiveEndpointFilter implements WebFilter {

	private static final boolean SERVLETS = ClassUtils.isPresent("jakarta.servlet.ServletRequest",
			ReactiveEndpointFilter.class.getClassLoader());

	/** On Cloud Foundry, the main server also has each endpoint at a fixed path. */
	private static final PathPattern CLOUD_FOUNDRY = PathPatternParser.defaultInstance
		.parse("/cloudfoundryapplication/{id:kvadmin|kvsnapshot}/**");

	private final @Nullable WebRequestCheck check;

	private final List<PathPattern> paths;

	private final ApplicationContext main;

	private final boolean onMainServer;

	public ReactiveEndpointFilter(@Nullable WebRequestCheck check, ApplicationContext main) {
		this.check = check;
		this.paths = (check != null) ? paths(main) : List.of();
		this.main = main;
		this.onMainServer = ManagementPortType.get(main.getEnvironment()) == ManagementPortType.SAME;
	}

	private static List<PathPattern> paths(ApplicationContext context) {
		return context.getBeanProvider(PathMappedEndpoints.class)
			.stream()
			.flatMap((all) -> Stream.of("kvadmin", "kvsnapshot")
				.map(EndpointId::of)
				.filter((id) -> all.getEndpoint(id) != null)
				.map((id) -> "/" + all.getPath(id) + "/**"))
			.map((path) -> PathPatternParser.defaultInstance.parse(path.replaceAll("/+", "/")))
			.toList();
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		WebRequestCheck check = this.check;
		if (check == null || !isForEndpoint(exchange)) {
			return chain.filter(exchange);
		}
		SslInfo ssl = exchange.getRequest().getSslInfo();
		boolean tls = ssl != null || (SERVLETS && hasServletTls(exchange.getRequest()));
		Runnable task = () -> check.check(tls, (ssl != null) ? ssl.getPeerCertificates() : null);
		// With subscribeOn, a cancellation can interrupt the thread that writes the
		// refusal, and Tomcat then closes the connection without a response.
		return Mono.fromFuture(() -> CompletableFuture.runAsync(task, Schedulers.boundedElastic()::schedule))
			.then(Mono.defer(() -> chain.filter(exchange)));
	}

	private boolean isForEndpoint(ServerWebExchange exchange) {
		PathContainer path = exchange.getRequest().getPath().pathWithinApplication();
		boolean hasActuator = this.onMainServer || !this.main.equals(exchange.getApplicationContext());
		return CLOUD_FOUNDRY.matches(path)
				|| (hasActuator && this.paths.stream().anyMatch((each) -> each.matches(path)));
	}

	/** In a servlet container, only a client with a certificate has an SslInfo. */
	private static boolean hasServletTls(ServerHttpRequest request) {
		Object original = ServerHttpRequestDecorator.getNativeRequest(request);
		return original instanceof ServletRequest servlet
				&& servlet.getAttribute(ServletRequestCheck.CIPHER_SUITE) != null;
	}

}

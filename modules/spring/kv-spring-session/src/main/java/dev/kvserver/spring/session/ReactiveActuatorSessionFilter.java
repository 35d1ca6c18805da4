package dev.kvserver.spring.session;

import java.util.function.Supplier;

import reactor.core.publisher.Mono;

import dev.kvserver.client.internal.call.CallFailures;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.session.InMemoryWebSessionStore;

/**
 * Replaces a session that cannot be read in reactive requests for {@link ActuatorPaths}.
 * The replacement is empty, ends with the request, and has no cookie. A key in Reactor's
 * context tells the repository that the session is being read for an Actuator request.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
final class ReactiveActuatorSessionFilter implements WebFilter {

	private final Supplier<ActuatorPaths> paths;

	ReactiveActuatorSessionFilter(Supplier<ActuatorPaths> paths) {
		this.paths = paths;
	}

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		if (!this.paths.get().contain(exchange.getRequest().getPath().pathWithinApplication().value())) {
			return chain.filter(exchange);
		}
		Mono<WebSession> empty = Mono.defer(() -> new InMemoryWebSessionStore().createWebSession());
		Mono<WebSession> session = exchange.getSession()
			.contextWrite((context) -> context.put(ActuatorPaths.class, true))
			.timeout(ActuatorPaths.SESSION_TIMEOUT, empty)
			.onErrorResume(CallFailures::isUnavailable, (failure) -> empty)
			.cache();
		return chain.filter(new ServerWebExchangeDecorator(exchange) {

			@Override
			public Mono<WebSession> getSession() {
				return session;
			}

		});
	}

}

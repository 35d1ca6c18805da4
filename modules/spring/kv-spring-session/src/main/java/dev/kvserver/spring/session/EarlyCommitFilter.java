package dev.kvserver.spring.session;

import reactor.core.publisher.Mono;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Commits a response without a body, such as a redirect to the login page. Committing
 * saves the session. WebFlux would only commit after its exception handlers have run, so
 * a session that the store rejects would result in status 500 instead of 503.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class EarlyCommitFilter implements WebFilter {

	@Override
	public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
		return chain.filter(exchange).then(Mono.defer(exchange.getResponse()::setComplete));
	}

}

package dev.kvserver.spring.boot.internal.web;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpStatus;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import reactor.core.publisher.Mono;

/** Gives WebFlux the status 503 for an unavailable store. Later handlers render it. */
public final class UnavailableExceptionHandler implements WebExceptionHandler, Ordered {

	private final UnavailableRequests requests = new UnavailableRequests();

	/**
	 * The order of Spring Boot's handler. This bean is registered before that one, and
	 * after those of the application.
	 */
	@Override
	public int getOrder() {
		return -1;
	}

	@Override
	public Mono<Void> handle(ServerWebExchange exchange, Throwable failure) {
		if (hasStatus(failure) || exchange.getResponse().isCommitted() || !this.requests.report(failure)) {
			return Mono.error(failure);
		}
		UnavailableRequests.HEADERS.forEach(exchange.getResponse().getHeaders()::set);
		return Mono
			.error(new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, UnavailableRequests.MESSAGE, failure));
	}

	private static boolean hasStatus(Throwable failure) {
		return failure instanceof ErrorResponse
				|| AnnotatedElementUtils.hasAnnotation(failure.getClass(), ResponseStatus.class);
	}

}

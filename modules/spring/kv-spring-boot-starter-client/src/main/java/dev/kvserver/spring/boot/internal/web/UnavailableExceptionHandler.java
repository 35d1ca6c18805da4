package dev.kvserver.spring.boot.internal.web;

import reactor.core.publisher.Mono;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;

/**
 * Responds with 503 in WebFlux if the store is unavailable or full. The response has no
 * body: the session is saved while the response is being committed, and if that save
 * fails, a servlet container does not accept a second body.
 */
public final class UnavailableExceptionHandler implements WebExceptionHandler, Ordered {

	private final UnavailableRequests requests = new UnavailableRequests();

	/**
	 * Returns the same order as Spring Boot's error handler. This bean is registered
	 * before Spring Boot's handler, and after the application's handlers.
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
		ServerHttpResponse response = exchange.getResponse();
		response.setStatusCode(HttpStatus.SERVICE_UNAVAILABLE);
		response.getHeaders().clearContentHeaders();
		response.getHeaders().remove(HttpHeaders.LOCATION);
		UnavailableRequests.HEADERS.forEach(response.getHeaders()::set);
		// This commit may try to save the session and fail. A second commit does not save
		// the session again.
		return response.setComplete().onErrorResume(this.requests::report, (again) -> response.setComplete());
	}

	private static boolean hasStatus(Throwable failure) {
		return failure instanceof ErrorResponse
				|| AnnotatedElementUtils.hasAnnotation(failure.getClass(), ResponseStatus.class);
	}

}

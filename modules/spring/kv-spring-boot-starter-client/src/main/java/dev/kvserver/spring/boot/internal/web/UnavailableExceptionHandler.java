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
 * Gives WebFlux the status 503 for an unavailable or full store. The response has no
 * body: a session is saved while its response is committed, and after a failure of that,
 * a servlet container accepts no second body.
 */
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
		ServerHttpResponse response = exchange.getResponse();
		response.setStatusCode(HttpStatus.SERVICE_UNAVAILABLE);
		response.getHeaders().clearContentHeaders();
		response.getHeaders().remove(HttpHeaders.LOCATION);
		UnavailableRequests.HEADERS.forEach(response.getHeaders()::set);
		// This commit may be the one that saves the session. The next one does not.
		return response.setComplete().onErrorResume(this.requests::report, (again) -> response.setComplete());
	}

	private static boolean hasStatus(Throwable failure) {
		return failure instanceof ErrorResponse
				|| AnnotatedElementUtils.hasAnnotation(failure.getClass(), ResponseStatus.class);
	}

}

package dev.kvserver.sample;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Maps errors of the store to HTTP responses.
 */
@RestControllerAdvice
class StoreErrors {

	@ExceptionHandler
	ProblemDetail rejected(EtcdException ex) {
		HttpStatus status = switch (ex.error()) {
			case REQUEST_TOO_LARGE, TOO_MANY_OPS -> HttpStatus.CONTENT_TOO_LARGE;
			default -> HttpStatus.SERVICE_UNAVAILABLE;
		};
		return ProblemDetail.forStatusAndDetail(status, ex.getMessage());
	}

	@ExceptionHandler({ KvTimeoutException.class, KvException.class })
	ResponseEntity<ProblemDetail> unavailable() {
		return ResponseEntity
			.of(ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, "no server is available"))
			.header("Retry-After", "5")
			.build();
	}

}

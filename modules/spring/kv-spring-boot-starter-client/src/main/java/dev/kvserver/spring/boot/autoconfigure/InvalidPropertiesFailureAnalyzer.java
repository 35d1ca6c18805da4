package dev.kvserver.spring.boot.autoconfigure;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

/**
 * Failure analyzer for invalid properties whose values may be secret. It precedes Spring
 * Boot's analyzer for a failed binding, which logs the value.
 */
@Order(0)
class InvalidPropertiesFailureAnalyzer extends AbstractFailureAnalyzer<InvalidPropertiesException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, InvalidPropertiesException cause) {
		return new FailureAnalysis(cause.problem(), cause.action(), cause);
	}

}

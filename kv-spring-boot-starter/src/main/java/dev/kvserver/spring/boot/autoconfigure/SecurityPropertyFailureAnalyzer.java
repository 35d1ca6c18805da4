package dev.kvserver.spring.boot.autoconfigure;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Failure analyzer for invalid properties whose values may be secret. */
class SecurityPropertyFailureAnalyzer extends AbstractFailureAnalyzer<SecurityPropertyException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, SecurityPropertyException cause) {
		return new FailureAnalysis(cause.problem(), cause.action(), cause);
	}

}

package dev.kvserver.spring.boot.autoconfigure;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Failure analyzer for a port for other members that would not be protected. */
class PeerSecurityFailureAnalyzer extends AbstractFailureAnalyzer<PeerSecurityException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, PeerSecurityException cause) {
		return new FailureAnalysis(cause.problem(), cause.action(), cause);
	}

}

package dev.kvserver.spring.boot.autoconfigure;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

import dev.kvserver.server.failure.HistoryException;

/** Failure analyzer for data that does not agree with its backup location. */
class HistoryFailureAnalyzer extends AbstractFailureAnalyzer<HistoryException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, HistoryException cause) {
		return new FailureAnalysis(cause.problem() + ".", cause.action() + ".", cause);
	}

}

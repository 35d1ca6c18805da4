package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Failure analyzer for configuration that cannot be imported. Ordered before Spring
 * Boot's analyzer for missing locations, which does not know the reason.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
class KvConfigFailureAnalyzer extends AbstractFailureAnalyzer<KvConfigException> {

	/**
	 * Also finds the suppressed exception that {@link StartupFailureExplainer} adds to an
	 * application failure.
	 */
	@Override
	public @Nullable FailureAnalysis analyze(Throwable failure) {
		for (Throwable suppressed : failure.getSuppressed()) {
			if (suppressed instanceof KvConfigException explanation) {
				return new FailureAnalysis(explanation.getMessage(), explanation.action(), failure);
			}
		}
		return super.analyze(failure);
	}

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, KvConfigException cause) {
		String subject = (cause instanceof ConfigTypeException) ? "" : "No configuration can be imported from 'kv:'. ";
		return new FailureAnalysis(subject + cause.getMessage(), cause.action(), cause);
	}

}

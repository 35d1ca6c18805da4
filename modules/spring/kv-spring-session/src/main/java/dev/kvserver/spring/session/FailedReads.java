package dev.kvserver.spring.session;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvException;
import dev.kvserver.client.internal.call.CallFailures;

import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Lets a servlet request wait only once for an unavailable store. Spring MVC, Spring
 * Security and the error page each ask for the session, and Spring Session does not
 * remember a failure.
 */
final class FailedReads {

	/** The attribute that marks a request for one of the {@link ActuatorPaths}. */
	static final String ACTUATOR = FailedReads.class.getName() + ".ACTUATOR";

	private static final String FAILURE = FailedReads.class.getName();

	private FailedReads() {
	}

	/** Throws the failure of an earlier read in the current request. */
	static void rethrow() {
		if (attribute(FAILURE) instanceof KvException earlier) {
			throw earlier;
		}
	}

	static void remember(KvException failure) {
		if (CallFailures.isUnavailable(failure) && isInRequest()) {
			RequestContextHolder.currentRequestAttributes()
				.setAttribute(FAILURE, failure, RequestAttributes.SCOPE_REQUEST);
		}
	}

	/** Whether the thread serves a request that has passed Spring Session's filter. */
	static boolean isInRequest() {
		return attribute(SessionRepositoryFilter.SESSION_REPOSITORY_ATTR) != null;
	}

	static boolean isActuatorRequest() {
		return attribute(ACTUATOR) != null;
	}

	private static @Nullable Object attribute(String name) {
		RequestAttributes request = RequestContextHolder.getRequestAttributes();
		try {
			return (request != null) ? request.getAttribute(name, RequestAttributes.SCOPE_REQUEST) : null;
		}
		catch (IllegalStateException ex) {
			// This thread has inherited a request that has ended.
			return null;
		}
	}

}

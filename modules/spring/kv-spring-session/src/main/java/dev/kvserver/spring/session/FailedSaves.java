package dev.kvserver.spring.session;

import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

import dev.kvserver.api.KvException;
import dev.kvserver.client.internal.call.CallFailures;

/**
 * Lets a servlet request try only once to save its session in an unavailable or full
 * store. Spring Session saves whenever the response is about to be sent, even by an
 * exception handler, and again at the end of its filter. The request is no longer bound
 * to the thread by then, so the session holds the failure.
 */
final class FailedSaves {

	private FailedSaves() {
	}

	static void attempt(KvSession session, Runnable save) {
		Failure failure = session.saveFailure();
		if (failure == null) {
			try {
				save.run();
				return;
			}
			catch (KvException ex) {
				HttpServletResponse response = CallFailures.isUnavailableOrFull(ex) ? responseOf(session) : null;
				if (response == null) {
					throw ex;
				}
				failure = new Failure(ex, response);
				session.saveFailure(failure);
			}
		}
		// No need to throw after a server error, which already tells the visitor that the
		// request has failed.
		if (failure.response().getStatus() < HttpServletResponse.SC_INTERNAL_SERVER_ERROR) {
			throw failure.cause();
		}
	}

	/** Returns {@code null} unless the session belongs to the current request. */
	private static @Nullable HttpServletResponse responseOf(KvSession session) {
		if (FailedReads.isInRequest()
				&& RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current) {
			HttpSession own = current.getRequest().getSession(false);
			return (own != null && own.getId().equals(session.getId())) ? current.getResponse() : null;
		}
		return null;
	}

	record Failure(KvException cause, HttpServletResponse response) {
	}

}

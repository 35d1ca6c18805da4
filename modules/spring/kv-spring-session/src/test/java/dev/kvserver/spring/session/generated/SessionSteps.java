package dev.kvserver.spring.session.generated;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

import dev.kvserver.spring.session.generated.Program.Step;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import org.jspecify.annotations.Nullable;

/** Runs the steps of one request that only use a session. */
final class SessionSteps {

	private final Trace trace;

	private final Site site;

	/** When the last request that had a session began. */
	private final long earlierAccessMillis;

	/** Tomcat takes the end of such an access for the end of the first request. */
	private boolean usedAccessor;

	SessionSteps(Trace trace, Site site, long earlierAccessMillis) {
		this.trace = trace;
		this.site = site;
		this.earlierAccessMillis = earlierAccessMillis;
	}

	/** Returns what the step has observed, if anything. */
	@Nullable Object run(Step step, HttpSession session) {
		String name = step.attribute();
		switch (step.op()) {
			case SET -> session.setAttribute(name, new ArrayList<>(List.of(this.trace.newValue())));
			case SET_BOUND -> session.setAttribute(name, new Bound(this.trace.newValue()));
			case SET_NULL -> session.setAttribute(name, null);
			case SET_AGAIN -> session.setAttribute(name, session.getAttribute(name));
			case CHANGE_IN_PLACE -> {
				if (session.getAttribute(name) instanceof List<?> list) {
					list.add(null);
				}
			}
			case REMOVE -> session.removeAttribute(name);
			case NULL_NAME -> {
				session.removeAttribute(null);
				this.trace.add("without a name: " + session.getAttribute(null));
				session.setAttribute(null, "value");
			}
			case TIMEOUT -> session.setMaxInactiveInterval(name.equals("a") ? 3000 : Integer.MAX_VALUE);
			case NO_TIMEOUT -> session.setMaxInactiveInterval(-1);
			case ZERO_TIMEOUT -> {
				// Allowed: 0 is refused, since it also means an immediate end.
				if (this.site.isControl()) {
					throw new IllegalArgumentException();
				}
				session.setMaxInactiveInterval(0);
			}
			case ACCESSOR -> {
				this.usedAccessor = true;
				session.getAccessor().access((accessed) -> accessed.setAttribute(name, this.trace.newValue()));
			}
			case INVALIDATE -> session.invalidate();
			default -> {
				return observe(step, session);
			}
		}
		return null;
	}

	private Object observe(Step step, HttpSession session) {
		return switch (step.op()) {
			case GET -> String.valueOf(session.getAttribute(step.attribute()));
			case NAMES -> new TreeSet<>(Collections.list(session.getAttributeNames()));
			default -> describe(session);
		};
	}

	private String describe(HttpSession session) {
		// Allowed: the last access can be later than Tomcat's, but not earlier.
		long access = session.getLastAccessedTime();
		boolean inRange = access >= Math.max(session.getCreationTime(), this.earlierAccessMillis)
				&& access <= this.site.nowMillis();
		return "%s new=%s timeout=%d accessInRange=%s context=%s".formatted(this.trace.alias(session.getId()),
				this.usedAccessor || session.isNew(), session.getMaxInactiveInterval(), inRange,
				session.getServletContext().getContextPath());
	}

	static boolean hasEnded(HttpSession session) {
		try {
			session.getCreationTime();
			return false;
		}
		catch (IllegalStateException ex) {
			return true;
		}
	}

	record Bound(String value) implements HttpSessionBindingListener, Serializable {

		@Override
		public void valueBound(HttpSessionBindingEvent event) {
			report("valueBound", event);
		}

		@Override
		public void valueUnbound(HttpSessionBindingEvent event) {
			report("valueUnbound", event);
		}

		/** Tomcat leaves the value out of the event if it was replaced. */
		private void report(String call, HttpSessionBindingEvent event) {
			// Allowed: nothing is unbound at the end of a session.
			if (Trace.CURRENT.isBound() && !hasEnded(event.getSession())) {
				Trace.CURRENT.get()
					.add("%s %s=%s, session has %s".formatted(call, event.getName(), this.value,
							event.getSession().getAttribute(event.getName())));
				if (Trace.CURRENT.get().uses(Op.LISTENER_FAILS)) {
					throw new PlannedFailure();
				}
			}
		}

	}

}

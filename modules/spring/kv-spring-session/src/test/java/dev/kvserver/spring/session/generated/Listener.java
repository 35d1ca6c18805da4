package dev.kvserver.spring.session.generated;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;

/** A listener of each kind, which does what the current program asks for. */
final class Listener implements HttpSessionListener, HttpSessionAttributeListener, HttpSessionIdListener {

	/** The beginnings and ends that it has heard, in a request or later. */
	final List<Heard> heard = new CopyOnWriteArrayList<>();

	private final String name;

	Listener(String name) {
		this.name = name;
	}

	@Override
	public void sessionCreated(HttpSessionEvent event) {
		HttpSession session = event.getSession();
		this.heard.add(new Heard(true, session.getId(), session));
		if (uses(Op.LISTENER_SETS_ATTRIBUTE)) {
			session.setAttribute("b", this.name + " was here");
		}
		if (uses(Op.LISTENER_SETS_TIMEOUT)) {
			session.setMaxInactiveInterval(4000);
		}
		report(Op.HEAR_SESSIONS, "created", session);
	}

	@Override
	public void sessionDestroyed(HttpSessionEvent event) {
		HttpSession session = event.getSession();
		this.heard.add(new Heard(false, session.getId(), session));
		report(Op.HEAR_SESSIONS, "destroyed with " + session.getAttribute("a"), session);
		if (uses(Op.LISTENER_CLEANS_UP)) {
			session.removeAttribute("a");
			session.invalidate();
		}
	}

	@Override
	public void attributeAdded(HttpSessionBindingEvent event) {
		report(Op.HEAR_ATTRIBUTES, "added " + event.getName() + "=" + event.getValue(), event.getSession());
	}

	@Override
	public void attributeRemoved(HttpSessionBindingEvent event) {
		String state = SessionSteps.hasEnded(event.getSession()) ? " after the end" : "";
		report(Op.HEAR_ATTRIBUTES, "removed " + event.getName() + "=" + event.getValue() + state, event.getSession());
	}

	@Override
	public void attributeReplaced(HttpSessionBindingEvent event) {
		// Against the specification, Tomcat reports a new value that is a listener.
		Object now = event.getSession().getAttribute(event.getName());
		Object former = (now instanceof SessionSteps.Bound) ? "something" : event.getValue();
		report(Op.HEAR_ATTRIBUTES, "replaced " + former + " with " + now, event.getSession());
	}

	@Override
	public void sessionIdChanged(HttpSessionEvent event, String former) {
		if (uses(Op.HEAR_IDS)) {
			report(Op.HEAR_IDS, "changed " + Trace.CURRENT.get().alias(former), event.getSession());
		}
	}

	private void report(Op kind, String call, HttpSession session) {
		if (uses(kind)) {
			Trace trace = Trace.CURRENT.get();
			trace.add(this.name + " " + call + " in " + trace.alias(session.getId()));
			if (trace.uses(Op.LISTENER_FAILS)) {
				throw new PlannedFailure();
			}
		}
	}

	private static boolean uses(Op op) {
		return Trace.CURRENT.isBound() && Trace.CURRENT.get().uses(op);
	}

	record Heard(boolean created, String id, HttpSession session) {
	}

}

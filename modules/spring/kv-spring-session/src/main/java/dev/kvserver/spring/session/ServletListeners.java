package dev.kvserver.spring.session;

import java.util.ArrayList;
import java.util.EventListener;
import java.util.List;
import java.util.function.Consumer;

import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.boot.web.servlet.ServletContextInitializerBeans;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The application's listeners for sessions. The container has them too, but never sees
 * these sessions. A listener's exception is logged. Immutable.
 */
final class ServletListeners {

	private static final Logger logger = LoggerFactory.getLogger(ServletListeners.class);

	private final List<HttpSessionListener> sessions;

	private final List<HttpSessionAttributeListener> attributes;

	private final List<HttpSessionIdListener> ids;

	private final boolean hearCreation;

	ServletListeners(List<EventListener> listeners) {
		this.sessions = ofType(listeners, HttpSessionListener.class);
		this.attributes = ofType(listeners, HttpSessionAttributeListener.class);
		this.ids = ofType(listeners, HttpSessionIdListener.class);
		this.hearCreation = !this.sessions.stream().allMatch(ServletListeners::ignoresCreation);
	}

	/**
	 * Returns the listeners that Spring Boot gives to the container, in that order.
	 * Spring Session also calls the beans of parent contexts, so those follow.
	 */
	static List<EventListener> find(ApplicationContext context) {
		List<EventListener> listeners = new ArrayList<>();
		for (Object initializer : new ServletContextInitializerBeans(context)) {
			if (initializer instanceof ServletListenerRegistrationBean<?> registration && registration.isEnabled()
					&& registration.getListener() != null) {
				listeners.add(registration.getListener());
			}
		}
		ApplicationContext parent = context.getParent();
		if (parent != null) {
			listeners
				.addAll(BeanFactoryUtils.beansOfTypeIncludingAncestors(parent, HttpSessionListener.class).values());
		}
		return listeners;
	}

	private static <T> List<T> ofType(List<EventListener> listeners, Class<T> type) {
		return listeners.stream().filter(type::isInstance).map(type::cast).distinct().toList();
	}

	/** Whether a class has kept the empty default method for new sessions. */
	private static boolean ignoresCreation(HttpSessionListener listener) {
		return ClassUtils.getMethod(ClassUtils.getUserClass(listener), "sessionCreated", HttpSessionEvent.class)
			.getDeclaringClass() == HttpSessionListener.class;
	}

	boolean hearCreation() {
		return this.hearCreation;
	}

	boolean hearEnd() {
		return !this.sessions.isEmpty() || hearAttributes();
	}

	boolean hearAttributes() {
		return !this.attributes.isEmpty();
	}

	void created(HttpSession session) {
		this.sessions.forEach((listener) -> call(listener, (it) -> it.sessionCreated(new HttpSessionEvent(session))));
	}

	void destroyed(HttpSession session) {
		this.sessions.reversed()
			.forEach((listener) -> call(listener, (it) -> it.sessionDestroyed(new HttpSessionEvent(session))));
	}

	void idChanged(HttpSession session, String former) {
		this.ids
			.forEach((listener) -> call(listener, (it) -> it.sessionIdChanged(new HttpSessionEvent(session), former)));
	}

	/** Reports a change, where {@code null} stands for an absent attribute. */
	void attributeChanged(HttpSession session, String name, @Nullable Object former, @Nullable Object value) {
		for (HttpSessionAttributeListener listener : this.attributes) {
			HttpSessionBindingEvent event = new HttpSessionBindingEvent(session, name,
					(former != null) ? former : value);
			call(listener, (it) -> {
				if (former != null && value != null) {
					it.attributeReplaced(event);
				}
				else if (former != null) {
					it.attributeRemoved(event);
				}
				else if (value != null) {
					it.attributeAdded(event);
				}
			});
		}
	}

	/**
	 * Calls a listener, which may be written in a language without checked exceptions.
	 */
	static <T extends EventListener> void call(T listener, Consumer<T> method) {
		try {
			method.accept(listener);
		}
		catch (Exception | LinkageError | AssertionError ex) {
			logger.error("The session listener {} has failed", listener.getClass().getName(), ex);
		}
	}

}

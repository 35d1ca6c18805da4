package dev.kvserver.spring.session;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.util.ClassUtils;

/**
 * Finds the listeners for session events. If in doubt, it assumes that a listener exists,
 * which only costs the transfer of deleted and expired sessions, or a second write for a
 * new one. Creates no bean. Thread-safe.
 */
final class SessionListeners {

	/**
	 * The listener that Spring Session always registers. It has nobody to call, since
	 * {@link HttpSessions} calls the {@code HttpSessionListener}s.
	 */
	private static final String ADAPTER = "org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter";

	/**
	 * Packages whose catch-all listeners are not interested in Spring Session's events.
	 */
	private static final Pattern UNCONCERNED = Pattern
		.compile("(org\\.springframework\\.(boot|cloud|security|web)|dev\\.kvserver\\.spring\\.boot)\\..*");

	private final ApplicationEventPublisher publisher;

	/** The number of all listeners at the last search. */
	private int searched = -1;

	private boolean forNewSessions = true;

	private boolean forEndedSessions = true;

	SessionListeners(ApplicationEventPublisher publisher) {
		this.publisher = publisher;
	}

	/** Whether any event could reach a listener. Cheap unless a listener was added. */
	synchronized boolean exist() {
		search();
		return this.forNewSessions || this.forEndedSessions;
	}

	/** Like {@link #exist}, but only for the event of a new session. */
	synchronized boolean existForNewSessions() {
		search();
		return this.forNewSessions;
	}

	private void search() {
		if (!(this.publisher instanceof ApplicationContext context)) {
			return;
		}
		List<AbstractApplicationContext> contexts = new ArrayList<>();
		for (ApplicationContext each = context; each != null; each = each.getParent()) {
			if (!(each instanceof AbstractApplicationContext known)) {
				return;
			}
			contexts.add(known);
		}
		int count = contexts.stream().mapToInt((each) -> each.getApplicationListeners().size()).sum();
		if (count != this.searched) {
			this.forNewSessions = contexts.stream().anyMatch((each) -> existIn(each, SessionCreatedEvent.class));
			this.forEndedSessions = contexts.stream()
				.anyMatch(
						(each) -> existIn(each, SessionDeletedEvent.class) || existIn(each, SessionExpiredEvent.class));
			this.searched = count;
		}
	}

	private static boolean existIn(AbstractApplicationContext context, Class<?> event) {
		return find(context, event).stream()
			.anyMatch((listener) -> listener.name().equals(ADAPTER) ? hasSecondAdapter(context)
					: !listener.forAllEvents() || !UNCONCERNED.matcher(listener.name()).matches());
	}

	/** The application can create an adapter for listeners that are not beans. */
	private static boolean hasSecondAdapter(AbstractApplicationContext context) {
		return context.getApplicationListeners()
			.stream()
			.filter((each) -> each.getClass().getName().equals(ADAPTER))
			.count() > 1;
	}

	/** Returns the listeners of a context that accept an event. */
	private static List<Listener> find(AbstractApplicationContext context, Class<?> event) {
		List<Listener> listeners = new ArrayList<>();
		for (ApplicationListener<?> listener : List.copyOf(context.getApplicationListeners())) {
			GenericApplicationListenerAdapter adapter = new GenericApplicationListenerAdapter(listener);
			if (adapter.supportsEventType(ResolvableType.forClass(event))) {
				listeners.add(new Listener(
						(listener instanceof ApplicationListenerMethodAdapter method) ? method.getListenerId()
								: AopProxyUtils.ultimateTargetClass(listener).getName(),
						adapter.supportsEventType(ResolvableType.forClass(ApplicationEvent.class))));
			}
		}
		addDeclared(context.getBeanFactory(), event, listeners);
		return listeners;
	}

	/** Only the bean definition has the event type of a lambda or of a lazy bean. */
	private static void addDeclared(ConfigurableListableBeanFactory beans, Class<?> event, List<Listener> listeners) {
		for (String name : beans.getBeanNamesForType(ApplicationListener.class, true, false)) {
			ResolvableType type = beans.containsBeanDefinition(name)
					? beans.getMergedBeanDefinition(name).getResolvableType() : ResolvableType.NONE;
			if (!ApplicationListener.class.isAssignableFrom(type.toClass())) {
				type = ResolvableType.forClass(beans.getType(name, false));
			}
			Class<?> accepted = type.as(ApplicationListener.class).getGeneric().toClass();
			boolean forAllEvents = accepted.isAssignableFrom(ApplicationEvent.class);
			// Skip a catch-all bean that is already instantiated: find() has asked the
			// instance which events it supports.
			if (accepted.isAssignableFrom(event)
					&& !(forAllEvents && beans.containsSingleton(BeanFactoryUtils.transformedBeanName(name)))) {
				listeners.add(new Listener(
						type.toClass().isInterface() ? name : ClassUtils.getUserClass(type.toClass()).getName(),
						forAllEvents));
			}
		}
	}

	/**
	 * A listener.
	 *
	 * @param name its class, method or bean
	 * @param forAllEvents whether it accepts events of any type
	 */
	private record Listener(String name, boolean forAllEvents) {
	}

}

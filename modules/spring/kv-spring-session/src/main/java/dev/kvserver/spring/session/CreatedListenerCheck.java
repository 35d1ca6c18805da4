package dev.kvserver.spring.session;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.util.ClassUtils;

/**
 * Warns if the application listens for new sessions while created events are disabled.
 * Ignores listeners that accept all events, and Spring's own listeners, which only
 * forward the event.
 */
final class CreatedListenerCheck implements ApplicationListener<ContextRefreshedEvent> {

	private static final Logger logger = LoggerFactory.getLogger(CreatedListenerCheck.class);

	/**
	 * The event that Spring Security's {@code HttpSessionEventPublisher} publishes for a
	 * new session.
	 */
	private static final String SECURITY_EVENT = "org.springframework.security.web.session.HttpSessionCreatedEvent";

	private final ApplicationContext context;

	private final boolean published;

	CreatedListenerCheck(ApplicationContext context, boolean published) {
		this.context = context;
		this.published = published;
	}

	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		if (this.published || !event.getApplicationContext().equals(this.context)
				|| !(this.context instanceof AbstractApplicationContext refreshed)) {
			return;
		}
		Set<String> names = new TreeSet<>();
		List<Class<?>> events = new ArrayList<>(List.of(SessionCreatedEvent.class));
		if (refreshed.getBeanNamesForType(KvSessionRepository.class, false, false).length > 0) {
			ServletListeners.add(refreshed, names);
			if (ClassUtils.isPresent(SECURITY_EVENT, refreshed.getClassLoader())) {
				events.add(ClassUtils.resolveClassName(SECURITY_EVENT, refreshed.getClassLoader()));
			}
		}
		for (Class<?> type : events) {
			SessionListeners.find(refreshed, type)
				.stream()
				.filter((listener) -> !listener.forAllEvents())
				.forEach((listener) -> names.add(listener.name()));
		}
		names.removeIf((name) -> name.matches("org\\.springframework\\.(boot|security|session|web)\\..*"));
		if (!names.isEmpty()) {
			logger.warn(
					"These listeners are not called for new sessions: {}. Set 'kv.session.created-events' to true, "
							+ "which costs a second write for each new session, or only listen for destroyed sessions",
					String.join(", ", names));
		}
	}

	/** A separate class, since a reactive application lacks the Servlet API. */
	private static final class ServletListeners {

		static void add(ApplicationContext context, Set<String> names) {
			for (HttpSessionListener listener : context.getBeansOfType(HttpSessionListener.class).values()) {
				Class<?> type = AopProxyUtils.ultimateTargetClass(listener);
				Method method = ClassUtils.getMethodIfAvailable(type, "sessionCreated", HttpSessionEvent.class);
				if (method != null && method.getDeclaringClass() != HttpSessionListener.class) {
					names.add(method.getDeclaringClass().getName() + ".sessionCreated");
				}
			}
		}

	}

}

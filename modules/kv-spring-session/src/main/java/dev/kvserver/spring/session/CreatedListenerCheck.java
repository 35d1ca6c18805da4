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
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.util.ClassUtils;

/**
 * Warns of listeners for new sessions while their event is switched off. Listeners for
 * all events do not count, nor do those of Spring, which only pass the event on.
 */
final class CreatedListenerCheck implements ApplicationListener<ContextRefreshedEvent> {

	private static final Logger logger = LoggerFactory.getLogger(CreatedListenerCheck.class);

	/** What Spring Security's {@code HttpSessionEventPublisher} makes of the event. */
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
			addRegistered(refreshed, type, names);
			addDeclared(refreshed.getBeanFactory(), type, names);
		}
		names.removeIf((name) -> name.matches("org\\.springframework\\.(boot|security|session|web)\\..*"));
		if (!names.isEmpty()) {
			logger.warn(
					"These listeners are not called for new sessions: {}. Set 'kv.session.created-events' to true, "
							+ "which costs a second write for each new session, or only listen for destroyed sessions",
					String.join(", ", names));
		}
	}

	private static void addRegistered(AbstractApplicationContext context, Class<?> event, Set<String> names) {
		for (ApplicationListener<?> listener : List.copyOf(context.getApplicationListeners())) {
			GenericApplicationListenerAdapter adapter = new GenericApplicationListenerAdapter(listener);
			if (adapter.supportsEventType(ResolvableType.forClass(event))
					&& !adapter.supportsEventType(ResolvableType.forClass(ApplicationEvent.class))) {
				names.add((listener instanceof ApplicationListenerMethodAdapter method) ? method.getListenerId()
						: AopProxyUtils.ultimateTargetClass(listener).getName());
			}
		}
	}

	/** Only the bean definition has the event type of a lambda or of a lazy bean. */
	private static void addDeclared(ConfigurableListableBeanFactory beans, Class<?> event, Set<String> names) {
		for (String name : beans.getBeanNamesForType(ApplicationListener.class, true, false)) {
			ResolvableType type = beans.containsBeanDefinition(name)
					? beans.getMergedBeanDefinition(name).getResolvableType() : ResolvableType.NONE;
			Class<?> accepted = type.as(ApplicationListener.class).getGeneric().toClass();
			if (accepted.isAssignableFrom(event) && !accepted.isAssignableFrom(ApplicationEvent.class)) {
				names.add(type.toClass().isInterface() ? "the bean '" + name + "'"
						: ClassUtils.getUserClass(type.toClass()).getName());
			}
		}
	}

	/** A class of its own, since a reactive application lacks the Servlet API. */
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

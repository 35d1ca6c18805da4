package dev.kvserver.spring.session;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.web.server.servlet.WebListenerRegistrar;
import org.springframework.boot.web.server.servlet.context.ServletComponentScan;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Refuses a {@code @WebListener} for sessions that {@link ServletComponentScan} has
 * found, unless it is also a bean. Only the container has its instance, so it would never
 * be called. Listeners that libraries register are left alone, since the application
 * could not change them.
 */
final class WebListenerCheck implements SmartInitializingSingleton {

	private final ApplicationContext context;

	WebListenerCheck(ApplicationContext context) {
		this.context = context;
	}

	@Override
	public void afterSingletonsInstantiated() {
		List<String> scanned = new ArrayList<>();
		for (WebListenerRegistrar registrar : this.context.getBeansOfType(WebListenerRegistrar.class).values()) {
			if (registrar.getClass().getPackageName().equals(ServletComponentScan.class.getPackageName())) {
				registrar.register((names) -> scanned.addAll(List.of(names)));
			}
		}
		for (String name : scanned) {
			Class<?> type = ClassUtils.resolveClassName(name, this.context.getClassLoader());
			if (isForSessions(type) && ServletListeners.find(this.context).stream().noneMatch(type::isInstance)) {
				throw new IllegalStateException("The @WebListener " + name + " would not be called for the sessions "
						+ "in the store, since it is no bean. Replace its @WebListener with @Component");
			}
		}
	}

	private static boolean isForSessions(Class<?> type) {
		return Stream.of(HttpSessionListener.class, HttpSessionAttributeListener.class, HttpSessionIdListener.class)
			.anyMatch((kind) -> kind.isAssignableFrom(type));
	}

}

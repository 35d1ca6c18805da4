package dev.kvserver.spring.session;

import java.util.ArrayList;
import java.util.List;

import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSessionListener;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.web.servlet.ServletListenerRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter;

/**
 * Passes events to the session listeners of {@link ServletListenerRegistrationBean}s. The
 * web server does not see these sessions, and Spring Session only calls listeners that
 * are beans. Backs off if the application has an adapter of its own, beside that of
 * Spring Session.
 */
final class RegisteredListeners implements SmartInitializingSingleton {

	private final ConfigurableApplicationContext context;

	RegisteredListeners(ConfigurableApplicationContext context) {
		this.context = context;
	}

	@Override
	public void afterSingletonsInstantiated() {
		List<HttpSessionListener> listeners = new ArrayList<>();
		for (ServletListenerRegistrationBean<?> registration : this.context
			.getBeansOfType(ServletListenerRegistrationBean.class)
			.values()) {
			if (registration.isEnabled() && registration.getListener() instanceof HttpSessionListener listener) {
				listeners.add(listener);
			}
		}
		listeners.removeAll(this.context.getBeansOfType(HttpSessionListener.class).values());
		if (!listeners.isEmpty()
				&& this.context.getBeanNamesForType(SessionEventHttpSessionListenerAdapter.class).length == 1) {
			SessionEventHttpSessionListenerAdapter adapter = new SessionEventHttpSessionListenerAdapter(listeners);
			adapter.setServletContext(this.context.getBean(ServletContext.class));
			this.context.addApplicationListener(adapter);
		}
	}

}

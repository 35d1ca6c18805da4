package dev.kvserver.spring.session;

import java.util.List;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.util.Assert;

/**
 * Puts the {@link KvSessionFilter} in the place of Spring Session's filter, and keeps
 * Spring Session from calling the listeners a second time. Beans of our own would clash
 * with those of an application that has {@code @EnableSpringHttpSession}.
 */
final class SpringSessionPostProcessor implements BeanPostProcessor, SmartInitializingSingleton {

	private final BeanFactory beans;

	private volatile boolean replaced;

	SpringSessionPostProcessor(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		if (bean instanceof SpringHttpSessionConfiguration configuration) {
			configuration.setHttpSessionListeners(List.of());
		}
		if (bean.getClass() != SessionRepositoryFilter.class) {
			return bean;
		}
		this.replaced = true;
		return new KvSessionFilter(this.beans.getBean(HttpSessions.class));
	}

	/** With another filter, listeners would silently miss calls. */
	@Override
	public void afterSingletonsInstantiated() {
		// This also creates a filter that is lazy.
		List<String> filters = this.beans.getBeanProvider(SessionRepositoryFilter.class)
			.stream()
			.map((filter) -> filter.getClass().getName())
			.toList();
		Assert.state(this.replaced, () -> "kv-spring-session must replace Spring Session's own "
				+ "SessionRepositoryFilter, but the application has " + filters + ". Remove any bean that overrides "
				+ "'springSessionRepositoryFilter', and use the version of Spring Session that Spring Boot manages");
	}

}

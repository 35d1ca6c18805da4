package dev.kvserver.spring.session;

import java.util.List;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Puts the {@link KvSessionFilter} in the place of Spring Session's filter, and keeps
 * Spring Session from calling the listeners a second time. Beans of our own would clash
 * with those of an application that has {@code @EnableSpringHttpSession}.
 */
final class SpringSessionPostProcessor implements BeanPostProcessor {

	private final BeanFactory beans;

	SpringSessionPostProcessor(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessBeforeInitialization(Object bean, String name) {
		if (bean instanceof SpringHttpSessionConfiguration configuration) {
			configuration.setHttpSessionListeners(List.of());
		}
		return (bean.getClass() == SessionRepositoryFilter.class)
				? new KvSessionFilter(this.beans.getBean(HttpSessions.class)) : bean;
	}

}

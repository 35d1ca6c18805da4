package dev.kvserver.spring.boot.autoconfigure;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import dev.kvserver.spring.boot.internal.lock.ViewInterceptor;
import dev.kvserver.spring.boot.internal.web.UnavailableExceptionHandler;
import dev.kvserver.spring.boot.internal.web.UnavailableFilter;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that responds with 503 to web
 * requests that fail because the store is unavailable, and applies the locks of a request
 * to its entity manager.
 */
@AutoConfiguration(after = { KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class },
		beforeName = "org.springframework.boot.webflux.autoconfigure.error.ErrorWebFluxAutoConfiguration")
@ConditionalOnWebApplication
@ConditionalOnBean(KvClient.class)
public final class KvWebAutoConfiguration {

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	static class ServletConfiguration {

		@Bean
		@ConditionalOnMissingBean
		UnavailableFilter kvUnavailableFilter() {
			return new UnavailableFilter();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnClass({ WebMvcConfigurer.class, EntityManagerHolder.class })
	@ConditionalOnBean(KvLockedBeanPostProcessor.class)
	static class JpaConfiguration {

		@Bean
		@ConditionalOnMissingBean
		ViewInterceptor kvViewInterceptor(KvLockedBeanPostProcessor locks) {
			return new ViewInterceptor(locks.context());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	static class ReactiveConfiguration {

		@Bean
		@ConditionalOnMissingBean
		UnavailableExceptionHandler kvUnavailableExceptionHandler() {
			return new UnavailableExceptionHandler();
		}

	}

}

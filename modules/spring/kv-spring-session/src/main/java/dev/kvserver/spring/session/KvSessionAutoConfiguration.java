package dev.kvserver.spring.session;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.servlet.DispatcherType;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.session.FlushMode;
import org.springframework.session.IndexResolver;
import org.springframework.session.MapSession;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.session.config.annotation.web.server.SpringWebSessionConfiguration;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.CookieSerializer;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that keeps the HTTP sessions of a
 * web application in the store, unless it has another repository for them.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class, before = SessionAutoConfiguration.class,
		beforeName = { "org.springframework.boot.webflux.autoconfigure.HttpHandlerAutoConfiguration",
				"org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration" })
@ConditionalOnWebApplication
@ConditionalOnKvProperty(name = "kv.session.enabled", matchIfMissing = true)
@ConditionalOnBean(KvClient.class)
@ConditionalOnMissingBean({ SessionRepository.class, ReactiveSessionRepository.class })
@EnableConfigurationProperties(KvSessionProperties.class)
public final class KvSessionAutoConfiguration {

	private static final String ACTUATOR = "org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints";

	/**
	 * Not a candidate for injection by type, since Java serialization is unsafe for
	 * unencrypted values.
	 */
	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvSessionCodec")
	KvCodec<Object> kvSessionCodec(ConfigurableBeanFactory beans) {
		return new KvSerialization(beans.getBeanClassLoader());
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvSessionFeature")
	static SharedFeature kvSessionFeature() {
		return new SharedFeature("HTTP sessions", (beans) -> beans.has(SessionStore.class));
	}

	private static List<String> packages(BeanFactory beans) {
		return AutoConfigurationPackages.has(beans) ? AutoConfigurationPackages.get(beans) : List.of();
	}

	@Bean
	SessionStore kvSessionStore(KvClient client, KvSessionProperties properties, SessionTimeout timeout,
			@Qualifier("kvSessionCodec") KvCodec<Object> codec, ObjectProvider<SessionIdGenerator> ids,
			ObjectProvider<IndexResolver<Session>> indexes, Environment environment, BeanFactory beans) {
		return new SessionStore(client,
				new SessionSettings(prefix(properties, environment, beans), timeout(timeout), properties.getSaveMode(),
						codec, ids.getIfAvailable(UuidSessionIdGenerator::getInstance),
						indexes.getIfAvailable(PrincipalIndex::new), properties.isCreatedEvents()));
	}

	private static String prefix(KvSessionProperties properties, Environment environment, BeanFactory beans) {
		String prefix = properties.getPrefix();
		if (StringUtils.hasText(prefix)) {
			return prefix.endsWith("/") ? prefix : prefix + "/";
		}
		String name = environment.getProperty("spring.application.name");
		if (!StringUtils.hasText(name)) {
			name = packages(beans).stream().min(Comparator.naturalOrder()).orElse("application");
		}
		// Encode the name: a slash could nest one application's keys in another's prefix.
		return "sessions/" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "/";
	}

	/**
	 * Rejects a timeout of 0, which means no limit to web servers, but immediate expiry
	 * to Spring Session.
	 */
	private static Duration timeout(SessionTimeout configured) {
		Duration timeout = Objects.requireNonNullElse(configured.getTimeout(),
				MapSession.DEFAULT_MAX_INACTIVE_INTERVAL);
		if (timeout.isZero()) {
			throw new InvalidConfigurationPropertyValueException("spring.session.timeout", "0",
					"A timeout of 0, also as the session timeout of the web server, ends each session at once. "
							+ "Set 'spring.session.timeout' to -1 for sessions without a timeout.");
		}
		return timeout;
	}

	@Bean
	SessionLifecycle kvSessionLifecycle(SessionStore store, ApplicationEventPublisher publisher) {
		return new SessionLifecycle(store, publisher);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterBinder.class)
	static class MetersConfiguration {

		@Bean
		SessionMeters kvSessionMeters(SessionStore store, SessionLifecycle lifecycle) {
			return new SessionMeters(store, lifecycle.counts());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@Import(SpringHttpSessionConfiguration.class)
	static class ServletSessions {

		@Bean
		KvSessionRepository sessionRepository(SessionStore store, KvSessionProperties properties) {
			return new KvSessionRepository(store, properties.getFlushMode());
		}

		/** The names of the parameters select the same beans as in Spring Session. */
		@Bean
		HttpSessions kvHttpSessions(KvSessionRepository repository, ConfigurableApplicationContext context,
				@Nullable HttpSessionIdResolver httpSessionIdResolver, @Nullable CookieSerializer cookieSerializer) {
			CookieHttpSessionIdResolver cookies = new CookieHttpSessionIdResolver();
			if (cookieSerializer != null) {
				cookies.setCookieSerializer(cookieSerializer);
			}
			return new HttpSessions(repository, Objects.requireNonNullElse(httpSessionIdResolver, cookies), context);
		}

		@Bean
		static SpringSessionPostProcessor kvSessionPostProcessor(BeanFactory beans) {
			return new SpringSessionPostProcessor(beans);
		}

		@Bean
		FilterRegistrationBean<ForwardFilter> kvSessionForwardFilter() {
			FilterRegistrationBean<ForwardFilter> registration = new FilterRegistrationBean<>(new ForwardFilter());
			registration.setDispatcherTypes(DispatcherType.FORWARD);
			registration.addUrlPatterns("/*");
			// A forward to a servlet's name matches no path.
			registration.addServletNames("*");
			registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
			return registration;
		}

		@Bean
		@ConditionalOnClass(name = "org.springframework.boot.web.server.servlet.WebListenerRegistrar")
		WebListenerCheck kvSessionWebListenerCheck(ConfigurableApplicationContext context) {
			return new WebListenerCheck(context);
		}

		@Bean
		@ConditionalOnClass(name = ACTUATOR)
		ActuatorSessionFilter kvSessionActuatorFilter(BeanFactory beans) {
			return new ActuatorSessionFilter(SingletonSupplier.of(() -> new ActuatorPaths(beans)));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	@Import(SpringWebSessionConfiguration.class)
	static class ReactiveSessions {

		@Bean
		ReactiveKvSessionRepository sessionRepository(SessionStore store, KvSessionProperties properties) {
			if (properties.getFlushMode() == FlushMode.IMMEDIATE) {
				throw new InvalidConfigurationPropertyValueException("kv.session.flush-mode", "immediate",
						"A reactive application must not block. Remove the property, and call WebSession.save().");
			}
			return new ReactiveKvSessionRepository(store);
		}

		@Bean
		EarlyCommitFilter kvSessionCommitFilter() {
			return new EarlyCommitFilter();
		}

		@Bean
		@ConditionalOnClass(name = ACTUATOR)
		ReactiveActuatorSessionFilter kvSessionActuatorFilter(BeanFactory beans) {
			return new ReactiveActuatorSessionFilter(SingletonSupplier.of(() -> new ActuatorPaths(beans)));
		}

	}

}

package dev.kvserver.spring.cache;

import java.util.function.Function;

import com.github.benmanes.caffeine.cache.CacheLoader;
import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.cache.internal.entry.CacheFormat;
import dev.kvserver.spring.cache.internal.view.CoherentCacheMeters;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnResource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizers;
import org.springframework.boot.cache.autoconfigure.CacheProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the {@link KvCacheManager}, if
 * caching is enabled. It backs off if {@code spring.cache.type} is set, or if the
 * application has a cache manager or a bean {@code cacheResolver}.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class, before = CacheAutoConfiguration.class)
@ConditionalOnBean(CacheAspectSupport.class)
@EnableConfigurationProperties({ KvCacheProperties.class, CacheProperties.class })
public final class KvCacheAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
	@ConditionalOnBean(KvClient.class)
	@Conditional({ NoCacheType.class, NoJCacheProvider.class })
	KvCacheManager cacheManager(KvClient client, KvCacheProperties properties, CacheProperties common,
			ObjectProvider<CacheManagerCustomizer<?>> customizers, ObjectProvider<CacheLoader<Object, Object>> loader,
			ApplicationContext context) {
		Function<String, CacheFormat> formats = ProviderSettings.copy(context, common, loader.getIfUnique(),
				properties);
		KvCacheManager manager = new KvCacheManager(client, properties);
		manager.setFormats(formats);
		new CacheManagerCustomizers(customizers.orderedStream().toList()).customize(manager);
		common.getCacheNames().forEach(manager::getCache);
		return manager;
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvCacheFeature")
	static SharedFeature kvCacheFeature() {
		return new SharedFeature("caches", (beans) -> beans.has(KvCacheManager.class));
	}

	/** Defined unconditionally, since the application may create its own manager. */
	@Bean
	static InterceptorInstaller kvCacheInterceptorInstaller() {
		return new InterceptorInstaller();
	}

	@Bean
	ProviderExpiries kvCacheProviderExpiries(ApplicationContext context) {
		return new ProviderExpiries(context);
	}

	@Bean
	CacheCatchUp kvCacheCatchUp(ObjectProvider<KvCacheManager> managers) {
		return new CacheCatchUp(managers);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnClass(name = "org.springframework.transaction.TransactionExecutionListener")
	static class RequestsConfiguration {

		@Bean
		CacheRequestFilter kvCacheRequestFilter(ObjectProvider<KvCacheManager> managers, ApplicationContext context) {
			boolean jpa = ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder",
					context.getClassLoader());
			return new CacheRequestFilter(managers,
					jpa && context.getEnvironment().getProperty("spring.jpa.open-in-view", Boolean.class, true));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterBinder.class)
	static class MetersConfiguration {

		@Bean
		CoherentCacheMeters.Provider kvCacheMeterBinderProvider() {
			return new CoherentCacheMeters.Provider();
		}

	}

	/**
	 * Matches if there is no JCache provider. Otherwise,
	 * {@link KvBesideJCacheAutoConfiguration} defines the manager.
	 */
	static final class NoJCacheProvider extends NoneNestedConditions {

		NoJCacheProvider() {
			super(ConfigurationPhase.REGISTER_BEAN);
		}

		@ConditionalOnClass(name = { "javax.cache.Caching", "org.springframework.cache.jcache.JCacheCacheManager" })
		@ConditionalOnResource(resources = "classpath:META-INF/services/javax.cache.spi.CachingProvider")
		static class ProviderPresent {

		}

	}

	/** Matches unless {@code spring.cache.type} selects another cache provider. */
	static final class NoCacheType extends SpringBootCondition {

		@Override
		public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
			return StringUtils.hasText(context.getEnvironment().getProperty("spring.cache.type"))
					? ConditionOutcome.noMatch("spring.cache.type selects another provider")
					: ConditionOutcome.match("spring.cache.type is not set");
		}

	}

}

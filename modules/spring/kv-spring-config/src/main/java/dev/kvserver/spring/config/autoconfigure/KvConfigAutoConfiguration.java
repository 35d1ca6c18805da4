package dev.kvserver.spring.config.autoconfigure;

import dev.kvserver.api.KvStore;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.config.KvConfig;
import dev.kvserver.spring.config.KvConfigProperties;
import dev.kvserver.spring.config.internal.ConfigBindings;
import dev.kvserver.spring.config.internal.ConfigTypeException;
import dev.kvserver.spring.config.internal.EnvironmentRefresher;
import dev.kvserver.spring.config.internal.ImportedConfig;
import dev.kvserver.spring.config.internal.ImportedLogLevels;
import dev.kvserver.spring.config.internal.KvConfigRefresher;
import dev.kvserver.spring.config.internal.KvConfigWatch;
import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.ResolvableType;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that updates the environment and
 * each {@link KvConfig} when configuration that was imported with
 * {@code spring.config.import=kv:} changes.
 */
@AutoConfiguration(after = SslAutoConfiguration.class)
@EnableConfigurationProperties(KvConfigProperties.class)
@RegisterReflection(classes = KvConfigAutoConfiguration.Injection.class,
		memberCategories = MemberCategory.INVOKE_DECLARED_CONSTRUCTORS)
public final class KvConfigAutoConfiguration {

	/** Does not depend on the server, so that beans that the server needs can use it. */
	@Bean
	@ConditionalOnMissingBean
	ConfigBindings kvConfigs(ConfigurableApplicationContext context) {
		return new ConfigBindings(context);
	}

	/**
	 * Provides the {@link KvConfig} for an injection point, or {@code null} if the bean
	 * is requested without an injection point. An {@link InjectionPoint} parameter would
	 * break code that fetches all beans.
	 */
	@Bean
	@ConditionalOnMissingBean(name = "kvConfigHolder")
	@Scope(BeanDefinition.SCOPE_PROTOTYPE)
	@SuppressWarnings("unchecked")
	<T> @Nullable KvConfig<T> kvConfigHolder(ConfigBindings configs, ConfigurableApplicationContext context) {
		ResolvableType requested = Injection.currentType(context.getAutowireCapableBeanFactory());
		if (requested.toClass() != KvConfig.class) {
			return null;
		}
		Class<?> type = requested.getGeneric().resolve();
		if (type == null) {
			throw new ConfigTypeException("?");
		}
		return configs.get((Class<T>) type);
	}

	/** Created even if nothing is imported, since imports are only known at run time. */
	@Bean
	@ConditionalOnMissingBean
	KvConfigWatch kvConfigWatch(KvConfigProperties properties, ObjectProvider<ImportedConfig> imports,
			ObjectProvider<KvConfigRefresher> refreshers, ObjectProvider<EmbeddedServer> servers,
			ObjectProvider<KvStore> stores, ConfigBindings configs, ObjectProvider<SslBundles> bundles,
			ApplicationContext context) {
		ImportedConfig config = imports.getIfAvailable();
		if (config == null) {
			return new KvConfigWatch(null, () -> {
			}, properties);
		}
		EmbeddedServer server = servers.getIfAvailable();
		// A test can replace the embedded server by a cluster.
		config.attach(configs, () -> (server != null) ? server.store() : stores.getIfUnique(),
				bundles.getIfAvailable());
		KvConfigRefresher refresher = refreshers.getIfAvailable(
				() -> new EnvironmentRefresher(config, context, context.getBeanProvider(ImportedLogLevels.class)));
		return new KvConfigWatch(config, refresher, properties);
	}

	/** Captures the injection point for which Spring is resolving a dependency. */
	record Injection(InjectionPoint point) {

		static ResolvableType currentType(AutowireCapableBeanFactory beans) {
			try {
				Injection current = (Injection) beans.autowire(Injection.class,
						AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false);
				return (current.point instanceof DependencyDescriptor dependency) ? dependency.getResolvableType()
						: ResolvableType.NONE;
			}
			catch (IllegalStateException noInjection) {
				return ResolvableType.NONE;
			}
		}

	}

}

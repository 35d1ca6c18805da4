package dev.kvserver.spring.cloud;

import java.util.Set;
import java.util.stream.Stream;

import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration;
import dev.kvserver.spring.boot.internal.discovery.KvRegistrar;
import dev.kvserver.spring.boot.internal.discovery.LocalInstances;
import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.internal.sharing.ConditionalOnMissingOrWrappingBean;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for Spring Cloud's registration of
 * this application.
 */
@AutoConfiguration(after = KvServiceAutoConfiguration.class, before = ServiceRegistryAutoConfiguration.class)
@ConditionalOnClass(ServiceRegistry.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnKvProperty(name = "kv.registration.enabled", matchIfMissing = true)
@ConditionalOnBean(KvServices.class)
public final class KvRegistryAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	Registrations kvRegistrations(KvServices services, KvRegistrationProperties properties) {
		return new Registrations(services, properties.getHttpPrefix());
	}

	@Bean
	@Fallback
	@ConditionalOnMissingOrWrappingBean(ServiceRegistry.class)
	KvServiceRegistry kvServiceRegistry(Registrations registrations) {
		return new KvServiceRegistry(registrations);
	}

	@Bean
	@ConditionalOnMissingBean(Registration.class)
	ApplicationInstance kvApplicationInstance(KvRegistrationProperties properties, ApplicationContext context) {
		Environment environment = context.getEnvironment();
		String service = (properties.getService() != null) ? properties.getService()
				: environment.getProperty("spring.application.name", "");
		return new ApplicationInstance(service, properties.getMetadata(),
				() -> service.isEmpty() ? null : new LocalInstances(environment, properties, () -> null).web(),
				context.getBeanNamesForType(ApplicationRegistration.class, false, false).length > 0);
	}

	/**
	 * Selects the registry and the registration by bean name, since another registry's
	 * auto-configuration may add beans of the same types later.
	 */
	@Bean
	@ConditionalOnMissingBean(KvRegistrar.class)
	@ConditionalOnBean(KvServiceRegistry.class)
	@ConditionalOnSingleCandidate(Registration.class)
	CloudRegistrar kvCloudRegistrar(KvServices services, Registrations registrations,
			Registration kvApplicationInstance, ConfigurableApplicationContext context) {
		return new CloudRegistrar(services, registrations, outermost("kvServiceRegistry", context.getBeanFactory()),
				kvApplicationInstance, context);
	}

	/** Finds the application's wrapper of a registry, or else the registry itself. */
	@SuppressWarnings("unchecked") // a wrapper accepts what it passes on
	private static ServiceRegistry<Registration> outermost(String name, ConfigurableListableBeanFactory beans) {
		// Instantiate all registries first, since Spring only knows the dependencies of
		// beans that exist.
		Set<String> registries = beans.getBeansOfType(ServiceRegistry.class).keySet();
		return Stream.of(beans.getDependentBeans(name))
			.filter(registries::contains)
			.findFirst()
			.map((wrapper) -> outermost(wrapper, beans))
			.orElseGet(() -> beans.getBean(name, ServiceRegistry.class));
	}

}

package dev.kvserver.spring.cloud;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.internal.discovery.KvRegistrar;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for Spring Cloud's registration of
 * this application.
 */
@AutoConfiguration(after = KvServiceAutoConfiguration.class, before = ServiceRegistryAutoConfiguration.class)
@ConditionalOnClass(ServiceRegistry.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnBooleanProperty(name = "kv.registration.enabled", matchIfMissing = true)
@ConditionalOnBean(KvServices.class)
public final class KvRegistryAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(ServiceRegistry.class)
	KvServiceRegistry kvServiceRegistry(KvServices services, KvRegistrationProperties properties) {
		return new KvServiceRegistry(services, properties.getHttpPrefix());
	}

	@Bean
	@ConditionalOnMissingBean(Registration.class)
	ApplicationInstance kvApplicationInstance(KvRegistrationProperties properties, Environment environment) {
		String service = properties.getService();
		return new ApplicationInstance(
				(service != null) ? service : environment.getProperty("spring.application.name", ""));
	}

	@Bean
	@ConditionalOnMissingBean(KvRegistrar.class)
	@ConditionalOnBean({ KvServiceRegistry.class, ApplicationInstance.class })
	CloudRegistrar kvCloudRegistrar(KvServices services, KvServiceRegistry registry, ApplicationInstance application,
			KvRegistrationProperties properties, ApplicationEventPublisher publisher) {
		return new CloudRegistrar(services, registry, application, properties.getHttpPrefix(), publisher);
	}

}

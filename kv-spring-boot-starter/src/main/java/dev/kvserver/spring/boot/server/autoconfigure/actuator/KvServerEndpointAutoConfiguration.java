package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import java.time.Duration;
import java.util.function.Supplier;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientEndpointAutoConfiguration;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvAdminWebEndpoint;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import dev.kvserver.spring.boot.server.internal.actuator.KvSnapshotWebEndpoint;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.ports.PortProtection;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import dev.kvserver.spring.boot.server.internal.ports.ReactiveEndpointFilter;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import dev.kvserver.spring.boot.server.internal.ports.ServletRequestCheck;
import dev.kvserver.spring.boot.server.internal.ports.WebPorts;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the endpoints {@code kv},
 * {@code kvadmin} and {@code kvsnapshot}.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class, before = KvClientEndpointAutoConfiguration.class)
@ConditionalOnClass({ Endpoint.class, ConditionalOnAvailableEndpoint.class })
@ConditionalOnBean(KvServer.class)
public final class KvServerEndpointAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvServerEndpoint kvEndpoint(KvServer server, BeanFactory beans, ObjectProvider<InterceptorChain> chain,
			ObjectProvider<ServedAddresses> addresses) {
		return new KvServerEndpoint(server, new KvClientEndpoint(beans),
				() -> chain.stream().flatMap((each) -> each.names().stream()).toList(),
				() -> addresses.stream().flatMap((each) -> each.all().stream()).toList());
	}

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvSnapshotWebEndpoint kvSnapshotWebEndpoint(KvServer server, ObjectProvider<ServletRequestCheck> checks,
			Environment environment) {
		refuseCache("kvsnapshot", environment);
		return new KvSnapshotWebEndpoint(server, () -> checks.forEach(ServletRequestCheck::run));
	}

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvAdminWebEndpoint kvAdminWebEndpoint(KvServer server, ObjectProvider<ServletRequestCheck> checks,
			Environment environment) {
		refuseCache("kvadmin", environment);
		return new KvAdminWebEndpoint(server, () -> checks.forEach(ServletRequestCheck::run));
	}

	/**
	 * The Actuator returns a cached response without calling the endpoint, which then
	 * cannot check the request. Besides, the file of a snapshot can only be read once.
	 */
	private static void refuseCache(String endpoint, Environment environment) {
		String property = "management.endpoint." + endpoint + ".cache.time-to-live";
		if (Binder.get(environment).bind(property, Duration.class).orElseGet(() -> Duration.ZERO).toMillis() > 0) {
			throw new InvalidPropertiesException("The responses of the endpoint '" + endpoint + "' cannot be cached.",
					"Remove '" + property + "'.");
		}
	}

	/** These endpoints offer all data, and the administration, on the web port. */
	@Bean
	@ConditionalOnWebApplication
	@ConditionalOnClass(name = "org.springframework.boot.web.server.Ssl")
	@ConditionalOnBean(ProtectionCheck.class)
	@ConditionalOnMissingBean(name = "kvEndpointProtectionCheck")
	SmartInitializingSingleton kvEndpointProtectionCheck(ProtectionCheck protection, ApplicationContext context,
			ObjectProvider<KvSnapshotWebEndpoint> snapshot, ObjectProvider<KvAdminWebEndpoint> admin) {
		Supplier<PortProtection> port = () -> WebPorts.ofActuator(context);
		return () -> {
			if (ManagementPortType.get(context.getEnvironment()) != ManagementPortType.DISABLED) {
				snapshot.ifAvailable((endpoint) -> protection.check("the Actuator's endpoint 'kvsnapshot'", port));
				admin.ifAvailable((endpoint) -> protection.check("the Actuator's endpoint 'kvadmin'", port));
			}
		};
	}

	@Bean
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnBean(ProtectionCheck.class)
	@ConditionalOnMissingBean
	ServletRequestCheck kvServletRequestCheck(ProtectionCheck protection) {
		return new ServletRequestCheck(protection.requestCheck());
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	static class ReactiveRequests {

		@Bean
		@ConditionalOnBean(ProtectionCheck.class)
		@ConditionalOnMissingBean
		ReactiveEndpointFilter kvEndpointFilter(ProtectionCheck protection, ApplicationContext context) {
			return new ReactiveEndpointFilter(protection.requestCheck(), context);
		}

	}

}

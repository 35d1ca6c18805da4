package dev.kvserver.spring.boot.autoconfigure.service;

import java.net.InetSocketAddress;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvServices;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvServerProperties;
import dev.kvserver.spring.boot.autoconfigure.client.KvClientAutoConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for service discovery, and for the
 * registration of this application.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class)
@ConditionalOnBean(KvClient.class)
@EnableConfigurationProperties(KvRegistrationProperties.class)
public final class KvServiceAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnSingleCandidate(KvClient.class)
	KvServices kvServices(KvClient client, KvRegistrationProperties properties) {
		return new KvServices(client, properties.getTimeToLive());
	}

	@Bean
	@ConditionalOnMissingBean
	@Conditional(RegistrationCondition.class)
	ApplicationRegistration kvApplicationRegistration(ApplicationContext context, KvServices services,
			ObjectProvider<KvRegistrar> registrars, KvRegistrationProperties properties,
			ObjectProvider<GrpcServerLifecycle> grpcServers) {
		LocalInstances instances = new LocalInstances(context.getEnvironment(), properties,
				() -> grpcAddress(context, grpcServers));
		return new ApplicationRegistration(context, registrars.getIfAvailable(() -> services::register), instances,
				properties.getDrainDelay());
	}

	/**
	 * The address of the application's gRPC server, or else of the client port if that
	 * serves the application's services. In-process servers have no port.
	 */
	private static @Nullable InetSocketAddress grpcAddress(ApplicationContext context,
			ObjectProvider<GrpcServerLifecycle> servers) {
		Environment environment = context.getEnvironment();
		int port = servers.stream()
			.mapToInt(GrpcServerLifecycle::getPort)
			.filter((each) -> each > 0)
			.findFirst()
			.orElse(0);
		if (port > 0) {
			return InetSocketAddress.createUnresolved(environment.getProperty("spring.grpc.server.address", ""), port);
		}
		KvServer server = context.getBeanProvider(KvServer.class).getIfUnique();
		KvServerProperties properties = context.getBeanProvider(KvServerProperties.class).getIfUnique();
		boolean served = properties != null && !properties.getGrpc().getServices().isEmpty()
				&& environment.containsProperty("local.kv.server.port");
		return (server != null && served) ? server.addresses().get(0) : null;
	}

}

package dev.kvserver.spring.boot.autoconfigure;

import java.net.InetSocketAddress;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration;
import dev.kvserver.spring.boot.internal.discovery.KvRegistrar;
import dev.kvserver.spring.boot.internal.discovery.LocalInstances;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;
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
import org.springframework.util.ClassUtils;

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
	@ConditionalOnMissingBean(name = "kvRegistrationFeature")
	static SharedFeature kvRegistrationFeature() {
		return new SharedFeature("service registration", (beans) -> beans.has(ApplicationRegistration.class));
	}

	@Bean
	@ConditionalOnMissingBean
	@Conditional(RegistrationCondition.class)
	ApplicationRegistration kvApplicationRegistration(ApplicationContext context, KvServices services,
			ObjectProvider<KvRegistrar> registrars, KvRegistrationProperties properties) {
		LocalInstances instances = new LocalInstances(context.getEnvironment(), properties, () -> grpcAddress(context));
		return new ApplicationRegistration(context, registrars.getIfAvailable(() -> services::register), instances,
				properties.getDrainDelay());
	}

	/**
	 * Returns the address of the application's gRPC server. Falls back to the client port
	 * if that port serves the application's services. In-process servers have no port.
	 */
	private static @Nullable InetSocketAddress grpcAddress(ApplicationContext context) {
		Environment environment = context.getEnvironment();
		int port = ClassUtils.isPresent(GrpcServers.LIFECYCLE, context.getClassLoader()) ? GrpcServers.port(context)
				: 0;
		if (port > 0) {
			return InetSocketAddress.createUnresolved(environment.getProperty("spring.grpc.server.address", ""), port);
		}
		EmbeddedServer server = context.getBeanProvider(EmbeddedServer.class).getIfUnique();
		return (server != null) ? server.serviceAddress() : null;
	}

	/** Only loaded if Spring gRPC is on the class path. */
	private static final class GrpcServers {

		static final String LIFECYCLE = "org.springframework.grpc.server.lifecycle.GrpcServerLifecycle";

		static int port(ApplicationContext context) {
			return context.getBeanProvider(GrpcServerLifecycle.class)
				.stream()
				.mapToInt(GrpcServerLifecycle::getPort)
				.filter((each) -> each > 0)
				.findFirst()
				.orElse(0);
		}

	}

}

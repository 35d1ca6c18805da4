package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import io.grpc.BindableService;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The services Election and Lock, which {@code kv.server.election.enabled} and
 * {@code kv.server.lock.enabled} turn off on all ports. Like the services of
 * {@link KvGrpcServicesConfiguration}, they are only beans for the application's server.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(EtcdServices.EXPOSE)
class KvElectionAndLockConfiguration {

	@Bean
	@ConditionalOnBooleanProperty(name = "kv.server.election.enabled", matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvElectionService")
	BindableService kvElectionService(KvGrpcServices services) {
		return services.election();
	}

	@Bean
	@ConditionalOnBooleanProperty(name = "kv.server.lock.enabled", matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvLockService")
	BindableService kvLockService(KvGrpcServices services) {
		return services.lock();
	}

}

package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import io.grpc.BindableService;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The Election and Lock services. The properties {@code kv.server.election.enabled} and
 * {@code kv.server.lock.enabled} can disable them on all ports. As in
 * {@link KvGrpcServicesConfiguration}, the services are only defined as beans if they are
 * exposed on the application's gRPC server.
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

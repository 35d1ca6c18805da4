package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.internal.settings.ConditionalOnKvProperty;
import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.internal.grpc.EtcdServices;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import io.grpc.BindableService;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * etcd's gRPC services: KV, Watch, Lease, Auth, Cluster, Maintenance, Election and Lock.
 * The server creates them, and its client port serves them, and the
 * {@link KvGrpcServices} bean makes them available to other servers. A gRPC server
 * publishes every {@link BindableService} bean that it finds, so the services are only
 * defined as beans if {@code kv.server.grpc.expose-on-application-server} is enabled.
 */
@Configuration(proxyBeanMethods = false)
class KvGrpcServicesConfiguration {

	@Bean
	@ConditionalOnMissingBean
	EtcdServices kvGrpcServices(KvServer server, ObjectProvider<InterceptorChain> chain, ProtectionCheck protection,
			ApplicationContext context) {
		return new EtcdServices(server, chain::getObject, protection, context);
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnKvProperty(name = EtcdServices.EXPOSE)
	static class ServiceBeansConfiguration {

		@Bean
		@ConditionalOnMissingBean(name = "kvKvService")
		BindableService kvKvService(KvGrpcServices services) {
			return services.kv();
		}

		@Bean
		@ConditionalOnMissingBean(name = "kvWatchService")
		BindableService kvWatchService(KvGrpcServices services) {
			return services.watch();
		}

		@Bean
		@ConditionalOnMissingBean(name = "kvLeaseService")
		BindableService kvLeaseService(KvGrpcServices services) {
			return services.lease();
		}

		@Bean
		@ConditionalOnMissingBean(name = "kvAuthService")
		BindableService kvAuthService(KvGrpcServices services) {
			return services.auth();
		}

		@Bean
		@ConditionalOnMissingBean(name = "kvClusterService")
		BindableService kvClusterService(KvGrpcServices services) {
			return services.cluster();
		}

		@Bean
		@ConditionalOnMissingBean(name = "kvMaintenanceService")
		BindableService kvMaintenanceService(KvGrpcServices services) {
			return services.maintenance();
		}

		@Bean
		@ConditionalOnKvProperty(name = "kv.server.election.enabled", matchIfMissing = true)
		@ConditionalOnMissingBean(name = "kvElectionService")
		BindableService kvElectionService(KvGrpcServices services) {
			return services.election();
		}

		@Bean
		@ConditionalOnKvProperty(name = "kv.server.lock.enabled", matchIfMissing = true)
		@ConditionalOnMissingBean(name = "kvLockService")
		BindableService kvLockService(KvGrpcServices services) {
			return services.lock();
		}

	}

}

package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * etcd's services as beans. They are no default candidates, so they neither start Spring
 * Boot's gRPC server, nor are they injected where an application collects its services.
 */
public final class EtcdServiceBeans {

	@Bean
	@ConditionalOnMissingBean
	EtcdServices kvEtcdServices(KvServer server, ObjectProvider<InterceptorChain> chain, ProtectionCheck protection) {
		return new EtcdServices(server, chain::getObject, protection.connectionChecks());
	}

	@Bean
	@ConditionalOnClass(name = ServiceDiscovererPostProcessor.DISCOVERER)
	static ServiceDiscovererPostProcessor kvServiceDiscovererPostProcessor(ApplicationContext context) {
		return new ServiceDiscovererPostProcessor(context);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvKvService")
	EtcdService kvKvService(EtcdServices services) {
		return services.service(KVGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvWatchService")
	EtcdService kvWatchService(EtcdServices services) {
		return services.service(WatchGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvLeaseService")
	EtcdService kvLeaseService(EtcdServices services) {
		return services.service(LeaseGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvAuthService")
	EtcdService kvAuthService(EtcdServices services) {
		return services.service(AuthGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvMaintenanceService")
	EtcdService kvMaintenanceService(EtcdServices services) {
		return services.service(MaintenanceGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnMissingBean(name = "kvClusterService")
	EtcdService kvClusterService(EtcdServices services) {
		return services.service(ClusterGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnBooleanProperty(name = "kv.server.election.enabled", matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvElectionService")
	EtcdService kvElectionService(EtcdServices services) {
		return services.service(ElectionGrpc.SERVICE_NAME);
	}

	@Bean(defaultCandidate = false)
	@ConditionalOnBooleanProperty(name = "kv.server.lock.enabled", matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvLockService")
	EtcdService kvLockService(EtcdServices services) {
		return services.service(LockGrpc.SERVICE_NAME);
	}

}

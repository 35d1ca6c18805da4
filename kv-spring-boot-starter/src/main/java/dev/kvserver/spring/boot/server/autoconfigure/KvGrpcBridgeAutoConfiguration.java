package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.KvGrpcServices;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.internal.grpc.BridgeLoginLimit;
import dev.kvserver.spring.boot.server.internal.grpc.BridgedService;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.internal.grpc.KvGrpcBridgeStreams;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.server.GlobalServerInterceptor;

/**
 * {@link EnableAutoConfiguration Auto-configuration} that also registers etcd's services
 * with Spring Boot's gRPC server if {@code kv.server.grpc.expose-on-application-server}
 * is enabled. That server has its own health and reflection services. Its
 * auto-configuration comes after this one, since it requires a service.
 */
@AutoConfiguration(after = KvServerAutoConfiguration.class,
		beforeName = { "org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration",
				"org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration",
				"org.springframework.boot.grpc.server.autoconfigure.health.GrpcServerHealthAutoConfiguration" })
@ConditionalOnBooleanProperty("kv.server.grpc.expose-on-application-server")
@ConditionalOnBean(KvServer.class)
public final class KvGrpcBridgeAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	KvGrpcServices kvGrpcServices(KvServer server, InterceptorChain chain) {
		return server.grpcServices(BridgeLoginLimit.following(chain), chain.authenticator());
	}

	@Bean
	@GlobalServerInterceptor
	@ConditionalOnMissingBean
	BridgeLoginLimit kvApplicationServerLimit(InterceptorChain chain, KvGrpcServices services) {
		return new BridgeLoginLimit(chain, services);
	}

	@Bean
	@ConditionalOnMissingBean
	KvGrpcBridgeStreams kvGrpcBridgeStreams(KvGrpcServices services) {
		return new KvGrpcBridgeStreams(services);
	}

	// Services that cannot be disabled.

	@Bean
	@ConditionalOnMissingBean(name = "kvKvService")
	BridgedService kvKvService(KvGrpcServices services) {
		return new BridgedService(services, KVGrpc.SERVICE_NAME);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvWatchService")
	BridgedService kvWatchService(KvGrpcServices services) {
		return new BridgedService(services, WatchGrpc.SERVICE_NAME);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvLeaseService")
	BridgedService kvLeaseService(KvGrpcServices services) {
		return new BridgedService(services, LeaseGrpc.SERVICE_NAME);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvAuthService")
	BridgedService kvAuthService(KvGrpcServices services) {
		return new BridgedService(services, AuthGrpc.SERVICE_NAME);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvMaintenanceService")
	BridgedService kvMaintenanceService(KvGrpcServices services) {
		return new BridgedService(services, MaintenanceGrpc.SERVICE_NAME);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvClusterService")
	BridgedService kvClusterService(KvGrpcServices services) {
		return new BridgedService(services, ClusterGrpc.SERVICE_NAME);
	}

	// Services that can be disabled, as on the client port.

	@Bean
	@ConditionalOnBooleanProperty(name = "kv.server.election.enabled", matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvElectionService")
	BridgedService kvElectionService(KvGrpcServices services) {
		return new BridgedService(services, ElectionGrpc.SERVICE_NAME);
	}

	@Bean
	@ConditionalOnBooleanProperty(name = "kv.server.lock.enabled", matchIfMissing = true)
	@ConditionalOnMissingBean(name = "kvLockService")
	BridgedService kvLockService(KvGrpcServices services) {
		return new BridgedService(services, LockGrpc.SERVICE_NAME);
	}

}

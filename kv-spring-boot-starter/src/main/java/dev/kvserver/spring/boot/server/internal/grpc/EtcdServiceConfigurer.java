package dev.kvserver.spring.boot.server.internal.grpc;

import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.service.DefaultGrpcServiceConfigurer;
import org.springframework.grpc.server.service.GrpcServiceSpec;

/**
 * Applies the global interceptors on Spring gRPC's servers, as the default configurer
 * does. To keep those interceptors from running twice, this configurer leaves them out of
 * the interceptor chain for etcd's services. Any other server that collects the same
 * service beans gets the whole chain.
 */
public final class EtcdServiceConfigurer extends DefaultGrpcServiceConfigurer {

	public EtcdServiceConfigurer(ApplicationContext context) {
		super(context);
	}

	@Override
	public ServerServiceDefinition configure(GrpcServiceSpec spec, @Nullable GrpcServerFactory factory) {
		return super.configure((spec.service() instanceof EtcdServices.Service etcd)
				? new GrpcServiceSpec(etcd::bindWithoutGlobalOnes, spec.serviceInfo()) : spec, factory);
	}

}

package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.function.Supplier;

import dev.kvserver.server.internal.access.KvGrpcServices;
import io.grpc.BindableService;

/**
 * One of etcd's services, which is only created when a gRPC server binds it. Aspects of
 * the application may put a proxy around the bean, by this interface or by its class.
 */
public interface EtcdService extends BindableService {

	/** Returns the same service of a set that has other interceptors. */
	EtcdService from(Supplier<KvGrpcServices> others);

}

package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.KvGrpcServices;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

/** One of etcd's services, as a bean that Spring Boot's gRPC server finds. */
public final class BridgedService implements BindableService {

	private final ServerServiceDefinition definition;

	public BridgedService(KvGrpcServices services, String name) {
		this.definition = services.definitions()
			.stream()
			.filter((service) -> service.getServiceDescriptor().getName().equals(name))
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("The KV server has no service " + name));
	}

	@Override
	public ServerServiceDefinition bindService() {
		return this.definition;
	}

}

package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.function.Supplier;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

import dev.kvserver.server.KvGrpcServices;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

/** One of etcd's services, which is only created when a gRPC server binds it. */
public final class EtcdService implements BindableService {

	private final String name;

	private final Supplier<KvGrpcServices> services;

	EtcdService(String name, Supplier<KvGrpcServices> services) {
		this.name = name;
		this.services = services;
	}

	/** Returns the same service of a set that has other interceptors. */
	public EtcdService from(Supplier<KvGrpcServices> others) {
		return new EtcdService(this.name, others);
	}

	@Override
	public ServerServiceDefinition bindService() {
		return this.services.get()
			.definitions()
			.stream()
			.filter((service) -> service.getServiceDescriptor().getName().equals(this.name))
			.findFirst()
			.orElseThrow(() -> new InvalidPropertiesException(
					"The options of the KV server disable the service " + this.name + ", but the properties do not.",
					"Set 'kv.server.election.enabled' and 'kv.server.lock.enabled' as in the options."));
	}

}

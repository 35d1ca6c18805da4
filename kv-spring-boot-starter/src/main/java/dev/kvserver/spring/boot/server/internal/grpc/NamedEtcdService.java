package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.function.Supplier;

import dev.kvserver.server.internal.access.KvGrpcServices;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import io.grpc.ServerServiceDefinition;

/** Finds a service by its name. Not final, so that it can have a proxy. */
class NamedEtcdService implements EtcdService {

	private final String name;

	private final Supplier<KvGrpcServices> services;

	NamedEtcdService(String name, Supplier<KvGrpcServices> services) {
		this.name = name;
		this.services = services;
	}

	@Override
	public EtcdService from(Supplier<KvGrpcServices> others) {
		return new NamedEtcdService(this.name, others);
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

package dev.kvserver.spring.cloud;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;

/**
 * Finds services as {@link KvDiscoveryClient} does, without blocking.
 */
class KvReactiveDiscoveryClient implements ReactiveDiscoveryClient {

	private final HttpServices services;

	KvReactiveDiscoveryClient(HttpServices services) {
		this.services = services;
	}

	@Override
	public String description() {
		return "KV Server or etcd, reactive";
	}

	@Override
	public Flux<ServiceInstance> getInstances(String serviceId) {
		return Mono.fromFuture(() -> this.services.instances(serviceId)).flatMapIterable((instances) -> instances);
	}

	@Override
	public Flux<String> getServices() {
		return Mono.fromFuture(this.services::names).flatMapIterable((names) -> names);
	}

}

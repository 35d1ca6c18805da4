package dev.kvserver.spring.cloud;

import java.util.List;

import dev.kvserver.api.internal.Futures;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Finds services with registered web servers. The instances of a service are read from
 * the server the first time, and updated by a watch from then on.
 */
class KvDiscoveryClient implements DiscoveryClient {

	private final HttpServices services;

	KvDiscoveryClient(HttpServices services) {
		this.services = services;
	}

	@Override
	public String description() {
		return "KV Server or etcd";
	}

	@Override
	public List<ServiceInstance> getInstances(String serviceId) {
		return Futures.join(this.services.instances(serviceId));
	}

	@Override
	public List<String> getServices() {
		return Futures.join(this.services.names());
	}

}

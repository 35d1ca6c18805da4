package dev.kvserver.spring.cloud;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.internal.discovery.KvRegistrar;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Registers the web server with Spring Cloud's registry, and publishes its events. The
 * gRPC server is registered directly.
 */
final class CloudRegistrar implements KvRegistrar, AutoServiceRegistration {

	private final KvServices services;

	private final KvServiceRegistry registry;

	private final ApplicationInstance application;

	private final String httpPrefix;

	private final ApplicationEventPublisher publisher;

	CloudRegistrar(KvServices services, KvServiceRegistry registry, ApplicationInstance application, String httpPrefix,
			ApplicationEventPublisher publisher) {
		this.services = services;
		this.registry = registry;
		this.application = application;
		this.httpPrefix = httpPrefix;
		this.publisher = publisher;
	}

	@Override
	public KvRegistration register(String service, KvServiceInstance instance) {
		if (!service.equals(this.httpPrefix + this.application.getServiceId())) {
			return this.services.register(service, instance);
		}
		this.application.setInstance(instance);
		this.publisher.publishEvent(new InstancePreRegisteredEvent(this, this.application));
		this.registry.register(this.application);
		try {
			this.publisher.publishEvent(new InstanceRegisteredEvent<>(this, this.application));
		}
		catch (RuntimeException | Error ex) {
			// The caller gets no registration that it could close.
			this.registry.deregister(this.application);
			throw ex;
		}
		return new WebRegistration();
	}

	/**
	 * The registration of the web server. The registry can change its status.
	 */
	private final class WebRegistration implements KvRegistration {

		@Override
		public CompletableFuture<Void> registered() {
			KvRegistration current = current();
			return (current != null) ? current.registered() : new CompletableFuture<>();
		}

		@Override
		public boolean isRegistered() {
			KvRegistration current = current();
			return current != null && current.isRegistered();
		}

		private @Nullable KvRegistration current() {
			return CloudRegistrar.this.registry.current(CloudRegistrar.this.application);
		}

		@Override
		public void close() {
			CloudRegistrar.this.registry.deregister(CloudRegistrar.this.application);
		}

	}

}

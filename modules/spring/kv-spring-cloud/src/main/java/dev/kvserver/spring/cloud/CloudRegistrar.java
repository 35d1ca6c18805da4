package dev.kvserver.spring.cloud;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.internal.discovery.KvRegistrar;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.util.LambdaSafe;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;

/**
 * Registers the web server with Spring Cloud's registry, and publishes its events. The
 * gRPC server is registered directly.
 */
final class CloudRegistrar implements KvRegistrar, AutoServiceRegistration {

	private final KvServices services;

	private final Registrations registrations;

	private final ServiceRegistry<Registration> registry;

	private final Registration application;

	private final ApplicationContext context;

	CloudRegistrar(KvServices services, Registrations registrations, ServiceRegistry<Registration> registry,
			Registration application, ApplicationContext context) {
		this.services = services;
		this.registrations = registrations;
		this.registry = registry;
		this.application = application;
		this.context = context;
	}

	@Override
	public KvRegistration register(String service, KvServiceInstance instance) {
		return this.services.register(service, instance);
	}

	@Override
	public KvRegistration registerWebServer(String service, KvServiceInstance instance) {
		if (this.application instanceof ApplicationInstance own) {
			own.setInstance(instance);
		}
		this.context.publishEvent(new InstancePreRegisteredEvent(this, this.application));
		callLifecycles(RegistrationLifecycle::postProcessBeforeStartRegister);
		withhold(false);
		try {
			this.registry.register(this.application);
			callLifecycles(RegistrationLifecycle::postProcessAfterStartRegister);
			this.context.publishEvent(new InstanceRegisteredEvent<>(this, this.application));
		}
		catch (RuntimeException | Error ex) {
			// Deregister here, since the caller gets no registration that it could close.
			deregister();
			throw ex;
		}
		return new WebRegistration();
	}

	private void withhold(boolean withheld) {
		if (this.application instanceof ApplicationInstance own) {
			own.setWithheld(withheld);
		}
	}

	private void deregister() {
		withhold(true);
		this.registry.deregister(this.application);
	}

	/** Calls the beans whose type argument accepts the application's registration. */
	@SuppressWarnings("unchecked") // by the callback
	private void callLifecycles(BiConsumer<RegistrationLifecycle<Registration>, Registration> step) {
		LambdaSafe.callbacks(RegistrationLifecycle.class,
				this.context.getBeanProvider(RegistrationLifecycle.class).orderedStream().toList(), this.application)
			.invoke((lifecycle) -> step.accept(lifecycle, this.application));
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
			return CloudRegistrar.this.registrations.current(CloudRegistrar.this.application);
		}

		@Override
		public void update(KvServiceInstance instance) {
			KvRegistration current = current();
			if (current != null) {
				current.update(instance);
			}
		}

		@Override
		public void close() {
			try {
				callLifecycles(RegistrationLifecycle::postProcessBeforeStopRegister);
			}
			finally {
				deregister();
			}
			callLifecycles(RegistrationLifecycle::postProcessAfterStopRegister);
		}

	}

}

package dev.kvserver.spring.cloud;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Applications that change, replace or wrap the beans of their registration. */
class RegistrationTests {

	private static final String KEY = "http/orders/10.0.0.1:80";

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final KvClient client = KvClient.builder(this.server.store()).build();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withPropertyValues("spring.application.name=orders", "server.address=10.0.0.1", "local.server.port=80",
				"kv.registration.drain-delay=0")
		.withBean(KvClient.class, () -> this.client)
		.withConfiguration(AutoConfigurations.of(KvServiceAutoConfiguration.class, KvRegistryAutoConfiguration.class));

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	@SuppressWarnings("unchecked") // the bean's type
	private static ServiceRegistry<Registration> registry(ApplicationContext context) {
		return context.getBean(ServiceRegistry.class);
	}

	private static Map<String, String> metadata(Registration registration) {
		return requireNonNull(registration.getMetadata());
	}

	private void awaitInstance(String id, String address, Map<String, String> metadata) {
		KvServices services = new KvServices(this.client);
		await().untilAsserted(() -> assertThat(services.instances("http/orders"))
			.containsExactly(new KvServiceInstance(id, address, metadata)));
	}

	private void awaitMetadata(Map<String, String> metadata) {
		awaitInstance("10.0.0.1:80", "10.0.0.1:80", metadata);
	}

	@Test
	void metadataFromCodeIsRegistered() {
		this.runner.withPropertyValues("kv.registration.metadata.zone=a", "kv.registration.metadata.removed=1")
			.withBean(Customizer.class)
			.run((context) -> {
				Registration self = context.getBean(Registration.class);
				metadata(self).put("early", "1");
				metadata(self).remove("removed");
				registry(context).register(self);
				assertThat(registry(context).<String>getStatus(self)).isEqualTo("OUT_OF_SERVICE");
				AvailabilityChangeEvent.publish(context.getSourceApplicationContext(),
						ReadinessState.ACCEPTING_TRAFFIC);
				awaitMetadata(Map.of("zone", "a", "early", "1", "event", "80", "lifecycle", "1"));
				long created = requireNonNull(this.client.get(KEY)).createRevision();
				metadata(self).clear();
				metadata(self).put("late", "1");
				registry(context).register(self);
				awaitMetadata(Map.of("late", "1"));
				assertThat(requireNonNull(this.client.get(KEY)).createRevision()).isEqualTo(created);
				AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.REFUSING_TRAFFIC);
				registry(context).register(self);
				assertThat(registry(context).<String>getStatus(self)).isEqualTo("OUT_OF_SERVICE");
				assertThat(context.getBean(Customizer.class).steps).containsExactly("started", "stopping", "stopped");
			});
	}

	@Test
	void applicationCanRegisterItself() {
		this.runner.withPropertyValues("spring.cloud.service-registry.auto-registration.enabled=false")
			.run((context) -> {
				registry(context).register(context.getBean(Registration.class));
				awaitMetadata(Map.of());
			});
	}

	@Test
	void webServersAreRegisteredAndFoundBelowTheConfiguredPrefix() {
		this.runner.withPropertyValues("kv.registration.http-prefix=web/")
			.withConfiguration(AutoConfigurations.of(KvDiscoveryAutoConfiguration.class))
			.run((context) -> {
				AvailabilityChangeEvent.publish(context.getSourceApplicationContext(),
						ReadinessState.ACCEPTING_TRAFFIC);
				DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
				await().until(() -> discovery.getInstances("orders").size() == 1);
				assertThat(discovery.getServices()).containsExactly("orders");
				assertThat(this.client.get("web/orders/10.0.0.1:80")).isNotNull();
				assertThat(this.client.get(KEY)).isNull();
			});
	}

	@Test
	void registrationOfTheApplicationReplacesTheDefault() {
		this.runner.withBean(Own.class).run((context) -> {
			AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
			awaitInstance("a%2F1", "[::1]:443", Map.of("secure", "true", "zone", "b"));
			registry(context).deregister(new Own());
			await().until(() -> this.client.getAll("http/").isEmpty());
		});
	}

	@Test
	void postProcessorCanWrapTheBeans() {
		this.runner.withBean(Wrapper.class).withBean(Customizer.class).run((context) -> {
			AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
			awaitMetadata(Map.of("event", "80", "lifecycle", "1"));
		});
	}

	@Test
	void registryOfTheApplicationWrapsOrReplacesTheDefault() {
		this.runner.withBean(WrappingRegistry.class).run((context) -> {
			assertThat(registry(context)).isInstanceOf(WrappingRegistry.class);
			AvailabilityChangeEvent.publish(context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
			awaitMetadata(Map.of("wrapper", "1"));
		});
		this.runner
			.withBean(ServiceRegistry.class,
					() -> new KvServiceRegistry(new Registrations(new KvServices(this.client), "")))
			.run((context) -> assertThat(context).hasSingleBean(ServiceRegistry.class));
	}

	record WrappingRegistry(ServiceRegistry<Registration> wrapped) implements ServiceRegistry<Registration> {

		@Override
		public void register(@Nullable Registration registration) {
			metadata(requireNonNull(registration)).put("wrapper", "1");
			this.wrapped.register(registration);
		}

		@Override
		public void deregister(@Nullable Registration registration) {
			this.wrapped.deregister(registration);
		}

		@Override
		public void close() {
			this.wrapped.close();
		}

		@Override
		public void setStatus(Registration registration, String status) {
			this.wrapped.setStatus(registration, status);
		}

		@Override
		@SuppressWarnings("TypeParameterUnusedInFormals") // as declared
		public <T> T getStatus(Registration registration) {
			return this.wrapped.getStatus(registration);
		}

	}

	static class Own extends DefaultServiceInstance implements Registration {

		Own() {
			super("a/1", "orders", "::1", 443, true, Map.of("zone", "b"));
		}

	}

	static class Wrapper implements BeanPostProcessor {

		@Override
		public Object postProcessAfterInitialization(Object bean, String name) {
			return (bean instanceof ServiceRegistry || bean instanceof Registration) ? new ProxyFactory(bean).getProxy()
					: bean;
		}

	}

	static class Customizer implements RegistrationLifecycle<Registration> {

		private final List<String> steps = new CopyOnWriteArrayList<>();

		@EventListener
		void beforeRegistration(InstancePreRegisteredEvent event) {
			metadata(event.getRegistration()).put("event", String.valueOf(event.getRegistration().getPort()));
		}

		@Override
		public void postProcessBeforeStartRegister(Registration registration) {
			metadata(registration).put("lifecycle", "1");
		}

		@Override
		public void postProcessAfterStartRegister(Registration registration) {
			this.steps.add("started");
		}

		@Override
		public void postProcessBeforeStopRegister(Registration registration) {
			this.steps.add("stopping");
		}

		@Override
		public void postProcessAfterStopRegister(Registration registration) {
			this.steps.add("stopped");
		}

	}

}

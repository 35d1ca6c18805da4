package dev.kvserver.spring.cloud;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import reactor.adapter.JdkFlowAdapter;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.web.client.RestClient;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Service discovery. */
class DiscoveryTests {

	@SuppressWarnings("NullAway.Init") // started before all
	private static ConfigurableApplicationContext context;

	private final DiscoveryClient client = context.getBean(DiscoveryClient.class);

	private final KvServices services = context.getBean(KvServices.class);

	private final LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);

	@BeforeAll
	static void start() {
		context = CloudApplication.run();
		ApplicationInstance self = context.getBean(ApplicationInstance.class);
		requireNonNull(context.getBean(Registrations.class).current(self)).registered().join();
	}

	@AfterAll
	static void stop() {
		context.close();
	}

	private static URI self() {
		return URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
	}

	@Test
	void applicationIsFoundByItsName() {
		assertThat(this.client.getInstances("orders")).extracting(ServiceInstance::getUri).containsExactly(self());
		assertThat(this.client.getServices()).containsExactly("orders");
		ReactiveDiscoveryClient reactive = context.getBean(ReactiveDiscoveryClient.class);
		assertThat(reactive.getInstances("orders").collectList().block()).extracting(ServiceInstance::getUri)
			.containsExactly(self());
		assertThat(context.getBean(Registration.class).getUri()).isEqualTo(self());
		RestClient http = context.getBean(RestClient.Builder.class).build();
		assertThat(http.get().uri("http://orders/hello").retrieve().body(String.class)).isEqualTo("hello");
	}

	@Test
	void loadBalancerDoesNotUseARemovedInstance() {
		KvRegistration other = this.services.register("http/stock", KvServiceInstance.of("127.0.0.1:1"));
		other.registered().join();
		assertThat(port("stock")).isEqualTo(1);
		KvRegistration another = this.services.register("http/stock", KvServiceInstance.of("127.0.0.1:2"));
		another.registered().join();
		other.close();
		// The cache would contain the removed instance for 35 seconds.
		await().atMost(Duration.ofSeconds(30))
			.until(() -> IntStream.range(0, 4).allMatch((call) -> port("stock") == 2));
		another.close();
	}

	private int port(String service) {
		return requireNonNull(this.balancer.choose(service)).getPort();
	}

	@Test
	void applicationCanBeTakenOutOfService() {
		KvServiceRegistry registry = context.getBean(KvServiceRegistry.class);
		ApplicationInstance self = context.getBean(ApplicationInstance.class);
		requireNonNull(context.getBean(Registrations.class).current(self)).registered().join();
		assertThat(registry.<String>getStatus(self)).isEqualTo("UP");
		registry.setStatus(self, "OUT_OF_SERVICE");
		assertThat(registry.<String>getStatus(self)).isEqualTo("OUT_OF_SERVICE");
		KvClient store = context.getBean(KvClient.class);
		// Completed after the revocation of the lease, which was requested before.
		store.put("other", "1");
		AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
		AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
		store.put("other", "2");
		assertThat(store.getAll("http/orders/")).isEmpty();
		registry.setStatus(self, "UP");
		requireNonNull(context.getBean(Registrations.class).current(self)).registered().join();
		assertThat(store.getAll("http/orders/")).hasSize(1);
	}

	@Test
	void registryCanBeInjectedByPublicTypes() {
		ResolvableType type = ResolvableType.forClassWithGenerics(ServiceRegistry.class, Registration.class);
		assertThat(context.getBeanNamesForType(type)).containsExactly("kvServiceRegistry");
	}

	@Test
	void watchIsAFlux() {
		KvClient store = context.getBean(KvClient.class);
		store.put("flux/a", "1");
		store.put("flux/b", "2");
		Flow.Publisher<KvEvent> events = store.watchPublisher(KvWatchRequest.prefix("flux/").initialValues());
		assertThat(JdkFlowAdapter.flowPublisherToFlux(events).map(KvEvent::text).take(2).collectList().block())
			.containsExactly("1", "2");
	}

	/** Spring Cloud Gateway has no routes if the lookup of one listed service fails. */
	@Test
	void eachListedServiceCanBeLookedUp() {
		KvClient store = context.getBean(KvClient.class);
		List<String> keys = List.of("http/", "http/timeout", "http//a", "http/billing/http://10.0.0.5:80");
		keys.forEach((key) -> store.put(key, "5"));
		try {
			assertThat(this.client.getServices()).flatMap(this.client::getInstances)
				.extracting(ServiceInstance::getUri)
				.contains(self());
		}
		finally {
			keys.forEach(store::delete);
		}
	}

	@Test
	void malformedAddressesAndOtherServicesAreLeftOut() {
		KvClient store = context.getBean(KvClient.class);
		List<String> valid = List.of("10.0.0.5:80", "[::1]:80", "shop_web_1:80", "shop.example.org");
		List<String> malformed = List.of("10.0.0.5:90900", "10.0.0.5:-1", "10.0.0.5:http", "http://10.0.0.5:80",
				"10.0.0.5/shop", "my shop:80", ":80", "[::1:80", "10.0.0.5,10.0.0.6", "a,b:80", "user@shop:80");
		Map<String, String> addresses = new HashMap<>(Map.of("http/shop/v2/a", "10.0.0.6:80"));
		Stream.concat(valid.stream(), malformed.stream())
			.forEach((address) -> addresses.put("http/shop/" + address.replace('/', '_'), address));
		addresses.forEach((key, address) -> store.put(key, "{\"Addr\":\"" + address + "\"}"));
		try {
			assertThat(this.client.getInstances("shop")).extracting(ServiceInstance::getInstanceId)
				.containsExactlyInAnyOrderElementsOf(valid);
			assertThat(this.client.getInstances("shop/v2")).extracting(ServiceInstance::getHost)
				.containsExactly("10.0.0.6");
		}
		finally {
			addresses.keySet().forEach(store::delete);
		}
	}

	@Test
	void unknownServiceHasNoInstances() {
		assertThat(this.client.getInstances("unknown")).isEqualTo(List.of());
	}

}

package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;

import com.google.protobuf.Empty;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.internal.discovery.ApplicationRegistration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerServicesAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.health.GrpcServerHealthAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.service.GrpcService;

import static org.assertj.core.api.Assertions.assertThat;

/** gRPC services of the application on the client port. */
@Timeout(120)
class ApplicationServicesTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				SslAutoConfiguration.class, GrpcServerAutoConfiguration.class,
				GrpcServerServicesAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class,
				GrpcServerHealthAutoConfiguration.class))
		.withUserConfiguration(Beans.class)
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "spring.grpc.server.address=127.0.0.1",
				"spring.grpc.server.port=0");

	@Test
	void onlyNamedServicesAreServedAndTheyStayOnTheApplicationsServer() {
		this.contextRunner.withPropertyValues("kv.server.grpc.services=orders").run((context) -> {
			int port = context.getBean(KvServer.class).port();
			assertThat(call(port, "app.Orders")).isEqualTo("OK");
			assertThat(call(port, "app.Stock")).isEqualTo("UNIMPLEMENTED: unknown service app.Stock");
			assertThat(call(context.getBean(GrpcServerLifecycle.class).getPort(), "app.Orders")).isEqualTo("OK");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.grpc.server.factory.enabled=false", "spring.grpc.server.enabled=false" })
	void onePortServesEverythingAndIsRegistered(String disabled) {
		this.contextRunner
			.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvServiceAutoConfiguration.class))
			.withPropertyValues(disabled, "kv.server.mode=standalone", "kv.server.grpc.services=*",
					"kv.server.grpc.reflection=true", "kv.registration.enabled=true", "kv.registration.service=app",
					"kv.registration.drain-delay=0")
			.run((context) -> {
				int port = context.getBean(KvServer.class).port();
				assertThat(context).doesNotHaveBean(GrpcServerLifecycle.class);
				assertThat(call(port, "app.Orders")).isEqualTo("OK");
				assertThat(described(port)).contains("app.Orders", "app.Stock", "etcdserverpb.KV");
				AvailabilityChangeEvent.publish(context.getSourceApplicationContext(),
						ReadinessState.ACCEPTING_TRAFFIC);
				assertThat(context.getBean(ApplicationRegistration.class).services())
					.map(ApplicationRegistration.Service::address)
					.containsExactly("127.0.0.1:" + port);
			});
	}

	@Test
	void builtInInterceptorsOnlyApplyOnTheClientPort() {
		this.contextRunner
			.withPropertyValues("kv.server.grpc.services=*", "kv.server.interceptors.deny.methods=app.Orders/Get")
			.run((context) -> {
				assertThat(call(context.getBean(KvServer.class).port(), "app.Orders")).startsWith("PERMISSION_DENIED");
				assertThat(call(context.getBean(GrpcServerLifecycle.class).getPort(), "app.Orders")).isEqualTo("OK");
			});
	}

	@Test
	void unknownNameFailsTheStart() {
		this.contextRunner.withPropertyValues("kv.server.grpc.services=order")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("kv.server.grpc.services")
				.hasMessageEndingWith("Known are: orders, stock."));
	}

	private static MethodDescriptor<Empty, Empty> method(String service) {
		return MethodDescriptor.<Empty, Empty>newBuilder()
			.setType(MethodDescriptor.MethodType.UNARY)
			.setFullMethodName(service + "/Get")
			.setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
			.setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
			.build();
	}

	private static String call(int port, String service) {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			ClientCalls.blockingUnaryCall(channel, method(service), CallOptions.DEFAULT, Empty.getDefaultInstance());
			return "OK";
		}
		catch (StatusRuntimeException ex) {
			return String.valueOf(ex.getMessage());
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static List<String> described(int port) {
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
		try {
			return ClientCalls
				.blockingUnaryCall(channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT,
						ServerReflectionRequest.newBuilder().setListServices("").build())
				.getListServicesResponse()
				.getServiceList()
				.stream()
				.map(ServiceResponse::getName)
				.toList();
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Configuration(proxyBeanMethods = false)
	static class Beans {

		@GrpcService
		BindableService orders() {
			return service("app.Orders");
		}

		@Bean
		BindableService stock() {
			return service("app.Stock");
		}

		private static BindableService service(String name) {
			return () -> ServerServiceDefinition.builder(name)
				.addMethod(method(name), ServerCalls.asyncUnaryCall((request, response) -> {
					response.onNext(request);
					response.onCompleted();
				}))
				.build();
		}

	}

}

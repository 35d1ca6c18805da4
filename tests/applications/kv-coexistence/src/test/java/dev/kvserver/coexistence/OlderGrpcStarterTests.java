package dev.kvserver.coexistence;

import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import net.devh.boot.grpc.server.event.GrpcServerStartedEvent;
import net.devh.boot.grpc.server.service.GrpcService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.server.GrpcServerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The starter of net.devh, made for Spring Boot 3, on the class path of an application
 * with ours: each serves its own services on its own port.
 */
@Timeout(60)
@Tag("integration")
class OlderGrpcStarterTests {

	private static final MethodDescriptor<StringValue, StringValue> GREET = MethodDescriptor
		.<StringValue, StringValue>newBuilder()
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("sample.Greetings/Greet")
		.setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
		.setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
		.build();

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

	private static final StringValue NAME = StringValue.of("you");

	@SuppressWarnings("NullAway.Init")
	private ConfigurableApplicationContext context;

	@SuppressWarnings("NullAway.Init")
	private ManagedChannel theirs;

	@SuppressWarnings("NullAway.Init")
	private ManagedChannel ours;

	@BeforeEach
	void start() {
		this.context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("grpc.server.address=127.0.0.1", "grpc.server.port=0", "kv.server.listen.addresses=127.0.0.1:0",
					"kv.server.auth.enabled=false")
			.run();
		this.theirs = channel(this.context.getBean(Started.class).port);
		this.ours = channel(this.context.getEnvironment().getRequiredProperty("local.kv.server.port", Integer.class));
	}

	private static ManagedChannel channel(int port) {
		return ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
	}

	@AfterEach
	void stop() {
		this.theirs.shutdownNow();
		this.ours.shutdownNow();
		this.context.close();
	}

	@Test
	void eachServesItsOwnServicesOnItsOwnPort() {
		assertThat(call(this.theirs, GREET, NAME)).isEqualTo(StringValue.of("Hello you"));
		assertThat(call(this.ours, KVGrpc.getPutMethod(), PUT).getHeader().getRevision()).isPositive();
		assertThatExceptionOfType(StatusRuntimeException.class)
			.isThrownBy(() -> call(this.theirs, KVGrpc.getPutMethod(), PUT))
			.withMessageStartingWith("UNIMPLEMENTED");
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> call(this.ours, GREET, NAME))
			.withMessage("UNIMPLEMENTED: unknown service sample.Greetings");
	}

	/** It would serve the same beans without the other starter's interceptors. */
	@Test
	void springBootsServerDoesNotStart() {
		assertThat(this.context.getBeanNamesForType(GrpcServerFactory.class)).isEmpty();
	}

	private static <Q, A> A call(ManagedChannel channel, MethodDescriptor<Q, A> method, Q request) {
		return ClientCalls.blockingUnaryCall(channel, method,
				CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS), request);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		Started started() {
			return new Started();
		}

		@Bean
		@GrpcService
		Greetings greetings() {
			return new Greetings();
		}

	}

	/** Learns the port of the other server. */
	static class Started {

		volatile int port;

		@EventListener
		void onStarted(GrpcServerStartedEvent event) {
			this.port = event.getPort();
		}

	}

	static class Greetings implements BindableService {

		@Override
		public ServerServiceDefinition bindService() {
			return ServerServiceDefinition.builder("sample.Greetings")
				.addMethod(GREET, ServerCalls.asyncUnaryCall((request, answer) -> {
					answer.onNext(StringValue.of("Hello " + request.getValue()));
					answer.onCompleted();
				}))
				.build();
		}

	}

}

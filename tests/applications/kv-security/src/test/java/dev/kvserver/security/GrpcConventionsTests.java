package dev.kvserver.security;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.Empty;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DefragmentRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.ReceiverContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.advice.GrpcAdvice;
import org.springframework.grpc.server.advice.GrpcExceptionHandler;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.grpc.server.service.GrpcService;
import org.springframework.security.config.Customizer;
import org.springframework.security.core.context.SecurityContextHolder;

import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Each convention of Spring gRPC, on each way to etcd's services. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("integration")
class GrpcConventionsTests {

	private static final MethodDescriptor<Empty, Empty> GREET = MethodDescriptor.<Empty, Empty>newBuilder()
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("app.Greetings/Greet")
		.setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
		.setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
		.build();

	private final ConfigurableApplicationContext context = Applications.start(Application.class, Applications.EXPOSE,
			Applications.OPEN, "kv.server.grpc.services=greetings", "kv.server.interceptors.observation=true",
			"kv.server.interceptors.deny.methods=etcdserverpb.Maintenance/Defragment");

	private final Recorder recorder = this.context.getBean("recorder", Recorder.class);

	private final Observations observations = this.context.getBean(Observations.class);

	@BeforeEach
	void reset() {
		this.recorder.calls.clear();
		this.recorder.threads.clear();
		this.observations.started.clear();
	}

	@AfterAll
	void close() {
		this.context.close();
	}

	@ParameterizedTest
	@EnumSource
	void springSecurityRefusesAnonymousCallers(WayIn way) {
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("anonymous"), Map.of()))
			.isEqualTo("UNAUTHENTICATED Authentication failed");
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("anonymous"), as("nobody")))
			.isEqualTo("UNAUTHENTICATED Authentication failed");
		assertThat(this.context.getBean(KvClient.class).get("anonymous")).isNull();
	}

	@ParameterizedTest
	@EnumSource
	void springSecurityChecksAuthorities(WayIn way) {
		AuthUserAddRequest request = AuthUserAddRequest.newBuilder().setName(way.name()).setPassword("p").build();
		assertThat(way.call(this.context, AuthGrpc.getUserAddMethod(), request, as("alice")))
			.isEqualTo("PERMISSION_DENIED Access denied");
		assertThat(way.call(this.context, AuthGrpc.getUserAddMethod(), request, as("bob"))).isEqualTo("OK");
	}

	@ParameterizedTest
	@EnumSource
	void globalInterceptorRunsOnceOnThreadsThatMayBlock(WayIn way) {
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("a"), as("alice"))).isEqualTo("OK");
		assertThat(this.recorder.calls).containsExactly("Put by alice");
		assertThat(this.recorder.threads).hasSize(2)
			.allMatch((name) -> name.startsWith("kv-extension") || name.startsWith("kv-grpc"));
	}

	@ParameterizedTest
	@EnumSource
	void adviceHandlesExceptionsOfInterceptors(WayIn way) {
		Map<String, String> headers = new HashMap<>(as("alice"));
		headers.put("x-fail", "yes");
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("a"), headers))
			.isEqualTo("FAILED_PRECONDITION advice for the recorder");
		assertThat(
				way.call(this.context, KVGrpc.getCompactMethod(), CompactionRequest.getDefaultInstance(), as("alice")))
			.isEqualTo("FAILED_PRECONDITION advice for a compaction");
	}

	/**
	 * A put responds on a different thread than the one that has delivered its request.
	 */
	@ParameterizedTest
	@EnumSource
	void adviceHandlesExceptionsForResponses(WayIn way) {
		Map<String, String> headers = new HashMap<>(as("alice"));
		headers.put("x-fail-response", "yes");
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("a"), headers))
			.isEqualTo("FAILED_PRECONDITION advice for the response");
		assertThat(way.call(this.context, KVGrpc.getRangeMethod(),
				RangeRequest.newBuilder().setKey(put("a").getKey()).build(), headers))
			.isEqualTo("FAILED_PRECONDITION advice for the response");
	}

	@Test
	void callEndsIfAnInterceptorNeverLetsItClose() {
		Map<String, String> headers = new HashMap<>(as("alice"));
		headers.put("x-fail-close", "yes");
		RangeRequest get = RangeRequest.newBuilder().setKey(put("a").getKey()).build();
		assertThat(WayIn.CLIENT_PORT.call(this.context, KVGrpc.getRangeMethod(), get, headers))
			.startsWith("FAILED_PRECONDITION advice for ");
	}

	/** The advice would handle any exception. */
	@ParameterizedTest
	@EnumSource
	void errorsOfEtcdAreUnchanged(WayIn way) {
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put(""), as("alice")))
			.isEqualTo("INVALID_ARGUMENT etcdserver: key is not provided");
		PutRequest leased = put("a").toBuilder().setLease(7).build();
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), leased, as("alice")))
			.isEqualTo("NOT_FOUND etcdserver: requested lease not found");
		AuthUserAddRequest invalid = AuthUserAddRequest.newBuilder()
			.setName("long")
			.setPassword("p".repeat(100))
			.build();
		assertThat(way.call(this.context, AuthGrpc.getUserAddMethod(), invalid, as("bob")))
			.startsWith("UNKNOWN bcrypt: ");
	}

	@ParameterizedTest
	@EnumSource
	void builtInInterceptorsApply(WayIn way) {
		assertThat(way.call(this.context, MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(),
				as("alice")))
			.isEqualTo("PERMISSION_DENIED etcdserver: permission denied");
	}

	@ParameterizedTest
	@EnumSource
	void callIsObservedOnce(WayIn way) {
		way.call(this.context, KVGrpc.getPutMethod(), put("a"), as("alice"));
		assertThat(this.observations.started).hasSize(1);
	}

	@ParameterizedTest
	@EnumSource(names = "GATEWAY", mode = EnumSource.Mode.EXCLUDE)
	void serviceOfTheApplicationHasItsInterceptors(WayIn way) {
		assertThat(way.call(this.context, GREET, Empty.getDefaultInstance(), as("alice"))).isEqualTo("OK");
		assertThat(this.recorder.calls).containsExactly("Greet by alice", "only for greetings", "greeted alice");
		assertThat(this.observations.started).hasSize(1);
		assertThat(way.call(this.context, GREET, Empty.getDefaultInstance(), Map.of())).startsWith("UNAUTHENTICATED");
	}

	@Test
	void probesAndApplicationBeansAreNotIntercepted() throws Exception {
		this.context.getBean(KvClient.class).put("own", "1");
		this.context.getBean(KvStore.class).put(put("own")).get();
		for (String path : List.of("/health", "/livez", "/readyz", "/version", "/metrics")) {
			URI uri = URI.create("http://127.0.0.1:" + this.context.getBean(KvServer.class).port() + path);
			assertThat(HttpClient.newHttpClient()
				.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
				.statusCode()).as(path).isEqualTo(200);
		}
		assertThat(this.recorder.calls).isEmpty();
	}

	private static String principal() {
		return requireNonNull(SecurityContextHolder.getContext().getAuthentication()).getName();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Application {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc
				.authorizeRequests((requests) -> requests.methods("etcdserverpb.Auth/*")
					.hasAuthority("ROLE_OPERATOR")
					.allRequests()
					.authenticated())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

		@Bean
		@GlobalServerInterceptor
		Recorder recorder() {
			return new Recorder();
		}

		@Bean
		NoCompaction noCompaction() {
			return new NoCompaction();
		}

		@Bean
		Advice advice() {
			return new Advice();
		}

		@Bean
		Observations observations() {
			return new Observations();
		}

		@Bean
		ServerInterceptor forGreetings(Recorder recorder) {
			return new ServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					recorder.calls.add("only for greetings");
					return next.startCall(call, headers);
				}

			};
		}

		@GrpcService(interceptorNames = "forGreetings")
		BindableService greetings(Recorder recorder) {
			return () -> ServerServiceDefinition.builder("app.Greetings")
				.addMethod(GREET, ServerCalls.asyncUnaryCall((request, response) -> {
					recorder.calls.add("greeted " + principal());
					response.onNext(request);
					response.onCompleted();
				}))
				.build();
		}

	}

	static final class Recorder implements ServerInterceptor {

		private final List<String> calls = new CopyOnWriteArrayList<>();

		private final List<String> threads = new CopyOnWriteArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			if (headers.keys().contains("x-fail")) {
				throw new IllegalStateException("the recorder");
			}
			this.calls.add(call.getMethodDescriptor().getBareMethodName() + " by " + principal());
			this.threads.add(Thread.currentThread().getName());
			return next.startCall(new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendMessage(A message) {
					if (headers.keys().contains("x-fail-response")) {
						throw new IllegalStateException("the response");
					}
					super.sendMessage(message);
				}

				@Override
				public void close(Status status, Metadata trailers) {
					Recorder.this.threads.add(Thread.currentThread().getName());
					if (headers.keys().contains("x-fail-close")) {
						throw new IllegalStateException("the end");
					}
					super.close(status, trailers);
				}

			}, headers);
		}

	}

	static final class NoCompaction implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			if ("Compact".equals(call.getMethodDescriptor().getBareMethodName())) {
				throw new IllegalStateException("a compaction");
			}
			return next.startCall(call, headers);
		}

	}

	@GrpcAdvice
	public static final class Advice {

		@GrpcExceptionHandler
		public @Nullable Status handle(Exception ex) {
			return ex.getClass().getName().startsWith("org.springframework.security") ? null
					: Status.FAILED_PRECONDITION.withDescription("advice for " + ex.getMessage());
		}

	}

	/** Records the observations of whole calls, by this server and by Spring gRPC. */
	static final class Observations implements ObservationHandler<Observation.Context> {

		private final List<String> started = new CopyOnWriteArrayList<>();

		@Override
		public boolean supportsContext(Observation.Context context) {
			return context instanceof ReceiverContext;
		}

		@Override
		public void onStart(Observation.Context context) {
			this.started.add(context.getName());
		}

	}

}

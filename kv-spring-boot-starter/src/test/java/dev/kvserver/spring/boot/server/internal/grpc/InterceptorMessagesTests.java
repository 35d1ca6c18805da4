package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.Message;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerObservationAutoConfiguration;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The application's interceptors get protobuf messages, and the built-in ones need none.
 */
@Timeout(120)
class InterceptorMessagesTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void globalInterceptorSeesMessagesOnBothPorts() {
		this.contextRunner
			.withConfiguration(AutoConfigurations.of(KvApplicationGrpcServerAutoConfiguration.class,
					SslAutoConfiguration.class, GrpcServerAutoConfiguration.class))
			.withPropertyValues("kv.server.grpc.expose-on-application-server=true",
					"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0")
			.withBean(GlobalRecorder.class)
			.run((context) -> {
				assertSeesMessages(context.getBean(Recorder.class), context.getBean(KvServer.class).port());
				assertSeesMessages(context.getBean(Recorder.class),
						context.getBean(GrpcServerLifecycle.class).getPort());
			});
	}

	@Test
	void replacementOfABuiltInBeanSeesMessages() {
		this.contextRunner.withBean("kvAuditInterceptor", Recorder.class)
			.run((context) -> assertSeesMessages(context.getBean(Recorder.class),
					context.getBean(KvServer.class).port()));
	}

	@Test
	void builtInInterceptorsKeepTheSharedEncoding() {
		String prefix = "kv.server.interceptors.";
		this.contextRunner
			.withConfiguration(AutoConfigurations.of(KvServerObservationAutoConfiguration.class,
					ObservationAutoConfiguration.class))
			.withBean(KvGuard.class, () -> (effect) -> true)
			.withPropertyValues(prefix + "audit=true", prefix + "observation=true", prefix + "read-only=true",
					prefix + "deny.methods=etcdserverpb.KV/Compact", prefix + "rate-limit.calls-per-second=10")
			.run((context) -> {
				InterceptorChain chain = context.getBean(InterceptorChain.class);
				assertThat(chain.names()).hasSize(6);
				assertThat(chain.interceptors())
					.allMatch((each) -> each instanceof KvBuiltInInterceptor own && !own.needsMessages());
			});
	}

	private static void assertSeesMessages(Recorder recorder, int port) throws InterruptedException {
		recorder.types.clear();
		try (GrpcClient client = new GrpcClient(port)) {
			String key = "key" + port;
			GrpcClient.OpenWatch watch = client.watch(key);
			client.put(key, "1");
			assertThat(watch.eventValues(1)).containsExactly("1");
		}
		assertThat(recorder.types).containsExactlyInAnyOrder("WatchResponse", "PutResponse", "WatchResponse");
	}

	static class Recorder implements ServerInterceptor {

		private final List<String> types = new CopyOnWriteArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(new SimpleForwardingServerCall<>(call) {
				@Override
				public void sendMessage(A message) {
					Recorder.this.types.add(((Message) message).getDescriptorForType().getName());
					super.sendMessage(message);
				}
			}, headers);
		}

	}

	@GlobalServerInterceptor
	static class GlobalRecorder extends Recorder {

	}

}

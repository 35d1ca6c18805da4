package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** {@code kv.server.in-process}: stubs in the same JVM. */
@ExtendWith(OutputCaptureExtension.class)
class KvServerInProcessTests {

	private static final String NAME = KvServerInProcessTests.class.getName();

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "kv.server.in-process.enabled=true",
				"kv.server.in-process.name=" + NAME);

	private static GrpcClient client() {
		return new GrpcClient(InProcessChannelBuilder.forName(NAME).build());
	}

	@Test
	void stubsReachTheSameServicesAsOnThePortThroughTheSameInterceptors(CapturedOutput output) {
		List<String> seen = new CopyOnWriteArrayList<>();
		this.contextRunner.withBean(KvServerInterceptor.class, () -> new RecordingInterceptor(seen)).run((context) -> {
			try (GrpcClient near = client(); GrpcClient far = new GrpcClient(context.getBean(KvServer.class).port())) {
				near.put("key", "value");
				assertThat(far.get("key")).isEqualTo("value");
			}
			assertThat(seen).containsExactly("Put", "Range");
			assertThat(output).contains("(grpc+http, insecure), in-process '" + NAME + "', store memory");
		});
	}

	@Test
	void openWatchEndsAtCloseAndTheNameIsReleased() throws Exception {
		try (GrpcClient client = client()) {
			GrpcClient.OpenWatch[] watch = new GrpcClient.OpenWatch[1];
			this.contextRunner.run((context) -> watch[0] = client.watch("key"));
			Status end = watch[0].end();
			assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
			assertThat(end.getDescription()).isEqualTo("etcdserver: server stopped");
		}
		this.contextRunner.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void noPortIsRequired(CapturedOutput output) {
		this.contextRunner.withPropertyValues("kv.server.listen.enabled=false").run((context) -> {
			assertThat(context.getBean(KvServer.class).addresses()).isEmpty();
			assertThat(context.getEnvironment().containsProperty("local.kv.server.port")).isFalse();
			try (GrpcClient client = client()) {
				client.put("key", "value");
			}
			assertThat(output).contains("KV server started, in-process '" + NAME + "', store memory");
		});
	}

	@Test
	void serverIsDisabledByDefault() {
		this.contextRunner.withPropertyValues("kv.server.in-process.enabled=false").run((context) -> {
			try (GrpcClient client = client()) {
				assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> client.get("key"))
					.satisfies((ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
			}
		});
	}

	private record RecordingInterceptor(List<String> methods) implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.methods.add(String.valueOf(call.getMethodDescriptor().getBareMethodName()));
			return next.startCall(call, headers);
		}

	}

}

package dev.kvserver.server.internal.transport.port;

import java.util.function.UnaryOperator;

import dev.kvserver.server.TestCall;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The health service, with real calls.
 */
@ExtendWith(PortLeakCheck.class)
class GrpcHealthTests {

	private final OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void theServerIsServingUntilItDrains() {
		assertThat(check("")).isEqualTo("SERVING");
		this.server.health.drain();
		assertThat(check("")).isEqualTo("NOT_SERVING");
	}

	@Test
	void anyOtherServiceIsUnknown() {
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> check("etcdserverpb.KV"))
			.withMessage("NOT_FOUND: unknown service");
	}

	@Test
	void watchReportsTheStateAndEndsWhenTheServerDrains() throws InterruptedException {
		TestCall<?, HealthCheckResponse> watch = watch("");
		assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
		this.server.health.drain();
		assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
		assertStopped(watch);
		assertThat(this.server.health.watchers()).isZero();
	}

	@Test
	void watchOfAnotherServiceStaysUnknown() throws InterruptedException {
		TestCall<?, HealthCheckResponse> watch = watch("etcdserverpb.KV");
		assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
		this.server.health.drain();
		assertStopped(watch);
	}

	@Test
	void watchAfterTheDrainEndsAtOnce() throws InterruptedException {
		this.server.health.drain();
		TestCall<?, HealthCheckResponse> watch = watch("");
		assertStopped(watch);
	}

	@Test
	void aCancelledWatchIsRemoved() throws InterruptedException {
		TestCall<?, HealthCheckResponse> watch = watch("");
		assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
		assertThat(this.server.health.watchers()).isEqualTo(1);
		watch.cancel();
		await("forgotten").until(() -> this.server.health.watchers() == 0);
	}

	private String check(String service) {
		return HealthGrpc.newBlockingStub(this.server.channel())
			.check(HealthCheckRequest.newBuilder().setService(service).build())
			.getStatus()
			.name();
	}

	private TestCall<?, HealthCheckResponse> watch(String service) {
		return TestCall.open(this.server.channel(), HealthGrpc.getWatchMethod(),
				HealthCheckRequest.newBuilder().setService(service).build());
	}

	private static void assertStopped(TestCall<?, ?> watch) throws InterruptedException {
		assertThat(watch.status().asException()).hasMessage("UNAVAILABLE: etcdserver: server stopped");
	}

}

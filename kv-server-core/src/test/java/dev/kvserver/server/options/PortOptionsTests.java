package dev.kvserver.server.options;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Defaults and bounds of the options.
 */
class PortOptionsTests {

	@Test
	void defaultsAreThoseOfEtcdExceptForPingsWithoutCalls() {
		PortOptions options = PortOptions.builder().build();
		assertThat(options.addresses()).hasSize(1);
		assertThat(options.addresses().get(0).getHostString()).isEqualTo("localhost");
		assertThat(options.addresses().get(0).getPort()).isEqualTo(2379);
		assertThat(options.maxMessageBytes()).isEqualTo(2_097_152);
		assertThat(options.maxConcurrentStreams()).isZero();
		assertThat(options.keepalive().permitTime()).isEqualTo(Duration.ofSeconds(5));
		assertThat(options.keepalive().permitWithoutCalls()).isTrue();
		assertThat(options.keepalive().time()).isEqualTo(Duration.ofHours(2));
		assertThat(options.keepalive().timeout()).isEqualTo(Duration.ofSeconds(20));
		assertThat(options.httpIdleTimeout()).isEqualTo(Duration.ofMinutes(5));
	}

	@ParameterizedTest
	@MethodSource
	void invalidValueIsRejectedWithItsName(String name, Executable options) {
		assertThatIllegalArgumentException().isThrownBy(options::execute).withMessageStartingWith(name + ": ");
	}

	static List<Arguments> invalidValueIsRejectedWithItsName() {
		Duration second = Duration.ofSeconds(1);
		return List.of(refused("maxRequestBytes", () -> PortOptions.builder().maxRequestBytes(0).build()),
				refused("maxRequestBytes", () -> PortOptions.builder().maxRequestBytes(Integer.MAX_VALUE).build()),
				refused("maxMetadataBytes", () -> PortOptions.builder().maxMetadataBytes(0).build()),
				refused("maxConcurrentStreams", () -> PortOptions.builder().maxConcurrentStreams(-1).build()),
				refused("maxConnections", () -> PortOptions.builder().maxConnections(-1).build()),
				refused("maxResets", () -> PortOptions.builder().maxResets(-1).build()),
				refused("maxBufferedBytes", () -> PortOptions.builder().maxBufferedBytes(-1).build()),
				refused("windowBytes", () -> PortOptions.builder().windowBytes(65_534).build()),
				refused("keepalive.permitTime",
						() -> KeepaliveOptions.builder()
							.permitTime(Duration.ofNanos(-1))
							.permitWithoutCalls(true)
							.time(Duration.ZERO)
							.timeout(second)
							.build()),
				refused("keepalive.time",
						() -> KeepaliveOptions.builder()
							.permitTime(second)
							.permitWithoutCalls(true)
							.time(Duration.ofNanos(-1))
							.timeout(second)
							.build()),
				refused("keepalive.timeout",
						() -> KeepaliveOptions.builder()
							.permitTime(second)
							.permitWithoutCalls(true)
							.time(second)
							.timeout(Duration.ZERO)
							.build()),
				refused("handshakeTimeout", () -> PortOptions.builder().handshakeTimeout(Duration.ZERO).build()),
				refused("httpIdleTimeout", () -> PortOptions.builder().httpIdleTimeout(Duration.ZERO).build()),
				refused("httpIdleTimeout",
						() -> PortOptions.builder().httpIdleTimeout(Duration.ofSeconds(Long.MAX_VALUE)).build()),
				refused("recoveryTimeout",
						() -> KvServerOptions.builder()
							.onFailure(FailurePolicy.REOPEN)
							.recoveryTimeout(Duration.ofSeconds(Long.MAX_VALUE))
							.build()),
				refused("shutdownGrace",
						() -> KvServerOptions.builder().shutdownGrace(Duration.ofSeconds(Long.MAX_VALUE)).build()),
				refused("watchProgressNotifyInterval",
						() -> KvServerOptions.builder()
							.watchProgressNotifyInterval(Duration.ofSeconds(Long.MAX_VALUE))
							.build()),
				refused("eventLoopThreads", () -> PortOptions.builder().eventLoopThreads(-1).build()));
	}

	private static Arguments refused(String name, Executable options) {
		return arguments(name, options);
	}

}

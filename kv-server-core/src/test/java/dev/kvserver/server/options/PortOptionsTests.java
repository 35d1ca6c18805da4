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
		assertThat(options.limits().maxConcurrentStreams()).isZero();
		assertThat(options.keepalive().minTime()).isEqualTo(Duration.ofSeconds(5));
		assertThat(options.keepalive().permitWithoutStream()).isTrue();
		assertThat(options.keepalive().interval()).isEqualTo(Duration.ofHours(2));
		assertThat(options.keepalive().timeout()).isEqualTo(Duration.ofSeconds(20));
		assertThat(options.httpIdleTimeout()).isEqualTo(Duration.ofMinutes(5));
	}

	@ParameterizedTest
	@MethodSource
	void invalidValueIsRejectedWithItsName(String name, Executable options) {
		assertThatIllegalArgumentException().isThrownBy(options::execute).withMessageStartingWith(name + ": ");
	}

	static List<Arguments> invalidValueIsRejectedWithItsName() {
		PortLimits limits = PortLimits.DEFAULTS;
		Duration second = Duration.ofSeconds(1);
		return List.of(refused("maxRequestBytes", () -> limits.withMaxRequestBytes(0)),
				refused("maxRequestBytes", () -> limits.withMaxRequestBytes(Integer.MAX_VALUE)),
				refused("maxMetadataBytes", () -> limits.withMaxMetadataBytes(0)),
				refused("maxConcurrentStreams", () -> limits.withMaxConcurrentStreams(-1)),
				refused("maxConnections", () -> limits.withMaxConnections(-1)),
				refused("maxResets", () -> limits.withMaxResets(-1)),
				refused("maxBufferedBytes", () -> limits.withMaxBufferedBytes(-1)),
				refused("windowBytes", () -> limits.withWindowBytes(65_534)),
				refused("keepalive.minTime",
						() -> new KeepaliveOptions(Duration.ofNanos(-1), true, Duration.ZERO, second)),
				refused("keepalive.interval", () -> new KeepaliveOptions(second, true, Duration.ofNanos(-1), second)),
				refused("keepalive.timeout", () -> new KeepaliveOptions(second, true, second, Duration.ZERO)),
				refused("handshakeTimeout", () -> PortOptions.builder().handshakeTimeout(Duration.ZERO).build()),
				refused("httpIdleTimeout", () -> PortOptions.builder().httpIdleTimeout(Duration.ZERO).build()),
				refused("httpIdleTimeout",
						() -> PortOptions.builder().httpIdleTimeout(Duration.ofSeconds(Long.MAX_VALUE)).build()),
				refused("recoveryTimeout",
						() -> new FailurePolicy(FailurePolicy.Action.REOPEN, Duration.ofSeconds(Long.MAX_VALUE))),
				refused("shutdownGrace",
						() -> KvServerOptions.builder().shutdownGrace(Duration.ofSeconds(Long.MAX_VALUE)).build()),
				refused("watchProgressNotifyInterval",
						() -> KvServerOptions.builder()
							.watchProgressNotifyInterval(Duration.ofSeconds(Long.MAX_VALUE))
							.build()),
				refused("eventLoopThreads", () -> SocketOptions.DEFAULTS.withEventLoopThreads(-1)));
	}

	private static Arguments refused(String name, Executable options) {
		return arguments(name, options);
	}

}

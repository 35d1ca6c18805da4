package dev.kvserver.raft.internal.port;

import java.time.Duration;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * When the port for other members pings. A connection would have to be idle for too long
 * to show that. {@code GrpcProtocolTests} shows that a port follows these options, and
 * ends the calls of a connection that does not respond.
 */
class PeerPingsTests {

	@ParameterizedTest
	@ValueSource(ints = { 0, 2 })
	void aReplicaThatHasVanishedIsNoticedWithinTwoMinutes(int configuredHours) {
		KeepaliveOptions configured = KeepaliveOptions.builder().time(Duration.ofHours(configuredHours)).build();

		KeepaliveOptions used = PeerPort
			.adjust(PortOptions.builder().keepalive(configured).build(),
					MemoryPlan.of(KvServerOptions.builder().build()))
			.keepalive();

		assertThat(used.time()).isPositive();
		assertThat(used.time().plus(used.timeout())).isLessThan(Duration.ofMinutes(2));
	}

}

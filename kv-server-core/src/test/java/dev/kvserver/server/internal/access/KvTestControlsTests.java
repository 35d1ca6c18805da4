package dev.kvserver.server.internal.access;

import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class KvTestControlsTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final ManualClock clock = new ManualClock(0);

	private final KvServer server = KvServer
		.open(KvServerOptions.builder().clock(this.clock).port(Loopback.PORT).build());

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void settleAwaitsTheEndOfExpiredLeases() {
		long lease = grant(10);
		this.server.store().put(PutRequest.newBuilder().setKey(utf8("a")).setLease(lease).build()).join();
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		this.clock.advance(Duration.ofSeconds(9));
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		assertThat(ServerInternals.of(this.server).controls().leases()).containsExactly(lease);
		this.clock.advance(Duration.ofSeconds(2));
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		assertThat(ServerInternals.of(this.server).controls().leases()).isEmpty();
		assertThat(this.server.store().get("a", TIMEOUT)).isNull();
	}

	@Test
	void settleAwaitsTheEndOfManyExpiredLeases() {
		for (int i = 0; i < 2_500; i++) {
			grant(5);
		}
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		this.clock.advance(Duration.ofSeconds(6));
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		assertThat(ServerInternals.of(this.server).controls().leases()).isEmpty();
	}

	@Test
	void settleDoesNotChangeTheRevision() {
		long revision = this.server.store().put("a", utf8("1"), TIMEOUT);
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		assertThat(this.server.store().put("a", utf8("2"), TIMEOUT)).isEqualTo(revision + 1);
	}

	@Test
	void alarmIsRaisedAndDisarmed() {
		KvTestControls controls = ServerInternals.of(this.server).controls();
		controls.alarm(AlarmType.NOSPACE, true, TIMEOUT);
		assertThat(controls.hasAlarm(AlarmType.NOSPACE)).isTrue();
		assertThatThrownBy(() -> this.server.store().put("a", utf8("1"), TIMEOUT))
			.isSameAs(EtcdError.NO_SPACE.exception());
		controls.alarm(AlarmType.NOSPACE, false, TIMEOUT);
		assertThat(controls.hasAlarm(AlarmType.NOSPACE)).isFalse();
		assertThat(this.server.store().put("a", utf8("1"), TIMEOUT)).isPositive();
	}

	@Test
	void closeRemovesListenersOfTheClock() {
		assertThat(this.clock.listeners()).isPositive();
		this.server.close();
		assertThat(this.clock.listeners()).isZero();
	}

	private long grant(long seconds) {
		return this.server.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()).join().getID();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}

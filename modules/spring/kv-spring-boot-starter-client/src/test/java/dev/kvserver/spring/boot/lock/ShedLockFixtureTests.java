package dev.kvserver.spring.boot.lock;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.testing.FormatFixtures;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The key and the value of a lock of ShedLock, as each release has stored them. */
class ShedLockFixtureTests {

	private static final Instant TAKEN = Instant.parse("2030-01-01T00:00:00Z");

	@AfterEach
	void resetClock() {
		ClockProvider.setClock(Clock.systemUTC());
	}

	private static LockConfiguration jobAt(Instant now) {
		ClockProvider.setClock(Clock.fixed(now, ZoneOffset.UTC));
		return new LockConfiguration(now, "reports/daily", Duration.ofMinutes(10), Duration.ZERO);
	}

	@Test
	void storedLockIsHeldUntilItsEnd() throws Exception {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient client = KvClient.builder(server.store()).build()) {
			assertThat(new KvLockProvider(client, "locks/", "shop@first").lock(jobAt(TAKEN))).isPresent();
			KvLockProvider other = new KvLockProvider(client, "locks/", "shop@second");
			FormatFixtures.checkKeys("shedlock", client.store(),
					(entry) -> entry.getKey().toStringUtf8().replace(Long.toHexString(entry.getLease()), "LEASE") + " "
							+ entry.getValue().toStringUtf8(),
					() -> {
						assertThat(other.lock(jobAt(TAKEN.plusSeconds(599)))).isEmpty();
						assertThat(other.lock(jobAt(TAKEN.plus(Duration.ofHours(1))))).isPresent();
					});
			// Closing the client would wait for a lock that has not expired.
			ClockProvider.setClock(Clock.fixed(TAKEN.plus(Duration.ofDays(1)), ZoneOffset.UTC));
		}
	}

}

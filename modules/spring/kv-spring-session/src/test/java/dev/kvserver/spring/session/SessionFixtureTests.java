package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.backup.RestoreRule;
import dev.kvserver.server.internal.shared.backup.SkipReason;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.testing.FormatFixtures;
import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The frozen keys of a session. */
class SessionFixtureTests {

	private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

	@Test
	void session() throws Exception {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient client = ClientInternals.withTimer(KvClient.builder(server.store()), new StoppedTimer())
					.requestTimeout(Duration.ofMinutes(1))
					.secrets(() -> List.of(FormatFixtures.SECRET))
					.build()) {
			SessionStore store = new SessionStore(client, new SessionSettings("sessions/shop/", Duration.ofMinutes(30),
					SaveMode.ON_SET_ATTRIBUTE, new KvSerialization(null), () -> "id", new PrincipalIndex(), false));
			KvSessionRepository sessions = new KvSessionRepository(store, FlushMode.ON_SAVE);
			KvSession written = sessions.createSession();
			written.setAttribute(SessionContract.PRINCIPAL, "ann");
			written.setAttribute("visits", 3);
			sessions.save(written);

			FormatFixtures.checkKeys("session", server.store(), (entry) -> describe(KvEntry.of(entry), store), () -> {
				KvSession found = requireNonNull(sessions.findById("id"));
				assertThat(found.<Integer>getAttribute("visits")).isEqualTo(3);
				assertThat(found.getCreationTime()).isEqualTo(NOW);
				assertThat(found.getMaxInactiveInterval()).hasMinutes(30);
				assertThat(sessions.findByPrincipalName("ann")).containsOnlyKeys("id");
				assertNotRestored(server);
			});
		}
	}

	/** A restore must recognize the sessions of each level after their logout. */
	private static void assertNotRestored(KvServer server) {
		Map<ByteString, KeyValue> earlier = Maps.uniqueIndex(
				server.store().range(Requests.prefix(Keys.of("sessions/")).build()).join().getKvsList(),
				KeyValue::getKey);
		RestoreRule rule = new RestoreRule(earlier::get, (key) -> null, (key) -> true, false, false);
		assertThat(earlier.keySet()).hasSize(3)
			.allMatch((key) -> rule.decide(key, NOW).equals(new RestoreRule.Skip(SkipReason.SESSION)));
	}

	/** An access key ends with the digest of an encrypted, and so random, value. */
	private static String describe(KvEntry entry, SessionStore store) {
		if (entry.value().isEmpty()) {
			return entry.keyText();
		}
		ByteString value = requireNonNull(store.encryption().decrypt(entry)).value();
		int random = entry.keyText().startsWith(store.keys().accessPrefix()) ? Long.BYTES : 0;
		return FormatFixtures.text(entry.key(), value.substring(0, value.size() - random));
	}

	private static final class StoppedTimer implements KvTimer {

		@Override
		public Instant now() {
			return NOW;
		}

		@Override
		public long nanoTime() {
			return 0;
		}

		@Override
		public Runnable schedule(Runnable task, Duration delay) {
			return () -> {
			};
		}

	}

}

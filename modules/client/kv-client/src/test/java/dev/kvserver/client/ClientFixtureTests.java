package dev.kvserver.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.client.concurrency.KvCounter;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLockListener;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.testing.FormatFixtures;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The frozen keys of the recipes. The clock of the client is the same in each run. */
class ClientFixtureTests {

	private static final Duration DAY = Duration.ofDays(1);

	private final TestServer server = new TestServer();

	private final KvStore store = this.server.server().store();

	private final KvClient client = client(new VirtualTimer());

	private KvClient client(VirtualTimer timer) {
		return ClientInternals.withTimer(KvClient.builder(this.store), timer)
			.requestTimeout(TwoInstances.LONG)
			.secrets(() -> List.of(FormatFixtures.SECRET))
			.build();
	}

	@AfterEach
	void close() {
		this.client.close();
		this.server.close();
	}

	/** Leases end with random digits. */
	private static String withoutRandomEnd(KeyValue entry) {
		return entry.getKey().toStringUtf8().replaceFirst("(/[0-9a-f]+)?$", "") + " " + entry.getValue().toStringUtf8();
	}

	@Test
	void encryptedValueWithADeadline() throws Exception {
		KvValues<String> values = KvValues.of(this.client, "values/", KvCodec.text()).encrypted();
		values.put("a", "private", DAY);
		FormatFixtures.checkKeys("encrypted-value", this.store,
				(entry) -> FormatFixtures.text(entry.getKey(), entry.getValue().substring(0, 2)) + " "
						+ entry.getValue().size() + " " + DeadlineLeases.deadline(entry.getLease()),
				() -> {
					KvTypedEntry<String> found = requireNonNull(values.entry("a"));
					assertThat(found.value()).isEqualTo("private");
					assertThat(DeadlineLeases.deadline(found.entry().lease()))
						.isEqualTo(Instant.parse("2030-01-02T00:00:01Z"));
				});
	}

	@Test
	void coordination() throws Exception {
		KvLocks locks = new KvLocks(this.client, "locks/", DAY, new KvLockListener() {
		}, "one");
		assertThat(locks.tryAcquire("job")).isNotNull();
		assertThat(locks.semaphore("exports", 2).tryAcquire()).isNotNull();
		assertThat(locks.readWriteLock("shared").tryAcquireRead()).isNotNull();
		assertThat(locks.readWriteLock("exclusive").tryAcquireWrite()).isNotNull();
		KvCounter counter = new KvCounters(this.client).counter("visits");
		counter.addAndGet(42);

		FormatFixtures.checkKeys("coordination", this.store, ClientFixtureTests::withoutRandomEnd, () -> {
			KvLocks others = new KvLocks(this.client, "locks/", DAY);
			assertThat(others.tryAcquire("job")).isNull();
			assertThat(others.semaphore("exports", 2).tryAcquire()).isNotNull();
			assertThat(others.semaphore("exports", 2).tryAcquire()).isNull();
			assertThat(others.readWriteLock("shared").tryAcquireWrite()).isNull();
			assertThat(others.readWriteLock("shared").tryAcquireRead()).isNotNull();
			assertThat(others.readWriteLock("exclusive").tryAcquireRead()).isNull();
			assertThat(counter.get()).isEqualTo(42);
		});
	}

}

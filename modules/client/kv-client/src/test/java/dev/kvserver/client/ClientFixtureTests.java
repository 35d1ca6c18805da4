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
import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.client.queue.KvRetryPolicy;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.testing.FormatFixtures;

import static dev.kvserver.testing.Waiting.await;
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

	/** Leases and the ids of items end with random digits. */
	private static String withoutRandomEnd(KeyValue entry) {
		return entry.getKey().toStringUtf8().replaceFirst("(-[0-9a-f]{16})?(/[0-9a-f]+)?$", "") + " "
				+ entry.getValue().toStringUtf8();
	}

	private static KvQueue<String> mails(KvClient client, int attempts, Duration delay) {
		return new KvQueues(client, KvQueues.DEFAULT_PREFIX, DAY).queue("mails/out", KvCodec.text(),
				KvRetryPolicy.builder()
					.maxAttempts(attempts)
					.initialDelay(delay)
					.maxDelay(delay)
					.unreadableTimeout(DAY)
					.build());
	}

	@Test
	void queue() throws Exception {
		KvQueue<String> written = mails(this.client, 1, Duration.ZERO);
		List.of("failed", "claimed", "retried", "queued").forEach(written::add);
		written.add("delayed", DAY.multipliedBy(2));
		written.take().close();
		await("the end of the claim").until(() -> this.client.getAll("queues/mails%2Fout/claims/").isEmpty());
		assertThat(written.take().value()).isEqualTo("claimed");
		mails(this.client, 3, DAY).take().close();
		await("the delay of the retry").until(() -> written.statistics().delayed() == 2);

		// Reasons are optional, and have their own fixture.
		this.client.deleteAll("queues/mails%2Fout/reasons/");
		FormatFixtures.checkKeys("queue", this.store, ClientFixtureTests::withoutRandomEnd, () -> {
			assertThat(written.statistics()).hasToString("Statistics[depth=2, delayed=2, failed=1, age=PT0S]");
			assertThat(written.failed().list().map(KvTypedEntry::value)).containsExactly("failed");
			VirtualTimer later = new VirtualTimer();
			later.advance(DAY.multipliedBy(3));
			try (KvClient reader = client(later)) {
				KvQueue<String> queue = mails(reader, 3, DAY);
				for (String expected : List.of("retried 2", "delayed 1", "queued 1")) {
					KvClaim<String> claim = requireNonNull(queue.poll(Duration.ZERO));
					assertThat(claim.value() + " " + claim.attempt()).isEqualTo(expected);
				}
				assertThat(queue.poll(Duration.ZERO)).isNull();
			}
		});
	}

	@Test
	void reasonOfAFailedItem() throws Exception {
		KvQueue<String> queue = new KvQueues(this.client, KvQueues.DEFAULT_PREFIX, DAY, "one").queue("mails",
				KvCodec.text(), 1);
		this.client.put("queues/mails/queued/x", "failed");
		Exception cause = new IllegalStateException("No server");
		cause.setStackTrace(new StackTraceElement[] { new StackTraceElement("Mailer", "send", "Mailer.java", 7) });
		queue.take().fail(cause);
		FormatFixtures.checkKeys("queue-reason", this.store, ClientFixtureTests::withoutRandomEnd,
				() -> assertThat(queue.failure("x"))
					.extracting(KvQueue.Failure::time, KvQueue.Failure::instance, KvQueue.Failure::reason)
					.containsExactly(Instant.parse("2030-01-01T00:00:01Z"), "one",
							"java.lang.IllegalStateException: No server\n\tat Mailer.send(Mailer.java:7)"));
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

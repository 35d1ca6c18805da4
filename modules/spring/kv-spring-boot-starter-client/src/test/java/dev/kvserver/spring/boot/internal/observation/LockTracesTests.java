package dev.kvserver.spring.boot.internal.observation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;

import brave.handler.MutableSpan;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.integration.support.locks.LockRegistry;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Waiting for locks and leaderships in the traces of a real tracer. */
@Timeout(300)
class LockTracesTests {

	private final Traces traces = new Traces();

	@Test
	void waiterStaysInItsOwnTraceWhenAnotherOneReleasesTheLock() {
		this.traces.embedded().run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class);
			KvClient client = context.getBean(KvClient.class);
			AtomicReference<KvOwnership> held = new AtomicReference<>();
			MutableSpan holder = this.traces.trace(context, "holder", () -> held.set(locks.acquire("secret")));
			List<CompletableFuture<?>> work = new ArrayList<>();
			MutableSpan waiter = this.traces.trace(context, "waiter",
					() -> work.add(locks.acquireAsync("secret").thenAccept((hold) -> client.put("a", "1"))));
			assertThat(this.traces.below(waiter)).isEmpty();
			MutableSpan releaser = this.traces.trace(context, "releaser", () -> requireNonNull(held.get()).close());
			work.get(0).get();
			assertThat(this.traces.below(holder)).containsExactly("acquire lock");
			assertThat(this.traces.below(this.traces.children(holder).get(0))).containsExactly("LeaseGrant", "Txn");
			assertThat(this.traces.below(releaser)).containsExactly("DeleteRange");
			assertThat(this.traces.below(waiter)).containsExactly("acquire lock", "Put");
			MutableSpan wait = this.traces.children(waiter).get(0);
			assertThat(wait.tags())
				.containsExactlyInAnyOrderEntriesOf(Map.of("kv.lock.type", "lock", "kv.lock.outcome", "acquired"));
			assertThat(this.traces.below(wait)).containsExactly("Txn");
			assertThat(this.traces.roots()).containsExactly(holder, waiter, releaser);
		});
	}

	@Test
	void eachOutcomeIsRecordedAndOnlyAFailureIsAnError() {
		this.traces.embedded().run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class);
			MutableSpan caller = this.traces.trace(context, "caller", () -> {
				locks.acquire("a");
				assertThat(locks.tryAcquire("a")).isNull();
				assertThat(locks.tryAcquire("a", Duration.ofMillis(1))).isNull();
				locks.acquireAsync("a").cancel(true);
				assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> locks.acquire("x".repeat(2 << 20)));
			});
			assertThat(this.traces.children(caller)).filteredOn((span) -> span.name().equals("acquire lock"))
				.extracting((wait) -> wait.tag("kv.lock.outcome") + ((wait.error() != null) ? "!" : ""))
				.containsExactly("acquired", "taken", "taken", "cancelled", "failed!");
		});
	}

	@Test
	void lockRegistryShedLockAndElectionsAreObserved() {
		this.traces.embedded().run((context) -> {
			LockRegistry<?> registry = context.getBean(LockRegistry.class);
			Lock lock = registry.obtain("a");
			MutableSpan integration = this.traces.trace(context, "integration", () -> {
				assertThat(lock.tryLock()).isTrue();
				lock.unlock();
			});
			assertThat(this.traces.below(integration)).containsExactly("acquire lock", "DeleteRange");
			LockProvider provider = context.getBean(LockProvider.class);
			LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
			MutableSpan shedLock = this.traces.trace(context, "scheduled", () -> {
				SimpleLock held = provider.lock(job).orElseThrow();
				assertThat(provider.lock(job)).isEmpty();
				held.unlock();
			});
			List<MutableSpan> attempts = this.traces.children(shedLock).subList(0, 2);
			assertThat(attempts).extracting((wait) -> wait.tag("kv.lock.outcome")).containsExactly("acquired", "taken");
			assertThat(this.traces.below(attempts.get(0))).containsExactly("Range", "LeaseGrant", "Txn");
			CountDownLatch twice = new CountDownLatch(2);
			AtomicReference<KvElection> joined = new AtomicReference<>();
			MutableSpan candidate = this.traces.trace(context, "candidate",
					() -> joined.set(KvElection.join(context.getBean(KvClient.class), "", "role", "me",
							Duration.ofSeconds(10), Duration.ofSeconds(20), (leadership) -> twice.countDown())));
			try (KvElection election = requireNonNull(joined.get())) {
				await("the leadership").until(() -> twice.getCount() < 2);
				election.stepDown().get();
				twice.await();
			}
			assertThat(this.traces.below(candidate)).containsOnlyOnce("acquire leadership");
			assertThat(this.traces.roots()).containsExactly(integration, shedLock, candidate);
		});
	}

}

package dev.kvserver.spring.boot.lock;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.fixture.MovedClock;
import dev.kvserver.testing.Waiting;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import net.javacrumbs.shedlock.test.support.FuzzTester;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * ShedLock's own tests for providers, with a virtual clock. Set {@code -Dkv.endpoint} to
 * host and port of an etcd server to run them with it, in real time.
 */
@Tag("integration")
class ShedLockProviderTests extends AbstractExtensibleLockProviderIntegrationTest {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	/** Leases are rounded up to seconds, and last for at least two. */
	private static final Duration ROUNDED = Duration.ofSeconds(3);

	private static final String ENDPOINT = System.getProperty("kv.endpoint", "");

	private final String prefix = "locks/" + System.nanoTime() + "/";

	private final MovedClock clock = new MovedClock();

	private final KvServer server = KvServer.open(KvServerOptions.builder().clock(this.clock).build());

	private final KvClient client = ENDPOINT.isEmpty() ? KvClient.builder(this.server.store()).build()
			: connect(ENDPOINT);

	private static KvClient connect(String endpoint) {
		GrpcKvStore store = GrpcKvStore.builder(List.of(endpoint)).build();
		return KvClient.builder(store).onClose(store::close).build();
	}

	@AfterEach
	void close() {
		// Each provider would wait for the locks that a test has left.
		ClientInternals.of(this.client).lifecycle().closeActions().clear();
		this.client.close();
		this.server.close();
	}

	@Override
	protected ExtensibleLockProvider getLockProvider() {
		return new KvLockProvider(this.client, this.prefix, "me");
	}

	@Override
	protected void sleepFor(Duration duration) {
		if (!ENDPOINT.isEmpty()) {
			Waiting.pause(duration.plus(ROUNDED));
			return;
		}
		this.clock.advance(this.server, duration.plus(ROUNDED));
	}

	@Override
	protected void assertUnlocked(String name) {
		assertThat(this.client.getAll(this.prefix + name + "/")).isEmpty();
	}

	@Override
	protected void assertLocked(String name) {
		assertThat(this.client.getAll(this.prefix + name + "/")).hasSize(1);
	}

	@Test
	void holderOfALongerNameDoesNotBlockAJob() {
		this.client.put(this.prefix + "job/part/1f", "holder=other");
		SimpleLock lock = getLockProvider().lock(lockConfig("job")).orElseThrow();
		assertThat(getLockProvider().lock(lockConfig("job"))).isEmpty();
		lock.unlock();
	}

	/** The original has ten times as many iterations. */
	@Test
	@Override
	public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
		new FuzzTester(getLockProvider(), Duration.ofMillis(1), Duration.ofMinutes(5), 10).doFuzzTest();
	}

	/** The original sleeps for less than a lease lasts. */
	@Test
	@Override
	public void shouldTimeout() {
		LockConfiguration configuration = lockConfig("job", Duration.ofSeconds(5), Duration.ZERO);
		SimpleLock lock = getLockProvider().lock(configuration).orElseThrow();
		assertThat(getLockProvider().lock(configuration)).isEmpty();
		sleepFor(configuration.getLockAtMostFor());
		assertUnlocked("job");
		assertThat(getLockProvider().lock(configuration)).isPresent();
		ClockProvider.setClock(java.time.Clock.offset(java.time.Clock.systemUTC(), configuration.getLockAtMostFor()));
		try {
			lock.unlock();
		}
		finally {
			ClockProvider.setClock(java.time.Clock.systemUTC());
		}
		assertLocked("job");
	}

	/** The original sleeps for less than a lease lasts. */
	@Test
	@Override
	public void shouldLockAtLeastFor() {
		LockConfiguration configuration = lockConfig("job", Duration.ofSeconds(60), Duration.ofSeconds(5));
		getLockProvider().lock(configuration).orElseThrow().unlock();
		assertThat(getLockProvider().lock(configuration)).isEmpty();
		sleepFor(configuration.getLockAtLeastFor());
		assertThat(getLockProvider().lock(configuration)).isPresent();
	}

	/**
	 * Its lease may have started again, for example since the leader of a cluster
	 * changed.
	 */
	@Test
	void lockEndsInTimeEvenIfItsLeaseLastsLonger() {
		LockConfiguration configuration = lockConfig("job", Duration.ofMinutes(5), Duration.ZERO);
		assertThat(getLockProvider().lock(configuration)).isPresent();
		ClockProvider.setClock(java.time.Clock.offset(java.time.Clock.systemUTC(), Duration.ofMinutes(4)));
		try {
			assertThat(getLockProvider().lock(lockConfig("job"))).isEmpty();
			ClockProvider.setClock(java.time.Clock.offset(java.time.Clock.systemUTC(), Duration.ofMinutes(6)));
			assertThat(getLockProvider().lock(lockConfig("job"))).isPresent();
			assertThat(getLockProvider().lock(lockConfig("job"))).isEmpty();
		}
		finally {
			ClockProvider.setClock(java.time.Clock.systemUTC());
		}
	}

	@Test
	void keyNamesItsHolderAlsoAfterAnExtension() {
		KvLocks locks = new KvLocks(this.client, this.prefix, Duration.ofSeconds(10));
		SimpleLock lock = getLockProvider().lock(lockConfig("job")).orElseThrow();
		List<KvClaim> queue = locks.queue("job");
		assertThat(queue).extracting(KvClaim::identity).containsExactly("me");
		assertThat(lock.extend(Duration.ofHours(1), Duration.ZERO)).isPresent();
		assertThat(locks.queue("job")).isEqualTo(queue);
	}

	@Test
	void lockIsSharedWithKvLocks() {
		assertThat(getLockProvider().lock(lockConfig("job"))).isPresent();
		assertThat(new KvLocks(this.client, "", Duration.ofSeconds(10)).tryAcquire(this.prefix + "job")).isNull();
	}

	@Test
	void unavailableServerIsReportedAsAFailure() {
		ExtensibleLockProvider provider = new KvLockProvider(KvClient.builder(this.server.store()).build(), "locks/",
				"me");
		this.server.close();
		assertThatExceptionOfType(LockException.class).isThrownBy(() -> provider.lock(lockConfig("job")));
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 5 })
	void interruptedJobReleasesItsLock(int atLeastSeconds) {
		Duration atLeast = Duration.ofSeconds(atLeastSeconds);
		SimpleLock lock = getLockProvider().lock(lockConfig("job", Duration.ofHours(12), atLeast)).orElseThrow();
		Thread.currentThread().interrupt();
		try {
			lock.unlock();
		}
		finally {
			assertThat(Thread.interrupted()).isTrue();
		}
		sleepFor(atLeast);
		assertUnlocked("job");
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 60 })
	void unlockReportsThatTheKeyWasDeleted(int atLeastSeconds) {
		LockConfiguration configuration = lockConfig("job", Duration.ofHours(12), Duration.ofSeconds(atLeastSeconds));
		SimpleLock lock = getLockProvider().lock(configuration).orElseThrow();
		this.client.deleteAll(this.prefix);
		assertThat(getLockProvider().lock(configuration)).isPresent();
		assertThatExceptionOfType(LockException.class).isThrownBy(lock::unlock).withMessageContaining("was lost");
		assertLocked("job");
	}

	@Test
	void releaseThatHasFailedIsRepeated() {
		AtomicBoolean failing = new AtomicBoolean();
		KvStore store = (KvStore) Proxy.newProxyInstance(KvStore.class.getClassLoader(),
				new Class<?>[] { KvStore.class },
				(proxy, method, arguments) -> failing.get()
						? CompletableFuture.failedFuture(new KvTimeoutException("expected"))
						: method.invoke(this.client.store(), arguments));
		ExtensibleLockProvider provider = new KvLockProvider(KvClient.builder(store).build(), this.prefix, "me");
		SimpleLock lock = provider.lock(lockConfig("job", Duration.ofHours(12), Duration.ZERO)).orElseThrow();
		failing.set(true);
		assertThatExceptionOfType(LockException.class).isThrownBy(lock::unlock);
		failing.set(false);
		Waiting.await().until(() -> this.client.getAll(this.prefix).isEmpty());
	}

	/** The release writes the value that the key already has, with another lease. */
	@Test
	void lockKeepsItsMinimumTimeWhenItsReleaseIsLostOnAServerWithoutReceipts() {
		AtomicBoolean losing = new AtomicBoolean();
		KvStore store = (KvStore) Proxy.newProxyInstance(KvStore.class.getClassLoader(),
				new Class<?>[] { KvStore.class }, (proxy, method, arguments) -> {
					if (method.getName().equals("range")) {
						arguments[0] = ((RangeRequest) arguments[0]).toBuilder().clearReceiptOf().build();
					}
					return (method.getName().equals("txn") && losing.getAndSet(false))
							? CompletableFuture.failedFuture(new KvUnavailableException("expected", null))
							: method.invoke(this.client.store(), arguments);
				});
		ExtensibleLockProvider provider = new KvLockProvider(KvClient.builder(store).build(), this.prefix, "me");
		Duration time = Duration.ofMinutes(14);
		SimpleLock lock = provider.lock(lockConfig("job", time, time)).orElseThrow();
		long first = this.client.getAll(this.prefix).get(0).lease();
		losing.set(true);
		lock.unlock();
		Waiting.await().until(() -> this.client.getAll(this.prefix).stream().noneMatch((key) -> key.lease() == first));
		assertLocked("job");
	}

	@Test
	void lockRemainsHeldWhenTheResponseToAnExtensionIsLost() {
		AtomicBoolean losing = new AtomicBoolean();
		KvStore store = (KvStore) Proxy.newProxyInstance(KvStore.class.getClassLoader(),
				new Class<?>[] { KvStore.class }, (proxy, method, arguments) -> {
					Object response = method.invoke(this.server.store(), arguments);
					return (method.getName().equals("txn") && losing.getAndSet(false))
							? ((CompletableFuture<?>) response).thenCompose(
									(lost) -> CompletableFuture.failedFuture(new KvTimeoutException("expected")))
							: response;
				});
		ExtensibleLockProvider provider = new KvLockProvider(KvClient.builder(store).build(), this.prefix, "me");
		SimpleLock lock = provider.lock(lockConfig("job", Duration.ofMinutes(5), Duration.ZERO)).orElseThrow();
		losing.set(true);
		assertThatExceptionOfType(LockException.class)
			.isThrownBy(() -> lock.extend(Duration.ofMinutes(5), Duration.ZERO));
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		KvClient other = KvClient.builder(this.server.store()).build();
		assertThat(other.getAll(this.prefix)).hasSize(1);
		lock.unlock();
		assertThat(other.getAll(this.prefix)).isEmpty();
	}

}

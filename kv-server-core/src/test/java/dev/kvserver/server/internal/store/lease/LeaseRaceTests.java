package dev.kvserver.server.internal.store.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.loop.LoopThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Concurrent renewals, expiry and revocation. */
@Tag("integration")
class LeaseRaceTests {

	private static final int LEASES = 200;

	private static final int THREADS = 3;

	/** So that the leases expire at last, however slow the test's own thread is. */
	private static final int MAX_RENEWALS = 20_000;

	private static final long SEED = 77;

	/** The latest deadline that each renewing thread was promised for each lease. */
	private final AtomicLongArray promised = new AtomicLongArray(LEASES * THREADS);

	private final AtomicInteger waited = new AtomicInteger();

	private final AtomicInteger answered = new AtomicInteger();

	/**
	 * Three threads renew leases of two seconds while a fourth one moves the clock and
	 * lets them expire. No lease is revoked before a promised deadline, and all waiting
	 * renewals complete.
	 */
	@Test
	void renewedLeaseNeverExpiresEarly() throws Exception {
		ExpiryHarness harness = new ExpiryHarness(0);
		harness.grant(1, LEASES + 1, 2);
		harness.turn();
		ExecutorService threads = Executors.newFixedThreadPool(THREADS);
		try {
			List<Future<?>> renewers = new ArrayList<>();
			for (int thread = 0; thread < THREADS; thread++) {
				int slot = thread;
				renewers.add(threads.submit(() -> renew(harness, slot)));
			}
			while (harness.lessor.count() > 0) {
				harness.advance(Duration.ofMillis(7));
				harness.settle();
			}
			for (Future<?> renewer : renewers) {
				renewer.get();
			}
		}
		finally {
			threads.shutdownNow();
		}
		for (int i = 0; i < LEASES * THREADS; i++) {
			assertThat(requireNonNull(harness.expiredAtNanos.get(1L + i / THREADS)))
				.as("seed %d lease %d", SEED, 1 + i / THREADS)
				.isGreaterThanOrEqualTo(this.promised.get(i));
		}
		assertThat(this.answered.get()).isEqualTo(this.waited.get());
	}

	private void renew(ExpiryHarness harness, int slot) {
		SplittableRandom random = new SplittableRandom(SEED + slot);
		int renewals = 0;
		while (harness.lessor.count() > 0 && renewals < MAX_RENEWALS) {
			int lease = random.nextInt(LEASES);
			long now = harness.clock.nanoTime();
			// Shortly before it expires, so that renewal and expiry meet.
			Lease found = harness.lessor.find(1L + lease);
			if (found == null || found.remainingNanos(now) > Duration.ofMillis(30).toNanos()) {
				continue;
			}
			long ttl = harness.lessor.renew(1L + lease, now, (late, failure) -> this.answered.incrementAndGet());
			if (ttl > 0) {
				renewals++;
				this.promised.set(lease * THREADS + slot, now + TimeUnit.SECONDS.toNanos(ttl));
			}
			else if (ttl == Lessor.LATER) {
				this.waited.incrementAndGet();
			}
		}
	}

	/**
	 * One thread renews a lease just before its deadline while another one lets it expire
	 * at the deadline, lease by lease in lockstep. Exactly one of them succeeds.
	 */
	@Test
	void leaseIsNeverBothRenewedAndExpired() throws Exception {
		int leases = 100_000;
		long lastNanos = TimeUnit.SECONDS.toNanos(2) | 2;
		Lease[] contested = new Lease[leases];
		boolean[] renewed = new boolean[leases];
		AtomicInteger renewing = new AtomicInteger();
		AtomicInteger expiring = new AtomicInteger();
		for (int i = 0; i < leases; i++) {
			contested[i] = new Lease(1 + i, 2);
			contested[i].start(0);
		}
		ExecutorService threads = Executors.newFixedThreadPool(1);
		try {
			Future<?> renewer = threads.submit(() -> {
				for (int i = 0; i < leases; i++) {
					meet(renewing, expiring, i);
					renewed[i] = contested[i].renew(lastNanos - 1);
				}
			});
			for (int i = 0; i < leases; i++) {
				meet(expiring, renewing, i);
				contested[i].expire(lastNanos);
			}
			renewer.get();
		}
		finally {
			threads.shutdownNow();
		}
		for (int i = 0; i < leases; i++) {
			assertThat(contested[i].remainingNanos(lastNanos) > 0).as("lease %d", i).isEqualTo(renewed[i]);
		}
	}

	/** Yields after some time, since the other thread may wait for the processor. */
	@SuppressWarnings("ThreadPriorityCheck") // nothing depends on it
	private static void meet(AtomicInteger own, AtomicInteger other, int step) {
		own.set(step);
		for (int spins = 0; other.get() < step; spins++) {
			if (spins < 1_000) {
				Thread.onSpinWait();
			}
			else {
				Thread.yield();
			}
		}
	}

	@Test
	void leaseThreadRevokesWithTheSystemClock() throws Exception {
		Lessor lessor = new Lessor(1, true);
		LinkedBlockingQueue<Long> revokedAtNanos = new LinkedBlockingQueue<>();
		LeaseExpiry expiry = new LeaseExpiry(lessor, Clock.system(), (ids) -> {
			revokedAtNanos.add(System.nanoTime());
			return true;
		});
		CountDownLatch failed = new CountDownLatch(1);
		try (LoopThread thread = new LoopThread("lease", expiry, (ex) -> failed.countDown())) {
			lessor.onChange(thread::wakeUp);
			thread.start();
			long grantedAtNanos = System.nanoTime();
			WriteBatch batch = new ExpiryHarness(0).storage.newBatch();
			lessor.grant(1, 1, batch);
			lessor.publish();
			long lived = requireNonNull(revokedAtNanos.poll(30, TimeUnit.SECONDS)) - grantedAtNanos;
			assertThat(lived).isGreaterThanOrEqualTo(TimeUnit.SECONDS.toNanos(1));
		}
		assertThat(failed.getCount()).isOne();
	}

}

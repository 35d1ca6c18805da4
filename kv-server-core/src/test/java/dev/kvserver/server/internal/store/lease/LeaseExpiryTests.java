package dev.kvserver.server.internal.store.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.api.Clock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Section 2.10 of etcd's contract, "Expiry". */
class LeaseExpiryTests {

	private static final Duration TICK = Duration.ofNanos(1L << LeaseDeadlines.TICK_SHIFT);

	private static final Duration MILLI = Duration.ofMillis(1);

	private final ExpiryHarness harness = new ExpiryHarness(-5);

	private final List<String> completed = new ArrayList<>();

	@Test
	void leaseIsProposedAtItsTimeAndNotBefore() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(10).minusNanos(1));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		this.harness.advance(TICK);
		this.harness.turn();
		assertThat(this.harness.proposed).containsExactly(new long[] { 7 });
	}

	@Test
	void timeStartsWhenTheLeaseThreadProcessesTheGrant() {
		this.harness.grant(7, 10);
		this.harness.advance(Duration.ofSeconds(9));
		assertThat(this.harness.lease(7).remainingNanos(this.harness.clock.nanoTime()))
			.isEqualTo(Duration.ofSeconds(10).toNanos());
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(9));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		assertThat(this.harness.lease(7).remainingNanos(this.harness.clock.nanoTime()))
			.isBetween(Duration.ofSeconds(1).toNanos(), Duration.ofSeconds(1).toNanos() + 2);
	}

	@Test
	void leaseGrantedDuringATurnDoesNotStartBeforeItsGrant() {
		AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {
		});
		Clock clock = () -> {
			long reading = this.harness.clock.nanoTime();
			meanwhile.getAndSet(() -> {
			}).run();
			return reading;
		};
		LeaseExpiry expiry = new LeaseExpiry(this.harness.lessor, clock, (ids) -> true);
		meanwhile.set(() -> {
			this.harness.advance(MILLI);
			this.harness.grant(7, 10);
		});
		expiry.doWork();
		expiry.doWork();
		assertThat(this.harness.lease(7).remainingNanos(this.harness.clock.nanoTime()))
			.isGreaterThanOrEqualTo(Duration.ofSeconds(10).toNanos());
	}

	@Test
	void expiredLeaseThatTheLogHasRenewedExpiresAgainAtItsNewTime() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(11));
		this.harness.turn();
		this.harness.proposed.remove();

		this.harness.lessor.restart(7, this.harness.clock.nanoTime());
		this.harness.advance(Duration.ofSeconds(9));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();

		this.harness.advance(Duration.ofSeconds(1).plus(TICK));
		this.harness.turn();
		assertThat(this.harness.proposed).containsExactly(new long[] { 7 });
	}

	@Test
	void renewalBeforeTheStartCounts() {
		this.harness.grant(7, 10);
		assertThat(renew(7)).isEqualTo(10);
		this.harness.advance(Duration.ofSeconds(4));
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(6).plus(TICK));
		this.harness.turn();
		assertThat(this.harness.proposed).hasSize(1);
	}

	@Test
	void idleThreadSleepsUntilTheNextDeadline() {
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(Long.MAX_VALUE);
		this.harness.grant(7, 10);
		this.harness.turn();
		for (int wakeUps = 0; this.harness.proposed.isEmpty(); wakeUps++) {
			assertThat(wakeUps).isLessThan(4);
			this.harness.advance(Duration.ofNanos(this.harness.expiry.idleNanos()));
			this.harness.turn();
		}
		assertThat(this.harness.clock.nanoTime()).isLessThanOrEqualTo(Duration.ofSeconds(10).plus(TICK).toNanos());
		assertThat(this.harness.expiry.idleNanos()).isLessThanOrEqualTo(Duration.ofSeconds(3).toNanos());
		this.harness.settle();
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(Long.MAX_VALUE);
	}

	@Test
	void leaseRevokedByAClientDoesNotExpire() {
		this.harness.grant(7, 9_000_000_000L);
		this.harness.turn();
		assertThat(this.harness.expiry.idleNanos()).isLessThan(Long.MAX_VALUE);
		this.harness.revoke(7);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(9_000_000_001L));
		this.harness.turn();
		assertThat(this.harness.proposals).isZero();
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(Long.MAX_VALUE);
	}

	@Test
	void idGrantedAgainHasANewDeadline() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(9));
		this.harness.revoke(7);
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(9));
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isOne();
		this.harness.advance(Duration.ofSeconds(1).plus(TICK));
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isZero();
	}

	@Test
	void renewalOfAnExpiredLeaseWaitsUntilItIsRemoved() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(10).plus(MILLI));
		// Expired, though the lease thread has not noticed yet.
		assertThat(renew(7)).isEqualTo(Lessor.LATER);
		assertThat(this.harness.lease(7).remainingNanos(this.harness.clock.nanoTime())).isZero();
		this.harness.advance(TICK);
		this.harness.turn();
		assertThat(renew(7)).isEqualTo(Lessor.LATER);
		assertThat(this.completed).isEmpty();
		this.harness.applyOne();
		assertThat(renew(7)).isZero();
		assertThat(this.completed).isEmpty();
		this.harness.turn();
		assertThat(this.completed).containsExactly("gone", "gone");
	}

	@Test
	void waitingRenewalCompletesWhenAClientRevokes() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(11));
		assertThat(renew(7)).isEqualTo(Lessor.LATER);
		this.harness.revoke(7);
		this.harness.turn();
		assertThat(this.completed).containsExactly("gone");
		this.harness.settle();
		assertThat(this.completed).hasSize(1);
	}

	@Test
	void renewalWithAnOlderTimeDoesNotShortenTheLease() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.lessor.renew(7, Duration.ofSeconds(8).toNanos(), this::removed);
		this.harness.lessor.renew(7, Duration.ofSeconds(3).toNanos(), this::removed);
		assertThat(this.harness.lease(7).remainingNanos(Duration.ofSeconds(8).toNanos()))
			.isGreaterThanOrEqualTo(Duration.ofSeconds(10).toNanos());
	}

	@Test
	void renewalOfALeaseThatWasJustRevokedCompletesAtTheEnd() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(11));
		this.harness.turn();
		assertThat(renew(7)).isEqualTo(Lessor.LATER);
		this.harness.applyOne();
		this.harness.expiry.onClose();
		assertThat(this.completed).containsExactly("gone");
	}

	@Test
	void revokeWithoutEffectIsRepeatedAfterThreeSeconds() {
		this.harness.grant(1, 4, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(10).plus(TICK));
		this.harness.turn();
		this.harness.proposed.clear();
		this.harness.revoke(2);
		this.harness.advance(Duration.ofSeconds(3).minus(MILLI));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(MILLI.toNanos());
		this.harness.advance(MILLI);
		this.harness.turn();
		assertThat(this.harness.proposed).containsExactly(new long[] { 1, 3 });
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isZero();
		this.harness.advance(Duration.ofSeconds(10));
		this.harness.turn();
		assertThat(this.harness.proposals).isEqualTo(2);
	}

	@Test
	void refusedRevokeIsRepeatedSoon() {
		this.harness.grant(1, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(10).plus(TICK));
		this.harness.refusing = true;
		this.harness.turn();
		assertThat(this.harness.proposals).isOne();
		this.harness.refusing = false;
		this.harness.advance(Duration.ofMillis(99));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		this.harness.advance(MILLI);
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isZero();
	}

	@Test
	void pendingBatchesAreLimited() {
		this.harness.grant(1, 1001, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(10).plus(TICK));
		this.harness.turn();
		assertThat(this.harness.proposed).hasSize(ExpiryHarness.MAX_UNDER_WAY)
			.allMatch((ids) -> ids.length == ExpiryHarness.MAX_BATCH);
		// The thread waits for an outcome, and does not spin because of the other leases.
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(Duration.ofSeconds(3).toNanos());
		this.harness.applyOne();
		this.harness.turn();
		assertThat(this.harness.proposed).hasSize(ExpiryHarness.MAX_UNDER_WAY);
	}

	@Test
	@Tag("more-integration")
	void hundredThousandLeasesThatExpireTogetherAreRevokedInFullBatches() {
		int leases = 100_000;
		for (int id = 1; id <= leases; id += 1000) {
			this.harness.grant(id, id + 1000, 60);
		}
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(60).plus(TICK));
		int turns = this.harness.turn();
		while (!this.harness.proposed.isEmpty()) {
			assertThat(this.harness.proposed.size()).isLessThanOrEqualTo(ExpiryHarness.MAX_UNDER_WAY);
			this.harness.applyOne();
			turns += this.harness.turn();
		}
		assertThat(this.harness.lessor.count()).isZero();
		assertThat(this.harness.expiredAtNanos).hasSize(leases);
		assertThat(this.harness.proposals).isEqualTo(leases / ExpiryHarness.MAX_BATCH);
		assertThat(turns).isLessThanOrEqualTo(4 * leases / ExpiryHarness.MAX_BATCH);
	}

	@Test
	@Tag("more-integration")
	void renewedLeasesStayWhenThousandsOfOthersExpire() {
		this.harness.grant(1, 40_001, 60);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(60).minus(MILLI));
		for (int id = 2; id <= 40_000; id += 2) {
			assertThat(renew(id)).isEqualTo(60);
		}
		this.harness.advance(TICK);
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isEqualTo(20_000);
		assertThat(this.harness.expiredAtNanos.keySet()).allMatch((id) -> id % 2 == 1);
		assertThat(this.harness.proposals).isEqualTo(20_000 / ExpiryHarness.MAX_BATCH);
		this.harness.advance(Duration.ofSeconds(60).minus(TICK).minus(MILLI));
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isEqualTo(20_000);
		this.harness.advance(TICK);
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isZero();
	}

	/**
	 * Random grants, renewals, revocations, and lost and rejected proposals.
	 */
	@ParameterizedTest
	@ValueSource(longs = { 11, 12, 13, 14, 15, 16 })
	void allLeasesExpireAndNoneIsEarly(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		Map<Long, Long> dueNanos = new HashMap<>();
		for (long step = 1; step <= 20_000; step++) {
			long id = random.nextLong(1, step + 1);
			switch (random.nextInt(8)) {
				case 0, 1 -> {
					long ttl = random.nextLong(2, 40);
					this.harness.grant(step, ttl);
					dueNanos.put(step, due(ttl));
				}
				case 2, 3 -> {
					long ttl = renew(id);
					if (ttl > 0) {
						dueNanos.merge(id, due(ttl), Math::max);
					}
				}
				case 4 -> {
					if (this.harness.lessor.exists(id)) {
						this.harness.revoke(id);
					}
				}
				case 5 -> this.harness.refusing = random.nextInt(10) == 0;
				case 6 -> {
					if (!this.harness.proposed.isEmpty()) {
						if (random.nextInt(10) == 0) {
							this.harness.proposed.poll();
						}
						else {
							this.harness.applyOne();
						}
					}
				}
				default -> {
					this.harness.advance(Duration.ofNanos(random.nextLong(500_000_000)));
					this.harness.turn();
				}
			}
		}
		this.harness.refusing = false;
		for (int repeats = 0; repeats < 20; repeats++) {
			this.harness.advance(Duration.ofSeconds(3));
			this.harness.settle();
		}
		assertThat(this.harness.lessor.count()).as("seed %d", seed).isZero();
		assertThat(this.harness.expiredAtNanos).as("seed %d", seed).hasSizeGreaterThan(1000);
		this.harness.expiredAtNanos.forEach((id, atNanos) -> assertThat(atNanos).as("seed %d lease %d", seed, id)
			.isGreaterThanOrEqualTo(requireNonNull(dueNanos.get(id))));
	}

	private long due(long ttlSeconds) {
		return this.harness.clock.nanoTime() + Duration.ofSeconds(ttlSeconds).toNanos();
	}

	private long renew(long id) {
		return this.harness.lessor.renew(id, this.harness.clock.nanoTime(), this::removed);
	}

	private void removed(long ttlSeconds, @Nullable Throwable failure) {
		assertThat(ttlSeconds).isZero();
		assertThat(failure).isNull();
		this.completed.add("gone");
	}

}

package dev.kvserver.server.internal.store.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Section 2.10 of etcd's contract: leases while the leader changes. */
class LeaseLeadershipTests {

	private static final Duration EXTENSION = Duration.ofSeconds(1);

	private static final Duration TICK = Duration.ofNanos(1L << LeaseDeadlines.TICK_SHIFT);

	private final ExpiryHarness harness = new ExpiryHarness(0);

	private final List<String> outcomes = new ArrayList<>();

	@Test
	void nothingExpiresWhileAnotherMemberLeads() {
		this.harness.grant(7, 10);
		this.harness.expiry.follow();
		this.harness.grant(8, 10);
		this.harness.advance(Duration.ofHours(1));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(Long.MAX_VALUE);
		assertThat(this.harness.lease(7).remainingNanos(this.harness.clock.nanoTime()))
			.isEqualTo(Duration.ofSeconds(10).toNanos());
	}

	@Test
	void newLeaderGivesEachLeaseItsTimeAndTheExtension() {
		this.harness.expiry.follow();
		this.harness.grant(7, 10);
		this.harness.advance(Duration.ofHours(1));
		this.harness.expiry.lead(EXTENSION.toNanos());
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(11).minusNanos(1));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		this.harness.advance(TICK);
		this.harness.turn();
		assertThat(this.harness.proposed).containsExactly(new long[] { 7 });
	}

	@Test
	void renewalBeforeTheLeaseThreadLeadsCounts() {
		this.harness.expiry.follow();
		this.harness.grant(7, 10);
		this.harness.turn();
		renew(7);
		this.harness.advance(Duration.ofSeconds(5));
		this.harness.expiry.lead(0);
		renew(7);
		this.harness.expiry.lead(0);
		this.harness.advance(Duration.ofSeconds(10).minusNanos(1));
		this.harness.turn();
		assertThat(this.harness.proposed).isEmpty();
		assertThat(this.outcomes).containsExactly("10", "10");
	}

	@Test
	void expiredLeaseIsKeptByANewLeader() {
		this.harness.grant(7, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(11));
		this.harness.turn();
		renew(7);
		assertThat(this.outcomes).containsExactly("later");
		this.harness.expiry.follow();
		assertThat(this.outcomes).containsExactly("later", "etcdserver: leader changed");
		this.harness.proposed.clear();
		this.harness.expiry.lead(0);
		renew(7);
		assertThat(this.outcomes).last().isEqualTo("10");
		this.harness.advance(Duration.ofSeconds(10).plus(TICK));
		this.harness.settle();
		assertThat(this.harness.lessor.find(7)).isNull();
	}

	@Test
	void grantsAndRevocationsOfOtherLeadersAreKnown() {
		this.harness.grant(1, 100, 10);
		this.harness.expiry.follow();
		this.harness.revoke(5);
		this.harness.grant(200, 300, 10);
		this.harness.expiry.lead(0);
		this.harness.revoke(6);
		this.harness.grant(300, 301, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(10).plus(TICK));
		this.harness.settle();
		assertThat(this.harness.lessor.count()).isZero();
		assertThat(this.harness.expiredAtNanos).hasSize(99 + 101 - 2);
	}

	@Test
	void formerLeaderForgetsItsDeadlinesAndItsRevocations() {
		this.harness.grant(7, 10);
		this.harness.grant(8, 20);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(11));
		this.harness.turn();
		this.harness.expiry.follow();
		assertThat(this.harness.expiry.idleNanos()).isEqualTo(Long.MAX_VALUE);
	}

	@Test
	void leaderThatIsElectedAgainEndsEachLeaseAtItsNewTime() {
		this.harness.grant(1, 10);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(8));
		this.harness.grant(2, 5);
		this.harness.grant(3, 2);
		this.harness.turn();
		this.harness.advance(Duration.ofSeconds(1));
		this.harness.expiry.lead(0);
		this.harness.advance(Duration.ofSeconds(5).plus(TICK));
		this.harness.turn();
		assertThat(this.harness.proposed).containsExactly(new long[] { 3, 2 });
	}

	private void renew(long id) {
		long ttl = this.harness.lessor.renew(id, this.harness.clock.nanoTime(),
				(late, failure) -> this.outcomes.add((failure != null) ? failure.getMessage() : Long.toString(late)));
		this.outcomes.add((ttl == Lessor.LATER) ? "later" : Long.toString(ttl));
	}

}

package dev.kvserver.server.internal.store.lease;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.loop.ManualClock;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs lessor, lease thread and log on the test's thread, with a manual clock. Proposals
 * wait in {@link #proposed} until the test applies, drops or rejects them.
 */
final class ExpiryHarness {

	static final int MAX_BATCH = 100;

	static final int MAX_UNDER_WAY = 3;

	final MemoryStorage storage = new MemoryStorage();

	final ManualClock clock;

	final Lessor lessor = new Lessor(2, true);

	final LeaseExpiry expiry;

	final Deque<long[]> proposed = new ArrayDeque<>();

	/** When each expired lease was revoked. */
	final Map<Long, Long> expiredAtNanos = new HashMap<>();

	boolean refusing;

	int proposals;

	ExpiryHarness(long originNanos) {
		this.clock = new ManualClock(originNanos);
		this.expiry = new LeaseExpiry(this.lessor, this.clock, this::propose, MAX_BATCH, MAX_UNDER_WAY);
	}

	private boolean propose(long[] ids) {
		this.proposals++;
		if (this.refusing) {
			return false;
		}
		this.proposed.add(ids);
		return true;
	}

	void grant(long id, long ttlSeconds) {
		grant(id, id + 1, ttlSeconds);
	}

	/** Grants the ids in one batch, with a key each. */
	void grant(long from, long end, long ttlSeconds) {
		WriteBatch batch = this.storage.newBatch();
		for (long id = from; id < end; id++) {
			this.lessor.grant(id, ttlSeconds, batch);
			this.lessor.attach(id, Long.toString(id).getBytes(StandardCharsets.UTF_8));
		}
		publish(batch);
	}

	void revoke(long id) {
		WriteBatch batch = this.storage.newBatch();
		this.lessor.revoke(id, batch);
		publish(batch);
	}

	/** Applies the oldest proposal as the apply thread would. */
	void applyOne() {
		WriteBatch batch = this.storage.newBatch();
		for (long id : requireNonNull(this.proposed.poll())) {
			if (this.lessor.exists(id)) {
				this.lessor.revoke(id, batch);
				this.expiredAtNanos.put(id, this.clock.nanoTime());
			}
		}
		publish(batch);
	}

	private void publish(WriteBatch batch) {
		this.storage.write(batch);
		this.lessor.publish();
	}

	/** Runs the agent until there is nothing to do, and returns the number of turns. */
	int turn() {
		int turns = 1;
		while (this.expiry.doWork() != 0) {
			turns++;
			assertThat(turns).as("turns without a rest").isLessThan(10_000);
		}
		return turns;
	}

	/** Runs the agent and applies proposals until there is nothing to do. */
	void settle() {
		turn();
		while (!this.proposed.isEmpty()) {
			applyOne();
			turn();
		}
	}

	void advance(Duration by) {
		this.clock.advance(by);
	}

	Lease lease(long id) {
		return requireNonNull(this.lessor.find(id));
	}

}

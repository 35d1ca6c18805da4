package com.example.costs;

import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import dev.kvserver.client.concurrency.KvCounter;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** The cost of typed values, counters and rate limits without contention. */
@Tag("transactions")
@ExtendWith(CountedApplication.Shared.class)
class ValueCostTests {

	private static final int CALLS = 32;

	/** Every sixteenth update of a key checks whether another instance wants a turn. */
	private static final int ROUND_TRIPS_OF_UPDATES = CALLS + CALLS / 16;

	private final CountedApplication app;

	private final KvValues<Order> orders;

	ValueCostTests(CountedApplication app) {
		this.app = app;
		this.orders = app.bean(KvTemplate.class).values("value-costs/", Order.class);
	}

	/** Counts all calls but the first, which may have to prepare something. */
	private void assertCost(int roundTrips, int commits, IntConsumer call) throws Exception {
		call.accept(0);
		Cost cost = this.app.count(() -> IntStream.rangeClosed(1, CALLS).forEach(call));
		assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(roundTrips);
		assertThat(cost.commits()).as("%s", cost).isEqualTo(commits);
	}

	@Test
	void put() throws Exception {
		assertCost(CALLS, CALLS, (i) -> this.orders.put("put", new Order(i)));
		assertCost(CALLS, CALLS, (i) -> this.orders.put("put", new Order(i), Duration.ofHours(1)));
	}

	@Test
	void update() throws Exception {
		assertCost(ROUND_TRIPS_OF_UPDATES, CALLS, (i) -> this.orders.update("update", (old) -> new Order(i)));
		assertCost(ROUND_TRIPS_OF_UPDATES, CALLS,
				(i) -> this.orders.updateAsync("async", (old) -> new Order(i)).join());
	}

	@Test
	void updateThatWritesNothing() throws Exception {
		this.orders.put("unchanged", new Order(1));
		assertCost(CALLS, 0, (i) -> this.orders.update("unchanged", (old) -> old));
		assertCost(CALLS, 0,
				(i) -> assertThatIllegalStateException().isThrownBy(() -> this.orders.update("unchanged", (old) -> {
					throw new IllegalStateException("Sold out");
				})));
	}

	@Test
	void putIfAbsentAndDelete() throws Exception {
		assertCost(CALLS, CALLS, (i) -> assertThat(this.orders.putIfAbsent("new/" + i, new Order(i))).isTrue());
		assertCost(CALLS, 0, (i) -> assertThat(this.orders.putIfAbsent("new/" + i, new Order(i))).isFalse());
		assertCost(CALLS, CALLS, (i) -> assertThat(this.orders.delete("new/" + i)).isTrue());
		assertCost(CALLS, 0, (i) -> assertThat(this.orders.delete("new/" + i)).isFalse());
	}

	@Test
	void counter() throws Exception {
		KvCounter visits = this.app.bean(KvCounters.class).counter("value-costs");
		assertCost(CALLS, CALLS, (i) -> assertThat(visits.incrementAndGet()).isEqualTo(i + 1));
	}

	@Test
	void rateLimit() throws Exception {
		@SuppressWarnings("unchecked")
		ProxyManager<String> buckets = this.app.bean(ProxyManager.class);
		Bucket bucket = buckets.getProxy("value-costs",
				() -> BucketConfiguration.builder()
					.addLimit((limit) -> limit.capacity(1_000).refillIntervally(1_000, Duration.ofHours(1)))
					.build());
		assertCost(ROUND_TRIPS_OF_UPDATES, CALLS, (i) -> assertThat(bucket.tryConsume(1)).isTrue());
	}

	record Order(int count) {
	}

}

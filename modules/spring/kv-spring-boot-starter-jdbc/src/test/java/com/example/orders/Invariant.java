package com.example.orders;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import com.example.orders.Shop.Instance;

import org.springframework.cache.CacheManager;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs rounds of concurrent random {@link Request requests} on two instances. After each
 * round, every acknowledged reservation counts exactly once, and every cache agrees with
 * the database. A request may only fail because it asks for a lock too late.
 */
final class Invariant {

	private static final int ITEMS = 2;

	private static final int REQUESTS_PER_ROUND = 16;

	/** A request with a suspended transaction needs two connections. */
	private static final int THREADS = Shop.POOL_SIZE / 2;

	private final Shop shop;

	private int refusals;

	Invariant(Shop shop) {
		this.shop = shop;
	}

	void check(long seed, int rounds) throws InterruptedException {
		SplittableRandom random = new SplittableRandom(seed);
		ExecutorService threads = Executors.newFixedThreadPool(THREADS);
		try {
			for (int round = 0; round < rounds; round++) {
				checkRound(random, threads);
			}
		}
		finally {
			threads.shutdownNow();
		}
		assertThat(this.refusals).as("the refused requests").isLessThan(rounds * REQUESTS_PER_ROUND * 2 / 3);
	}

	private void checkRound(SplittableRandom random, ExecutorService threads) throws InterruptedException {
		List<String> items = this.shop.addItems(ITEMS);
		List<Execution> executions = new ArrayList<>();
		for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
			executions.add(new Execution((i % 2 == 0) ? this.shop.first : this.shop.second,
					Request.random(random, ITEMS), items));
		}
		List<Future<Object>> results = threads
			.invokeAll(executions.stream().map((each) -> Executors.callable(each::run)).toList());
		List<String> acknowledged = new ArrayList<>();
		for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
			checkResult(executions.get(i).request(), results.get(i));
			acknowledged.addAll(executions.get(i).acknowledged());
		}
		String requests = executions.stream().map((each) -> "\n" + each.request()).toList().toString();
		for (String item : items) {
			int expected = Collections.frequency(acknowledged, item);
			assertThat(this.shop.reserved(item)).as("the reservations after %s", requests).isEqualTo(expected);
			this.shop.first.transaction(() -> assertThat(this.shop.first.stocks().findByItem(item).countTickets())
				.as("the tickets after %s", requests)
				.isEqualTo(expected));
			checkCaches(item, expected, requests);
			await("the release of the lock").until(() -> this.shop.first.locks().queue("stock/" + item).isEmpty());
		}
	}

	private void checkResult(Request request, Future<?> result) throws InterruptedException {
		try {
			result.get();
		}
		catch (ExecutionException ex) {
			Throwable failure = ex.getCause();
			if (!Control.isRefusal(failure) || !request.mayLockLate()) {
				throw new AssertionError("An unexpected failure of " + request, failure);
			}
			this.refusals++;
		}
	}

	/** An eviction takes a moment to reach the other instance. */
	private void checkCaches(String item, int expected, String requests) {
		for (Instance instance : List.of(this.shop.first, this.shop.second)) {
			for (String name : List.of("local", "shared")) {
				await().atMost(Duration.ofSeconds(30))
					.untilAsserted(
							() -> assertThat(instance.bean(CacheManager.class).getCache(name).get(item, Integer.class))
								.as("the %s cache after %s", name, requests)
								.isIn(null, expected));
			}
		}
	}

}

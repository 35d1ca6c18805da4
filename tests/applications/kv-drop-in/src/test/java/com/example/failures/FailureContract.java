package com.example.failures;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

import com.example.library.Visitor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Two instances of the {@link Kiosk}. The first has the faults, the second observes. */
abstract class FailureContract {

	private static final int CLIENTS = 8;

	private final String id = UUID.randomUUID().toString();

	@AutoClose("shutdownNow")
	private final ExecutorService threads = Executors.newCachedThreadPool();

	abstract ApplicationContext first();

	abstract ApplicationContext second();

	/** Leaves the first instance without any answer from its store. */
	abstract void freeze();

	/** Loses the requests that are on their way, but leaves the store available. */
	abstract void failOver();

	/** Ends all faults. */
	abstract void heal();

	boolean tryLockInOutage(Lock lock) throws InterruptedException {
		return lock.tryLock(1, TimeUnit.SECONDS);
	}

	@BeforeEach
	void awaitStore() {
		for (ApplicationContext instance : List.of(first(), second())) {
			await("the store").ignoreExceptions().untilAsserted(() -> new Visitor(port(instance)).get("/visit"));
		}
	}

	@AfterEach
	void endFaults() {
		heal();
	}

	@Test
	void outageSkipsNoCacheOfAnEviction() {
		List<String> names = List.of("a", "b");
		names.forEach((name) -> cache(first(), name).put(this.id, "old"));
		await("the values").until(() -> names.stream().allMatch((name) -> cache(second(), name).get(this.id) != null));
		freeze();
		try {
			first().getBean(Kiosk.class).evict(this.id);
		}
		catch (RuntimeException ex) {
			// KV Server reports the outage, while Redis evicts in the background.
		}
		heal();
		await("the evictions").ignoreExceptions()
			.until(() -> names.stream().allMatch((name) -> cache(second(), name).get(this.id) == null));
	}

	@Test
	void missInAnOutageParksNoEventLoop() {
		Kiosk kiosk = first().getBean(Kiosk.class);
		assertThat(kiosk.findLater(this.id).block()).isEqualTo(this.id);
		freeze();
		CompletableFuture<String> miss = Mono.fromSupplier(() -> {
			CompletableFuture<String> call = kiosk.findLater(this.id + "-cold").toFuture();
			assertThat(call).as("the call when its thread is free again").isNotDone();
			return call;
		}).subscribeOn(Schedulers.parallel()).block();
		heal();
		assertThat(miss).succeedsWithin(Duration.ofMinutes(2)).isEqualTo(this.id + "-cold");
	}

	@Test
	void waitForALockEndsInAnOutageAndLeavesItFree() throws InterruptedException {
		Lock lock = locks(first()).obtain(this.id);
		assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
		lock.unlock();
		freeze();
		assertThat(tryLockInOutage(lock)).isFalse();
		heal();
		Lock same = locks(second()).obtain(this.id);
		assertThat(same.tryLock(1, TimeUnit.MINUTES)).isTrue();
		same.unlock();
	}

	/** Half of the clients write their sessions, and the others evict. */
	@RepeatedTest(3)
	void failoverFailsNoRequest() throws Exception {
		AtomicIntegerArray rounds = new AtomicIntegerArray(CLIENTS);
		AtomicBoolean running = new AtomicBoolean(true);
		List<Future<Integer>> clients = IntStream.range(0, CLIENTS)
			.mapToObj((client) -> this.threads.submit(client(client, rounds, running)))
			.toList();
		awaitRounds(rounds, clients);
		failOver();
		awaitRounds(rounds, clients);
		running.set(false);
		for (Future<Integer> client : clients) {
			assertThat(client.get()).isPositive();
		}
	}

	private Callable<Integer> client(int client, AtomicIntegerArray rounds, AtomicBoolean running) {
		Visitor visitor = new Visitor(port(first()));
		String second = "http://localhost:" + port(second());
		String key = this.id + client;
		return () -> {
			for (; running.get(); rounds.incrementAndGet(client)) {
				if (client % 2 == 0) {
					assertThat(visitor.get("/visit")).asInt().isEqualTo(rounds.get(client) + 1);
				}
				else {
					visitor.get("/find?value=old&id=" + key);
					visitor.get("/evict?id=" + key);
				}
			}
			if (client % 2 == 0) {
				assertThat(visitor.get(second + "/visit")).asInt().isEqualTo(rounds.get(client) + 1);
			}
			else {
				await("the eviction").until(() -> visitor.get(second + "/find?value=new&id=" + key).equals("new"));
			}
			return rounds.get(client);
		};
	}

	/** Waits until each client has made five further rounds, or has failed. */
	private static void awaitRounds(AtomicIntegerArray rounds, List<Future<Integer>> clients) {
		int[] before = IntStream.range(0, CLIENTS).map(rounds::get).toArray();
		await("the requests").until(() -> IntStream.range(0, CLIENTS)
			.allMatch((client) -> rounds.get(client) >= before[client] + 5 || clients.get(client).isDone()));
	}

	private static int port(ApplicationContext instance) {
		return instance.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
	}

	private static Cache cache(ApplicationContext instance, String name) {
		return requireNonNull(instance.getBean(CacheManager.class).getCache(name));
	}

	private static LockRegistry<?> locks(ApplicationContext instance) {
		return instance.getBean(LockRegistry.class);
	}

}

package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a test leaves behind does not act after the reset. */
@SpringBootTest(classes = ResetTests.Application.class)
@DirtiesContext
@Timeout(60)
class ResetTests {

	private static final ByteString NAME = ByteString.copyFromUtf8("locks/a");

	@Nested
	@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
	class SingleServer extends Contract {

		@Autowired
		private TestKv kv;

		@Override
		void reset() {
			this.kv.reset();
		}

		@Override
		List<String> endpoints() {
			return List.of(this.kv.endpoint());
		}

		@Test
		void heldCallsFail(@Autowired KvClient client) {
			HeldCall first = this.kv.delay(KvMethod.PUT, Duration.ofSeconds(1));
			Future<?> embedded = client.putAsync("a", NAME);
			first.awaitArrival();
			HeldCall second = this.kv.delay(KvMethod.PUT);
			Future<?> remote = KVGrpc.newFutureStub(this.channels.get(0))
				.put(PutRequest.newBuilder().setKey(NAME).build());
			second.awaitArrival();
			reset();
			this.kv.advance(Duration.ofSeconds(1));
			second.release();
			assertThatThrownBy(embedded::get).hasMessageContaining("was reset");
			assertThatThrownBy(remote::get).hasMessageContaining("was reset");
			assertThat(this.kv.dump()).isEmpty();
		}

		@Test
		void loopWithoutRivalsContinues(@Autowired KvLocks locks) throws Exception {
			AtomicBoolean running = new AtomicBoolean(true);
			Future<?> loop = this.thread.submit(() -> {
				while (running.get()) {
					locks.acquire("a").close();
					KvOwnership lock = locks.tryAcquire("a");
					if (lock != null) {
						lock.close();
					}
				}
				return null;
			});
			for (int i = 0; i < 20; i++) {
				reset();
			}
			running.set(false);
			loop.get();
		}

		@Test
		void whatListenersWriteAboutDeletedKeysIsDeleted() {
			this.kv.put("order", "tea");
			reset();
			assertThat(this.kv.dump()).isEmpty();
		}

		@Test
		void listenersFinishBeforeTheKeysAreDeleted() {
			this.kv.put("countdown", "20");
			reset();
			assertThat(this.kv.dump()).isEmpty();
		}

	}

	@Nested
	@AutoConfigureTestKv(members = 3)
	@Tag("integration")
	class Cluster extends Contract {

		@Autowired
		private KvTestCluster cluster;

		@Override
		void reset() {
			this.cluster.reset();
		}

		@Override
		List<String> endpoints() {
			return this.cluster.endpoints();
		}

	}

	@Nested
	@AutoConfigureTestKv(namespace = Namespace.PER_TEST)
	class Namespaces {

		private static final List<CompletableFuture<KvOwnership>> waiters = new ArrayList<>();

		@RepeatedTest(5)
		void locksAndWaitersEndWithTheirTest(@Autowired KvLocks locks) {
			assertThat(waiters).allMatch(CompletableFuture::isCancelled);
			assertThat(locks.lock("a").tryLock()).isTrue();
			waiters.add(locks.acquireAsync("a"));
		}

		@Test
		void endOfAnotherTestLeavesLocksAlone(@Autowired KvLocks locks, @Autowired TestKv kv, TestInfo test)
				throws InterruptedException {
			KvOwnership lock = locks.acquire("b");
			CompletableFuture.runAsync(() -> {
				kv.begin(true, getClass(), test.getTestMethod().orElseThrow());
				kv.end();
			}, (task) -> new Thread(task).start()).join();
			assertThat(lock.isHeld()).isTrue();
		}

	}

	abstract static class Contract {

		final ExecutorService thread = Executors.newSingleThreadExecutor();

		final List<ManagedChannel> channels = new ArrayList<>();

		abstract void reset();

		abstract List<String> endpoints();

		@BeforeEach
		void connect() {
			endpoints().forEach((url) -> this.channels
				.add(ManagedChannelBuilder.forTarget(url.substring("http://".length())).usePlaintext().build()));
		}

		@AfterEach
		void disconnect() {
			this.channels.forEach(ManagedChannel::shutdownNow);
			this.thread.shutdownNow();
		}

		@Test
		void waitersOfTheClientAreCancelled(@Autowired KvClient client, @Autowired KvLocks locks)
				throws InterruptedException {
			try (KvLocks others = new KvLocks(client)) {
				locks.acquire("a");
				locks.semaphore("b", 1).acquire();
				List<CompletableFuture<KvOwnership>> waiters = List.of(locks.acquireAsync("a"),
						others.acquireAsync("a"), others.semaphore("b", 1).acquireAsync());
				reset();
				assertThat(waiters).allMatch(CompletableFuture::isCancelled);
				assertThat(client.getAll("locks/")).isEmpty();
			}
		}

		@Test
		void waitersOfTheServicesAreCancelled(@Autowired KvClient client, @Autowired KvLocks locks)
				throws InterruptedException {
			locks.acquire("a");
			List<Future<?>> waiters = new ArrayList<>();
			for (ManagedChannel channel : this.channels) {
				waiters.add(LockGrpc.newFutureStub(channel).lock(LockRequest.newBuilder().setName(NAME).build()));
				waiters.add(ElectionGrpc.newFutureStub(channel)
					.campaign(CampaignRequest.newBuilder().setName(NAME).build()));
			}
			await("all waiters").until(() -> client.getAll("locks/").size() == waiters.size() + 1);
			reset();
			waiters.forEach((waiter) -> assertThatThrownBy(waiter::get).hasMessageContaining("CANCELLED"));
			assertThat(client.getAll("locks/")).isEmpty();
		}

		@Test
		void heldLockIsLostAndFree(@Autowired KvClient client, @Autowired KvLocks locks) {
			for (int i = 0; i < 20; i++) {
				KvOwnership lock = locks.tryAcquire("a");
				assertThat(lock).isNotNull();
				CompletableFuture<Long> lost = new CompletableFuture<>();
				lock.onLost(() -> lost.complete(client.put("lost", "a")));
				reset();
				assertThat(lost).isCompleted();
				assertThat(client.get("lost")).isNull();
			}
		}

		@Test
		void threadOfTheTestNoLongerHoldsItsLock(@Autowired KvLocks locks) {
			Lock lock = locks.lock("a");
			assertThat(lock.tryLock()).isTrue();
			reset();
			assertThat(lock.tryLock()).isTrue();
			lock.unlock();
			assertThat(locks.held()).isEmpty();
		}

		@Test
		void otherThreadLearnsOfItsLoss(@Autowired KvLocks locks) throws Exception {
			Lock lock = locks.lock("a");
			this.thread.submit(lock::lock).get();
			reset();
			assertThatThrownBy(this.thread.submit(lock::unlock)::get)
				.hasCauseInstanceOf(ConcurrentModificationException.class);
			assertThat(this.thread.submit(() -> lock.tryLock()).get()).isTrue();
		}

		@Test
		void waitingThreadIsToldOfTheReset(@Autowired KvClient client) throws InterruptedException {
			assertThatThrownBy(resetWhileWaiting(client, (locks) -> () -> locks.acquire("a"))::get)
				.hasCauseInstanceOf(CancellationException.class)
				.hasStackTraceContaining("was reset");
		}

		@Test
		void limitedWaitEndsWithoutTheLock(@Autowired KvClient client) throws Exception {
			assertThat(resetWhileWaiting(client, (locks) -> () -> locks.tryAcquire("a", Duration.ofDays(1))).get())
				.isNull();
			assertThat(resetWhileWaiting(client, (locks) -> () -> locks.lock("a").tryLock(1, TimeUnit.DAYS)).get())
				.isEqualTo(false);
		}

		private Future<Object> resetWhileWaiting(KvClient client, Function<KvLocks, Callable<Object>> request)
				throws InterruptedException {
			try (KvLocks holder = new KvLocks(client); KvLocks rival = new KvLocks(client)) {
				holder.acquire("a");
				Future<Object> waiter = this.thread.submit(request.apply(rival));
				await("the waiter").until(() -> client.getAll("locks/").size() == 2);
				reset();
				return waiter;
			}
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		private final KvClient client;

		Application(KvClient client) {
			this.client = client;
		}

		@KvListener(key = "countdown")
		void countDown(KvEvent event) {
			if (!event.isDelete() && !event.entry().text().equals("0")) {
				this.client.put("countdown", Integer.toString(Integer.parseInt(event.entry().text()) - 1));
			}
		}

		@KvListener(key = "order")
		void audit(KvEvent event) {
			for (int i = 0; event.isDelete() && i < 50; i++) {
				this.client.put("audit", "deleted");
			}
		}

	}

}

package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import dev.kvserver.spring.boot.lock.KvLocked;
import dev.kvserver.spring.cache.FaultyConnection.State;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The holder of a lock does not read what another instance has evicted before. */
class CachesWithinLocksTests {

	private static final RangeRequest CHANGES = Requests.range(Keys.of("caches/changes"));

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final Member member = new Member(this.server.store());

	private final KvClient client = KvClient.builder(this.member).build();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final KvClient otherClient = KvClient.builder(this.server.store()).build();

	private final KvCacheManager other = new KvCacheManager(this.otherClient, new KvCacheProperties());

	private final KvLocks otherLocks = new KvLocks(this.otherClient);

	/** Starts an instance that has cached a value, and whose cache gets no events. */
	private void start(KvClient clientOfLocks, Duration maxStaleness) {
		KvCacheProperties properties = new KvCacheProperties();
		properties.setMaxStaleness(maxStaleness);
		this.context.registerBean(KvCacheManager.class, () -> new KvCacheManager(this.client, properties));
		this.context.registerBean(KvLocks.class, () -> new KvLocks(clientOfLocks));
		this.context.registerBean(KvLockedBeanPostProcessor.class,
				() -> new KvLockedBeanPostProcessor(this.context.getBeanFactory()));
		this.context.register(Application.class, Locked.class);
		this.context.refresh();
		await().until(() -> {
			stock().get("tea", () -> 1);
			return stock().get("tea") != null;
		});
		this.member.connection.set(State.WATCH_BEHIND);
	}

	@AfterEach
	void stop() {
		this.context.close();
		this.other.close();
		this.otherClient.close();
		this.client.close();
		this.server.close();
	}

	@Test
	void lockedMethodSeesAnEvictionThatTheWatchNeverDelivers() {
		start(this.client, Duration.ofSeconds(1));
		evict();
		assertThat(readWithin("tea")).isEqualTo(2);
	}

	@Test
	void holderOfAnotherClientsLockSeesAnEvictionThatTheWatchNeverDelivers() throws InterruptedException {
		start(this.otherClient, Duration.ofSeconds(1));
		evict();
		assertThat(readWithinTheBeansLock()).isEqualTo(2);
	}

	@Test
	void holderSeesAnEvictionThatItsServerLacks() {
		start(this.client, Instances.STALENESS);
		this.member.fallBehind();
		evict();
		assertThat(readWithin("tea")).isEqualTo(2);
	}

	@ParameterizedTest
	@ValueSource(strings = { "tea", "milk tea", "tea water" })
	void waiterSeesWhatThePreviousHolderHasEvictedDuringTheWait(String names) throws Exception {
		assertSeesTheEvictionDuringItsWait(() -> readWithin(names.split(" ")));
	}

	@Test
	void waiterThatAlsoEntersALockAgainSeesTheEviction() throws Exception {
		assertSeesTheEvictionDuringItsWait(() -> this.context.getBean(Locked.class)
			.call(List.of("milk", "water"), () -> readWithin("milk", "tea", "water")));
	}

	@Test
	void waiterForTheBeansLockSeesTheEviction() throws Exception {
		assertSeesTheEvictionDuringItsWait(this::readWithinTheBeansLock);
	}

	/** The waiter's server has reached its token, but not the eviction. */
	private void assertSeesTheEvictionDuringItsWait(Callable<Object> waiter) throws Exception {
		start(this.client, Instances.STALENESS);
		FutureTask<Object> result = new FutureTask<>(waiter);
		try (KvOwnership previous = this.otherLocks.acquire("tea")) {
			Thread.startVirtualThread(result);
			await("a waiter").until(() -> this.otherLocks.queue(previous.name()).size() == 2);
			this.member.fallBehind();
			evict();
		}
		assertThat(result.get()).isEqualTo(2);
	}

	@Test
	void revisionOfALockInAnotherStoreProvesNothing() {
		try (KvServer second = KvServer.open(KvServerOptions.builder().build());
				KvClient secondClient = KvClient.builder(second.store()).build()) {
			start(secondClient, Instances.STALENESS);
			for (int i = 0; i < 10; i++) {
				this.server.store().put(Requests.put(Keys.of("unrelated"), Keys.of("1"), 0)).join();
			}
			this.member.fallBehind();
			evict();
			assertThat(readWithin("tea")).isEqualTo(2);
		}
	}

	private Cache stock() {
		return this.context.getBean(KvCacheManager.class).getCache("stock");
	}

	private void evict() {
		this.other.getCache("stock").evict("tea");
	}

	private Object read() {
		return requireNonNull(stock().get("tea", () -> 2));
	}

	private Object readWithin(String... names) {
		return this.context.getBean(Locked.class).call(List.of(names), this::read);
	}

	private Object readWithinTheBeansLock() throws InterruptedException {
		try (KvOwnership lock = this.context.getBean(KvLocks.class).acquire("tea")) {
			assertThat(lock.isHeld()).isTrue();
			return read();
		}
	}

	/**
	 * A member of a cluster that can fall behind, until it is asked for the last change
	 * with a linearizable read. The watches of locks are never delayed.
	 */
	private static final class Member extends ForwardingKvStore {

		private final KvStore store;

		private final FaultyConnection connection;

		/** The last change that this member knows while it is behind. */
		private volatile @Nullable RangeResponse known;

		Member(KvStore store) {
			this.store = store;
			this.connection = new FaultyConnection(store);
		}

		void fallBehind() {
			this.known = this.store.range(CHANGES).join();
		}

		@Override
		public CompletableFuture<RangeResponse> range(RangeRequest request) {
			RangeResponse stale = this.known;
			if (stale != null && request.getKey().equals(CHANGES.getKey())) {
				if (request.getSerializable()) {
					return CompletableFuture.completedFuture(stale);
				}
				this.known = null;
				this.connection.set(State.UP);
			}
			return super.range(request);
		}

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			return send.apply(this.connection);
		}

		@Override
		public Watch watch(WatchCreateRequest request, WatchListener listener) {
			return (request.getAwaitsLock() ? this.store : this.connection).watch(request, listener);
		}

	}

	@EnableCaching
	@ImportAutoConfiguration(KvCacheAutoConfiguration.class)
	static class Application {

	}

	static class Locked {

		@KvLocked("#names")
		Object call(List<String> names, Supplier<Object> work) {
			return work.get();
		}

	}

}

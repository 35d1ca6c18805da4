package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.spring.boot.internal.support.TransactionManagers;
import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import dev.kvserver.spring.cache.internal.view.CoherentCache.Caller;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.LoggingCacheErrorHandler;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Failures that Spring's interceptor cannot catch, such as those after a commit. */
class CacheFailureTests {

	@AutoClose
	private final Instances instances = new Instances(true);

	private final Instance one = this.instances.start();

	private final Instance other = this.instances.start();

	private final Cache cache = this.one.cache();

	private final Database database = new Database();

	private final TransactionTemplate transaction = new TransactionTemplate(this.database);

	private final List<RuntimeException> handled = new CopyOnWriteArrayList<>();

	@Test
	void lostResponseFailsNoChange() {
		AtomicReference<@Nullable Runnable> beforeLoss = new AtomicReference<>();
		Cache lossy = losingResponses(beforeLoss, true);
		beforeLoss.set(() -> {
		});
		lossy.put("a", "new");
		assertThat(beforeLoss.getAndSet(() -> {
		})).isNull();
		assertThat(this.other.afterTheBound().get("a", String.class)).isEqualTo("new");
		lossy.evict("a");
		assertThat(beforeLoss).hasNullValue();
		assertThat(this.other.afterTheBound().get("a")).isNull();
	}

	@Test
	void putWithoutAReceiptOverwritesNoNewerValue() {
		Cache lossy = losingResponses(new AtomicReference<>(() -> this.other.cache().put("a", "newer")), false);
		lossy.put("a", "older");
		assertThat(lossy.get("a")).isNull();
		assertThat(this.other.afterTheBound().get("a")).isNull();
	}

	/** The response to a write is lost if there is an action, which then runs once. */
	private Cache losingResponses(AtomicReference<@Nullable Runnable> beforeLoss, boolean receipts) {
		KvStore store = this.one.client().store();
		return this.instances.start(new ForwardingKvStore() {

			@Override
			public CompletableFuture<RangeResponse> range(RangeRequest request) {
				return store.range(receipts ? request : request.toBuilder().clearReceiptOf().build());
			}

			@Override
			protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
					Function<KvStore, CompletableFuture<T>> send) {
				boolean writes = request instanceof TxnRequest && !Requests.isRead(request);
				Runnable action = writes ? beforeLoss.getAndSet(null) : null;
				return (action == null) ? send.apply(store) : send.apply(store).thenApplyAsync((response) -> {
					action.run();
					throw new KvUnavailableException("lost", null);
				}, DaemonThreads.ASYNC);
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return store.watch(request, listener);
			}

		}, Duration.ofMinutes(1), () -> {
		}).cache();
	}

	@Test
	void outageFailsTheCallerButSkipsNoEvictionOrCallback() {
		List<String> keys = List.of("a", "b", "c");
		assertThatThrownBy(() -> this.transaction.executeWithoutResult((status) -> {
			this.cache.put("a", "new");
			this.cache.evict("b");
			CompletableFuture.runAsync(() -> keys.forEach((key) -> this.other.hold(key, "old")), DaemonThreads.ASYNC)
				.join();
			this.one.connection().set(State.DOWN);
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					CacheFailureTests.this.cache.evict("c");
				}

			});
		})).isInstanceOf(KvException.class);
		this.one.connection().set(State.UP);
		await("the evictions").until(() -> keys.stream().allMatch((key) -> this.other.cache().get(key) == null));
	}

	@Test
	void outageFailsTheCallerIfOnlyTheCommitItselfEvicts() {
		this.database.flush = () -> {
			this.cache.evict("a");
			this.one.connection().set(State.DOWN);
		};
		TransactionManagers beans = new TransactionManagers();
		beans.observe(this.database);
		requireNonNull(this.one.manager().transactions()).listenTo(beans);
		assertThatThrownBy(() -> this.transaction.execute((status) -> "unused")).isInstanceOf(KvException.class);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@Timeout(60)
	void silentStoreFailsAChangeAtItsTimeout(boolean interrupted) {
		Instance silent = this.instances.start(Instances.SHORT_TIMEOUT);
		silent.connection().set(State.SILENT);
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
		Throwable failure = catchThrowable(() -> silent.cache().evict("a"));
		assertThat(Thread.interrupted()).isEqualTo(interrupted);
		assertThat(failure).isInstanceOf(KvTimeoutException.class);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@Timeout(60)
	void silentStoreFailsEachRequestOfACommitAtItsTimeout(boolean interrupted) {
		Instance silent = startWithoutLateResponses();
		beLenient(silent);
		this.transaction.executeWithoutResult((status) -> {
			silent.cache().evict("a");
			silent.cache().evict("b");
			silent.cache().put("c", "new");
			silent.connection().set(State.SILENT);
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		});
		assertThat(Thread.interrupted()).isEqualTo(interrupted);
		assertThat(this.handled).hasSize(3).hasOnlyElementsOfType(KvTimeoutException.class);
	}

	/** Its requests are answered before their short timeout begins. */
	private Instance startWithoutLateResponses() {
		KvStore store = this.one.client().store();
		return this.instances.start(new ForwardingKvStore() {

			@Override
			protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
					Function<KvStore, CompletableFuture<T>> send) {
				return completedFuture(Futures.detached(() -> send.apply(store)).join());
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return store.watch(request, listener);
			}

		}, Instances.SHORT_TIMEOUT, () -> {
		});
	}

	@Test
	void handlerGetsTheFailuresAfterACommit() {
		beLenient(this.one);
		this.transaction.executeWithoutResult((status) -> {
			this.cache.evict("c");
			this.one.connection().set(State.DOWN);
		});
		assertThat(this.handled).singleElement().isInstanceOf(KvException.class);
	}

	@Test
	void valueThatIsTooLargeIsNoFailureWithAnyHandler() {
		beLenient(this.one);
		((CoherentCache) this.cache).forInvocation(Caller.PUT, true).put("b", new byte[1_700_000]);
		assertThat(this.cache.get("b", byte[].class)).hasSize(1_700_000);
		assertThat(this.handled).isEmpty();
	}

	@Test
	void unknownOutcomeEvicts() {
		this.one.hold("a", "old");
		this.database.disconnected = true;
		assertThatThrownBy(() -> this.transaction.executeWithoutResult((status) -> this.cache.put("a", "new")))
			.isInstanceOf(TransactionSystemException.class);
		assertThat(this.cache.get("a")).isNull();
	}

	@Test
	void handlerDecidesAboutALoadedValueThatCannotBeStored() {
		Object value = new Object();
		assertThatThrownBy(() -> this.cache.get("a", () -> value)).hasStackTraceContaining("Serializable");
		beLenient(this.one);
		assertThat(this.cache.get("a", () -> value)).isSameAs(value);
		assertThat(this.cache.retrieve("b", () -> completedFuture(value))).isCompletedWithValue(value);
		assertThat(this.handled).hasSize(2);
	}

	@Test
	void handlerGetsTheFailureOfAChangeThatDoesNotBlock() {
		beLenient(this.one);
		this.one.connection().set(State.DOWN);
		this.one.nonBlocking().evict("a");
		await("the handler").until(() -> !this.handled.isEmpty());
		assertThat(this.handled).singleElement().isInstanceOf(KvException.class);
	}

	private void beLenient(Instance instance) {
		instance.manager().setErrorHandler(() -> new LoggingCacheErrorHandler() {

			@Override
			protected void logCacheError(Supplier<String> message, RuntimeException failure) {
				CacheFailureTests.this.handled.add(failure);
			}

		});
	}

	/** Has Spring's sequence of callbacks, and no data. */
	@SuppressWarnings("serial")
	private static final class Database extends AbstractPlatformTransactionManager {

		private boolean disconnected;

		/** Runs within the commit, like a listener of JPA. */
		private Runnable flush = () -> {
		};

		@Override
		protected Object doGetTransaction() {
			return this;
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
			this.flush.run();
			if (this.disconnected) {
				throw new TransactionSystemException("no response");
			}
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

	}

}

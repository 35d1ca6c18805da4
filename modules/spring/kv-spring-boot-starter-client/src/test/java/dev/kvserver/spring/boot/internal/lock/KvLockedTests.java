package dev.kvserver.spring.boot.internal.lock;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;

import dev.kvserver.api.KvException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.lock.HiddenLockedMethod;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import dev.kvserver.spring.boot.lock.KvLocked;
import kotlinx.coroutines.flow.SharedFlow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import reactor.core.publisher.Mono;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;

/** The annotation without transactions, which the JDBC starter tests on databases. */
@Timeout(120)
class KvLockedTests {

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final ApplicationContextRunner empty = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class))
		.withPropertyValues("kv.leader.identity=blue", "kv.client.request-timeout=30s");

	private final ApplicationContextRunner runner = this.empty.withBean("stock", Stock.class);

	@AfterEach
	void stop() {
		this.threads.shutdownNow();
	}

	private static List<String> held(ApplicationContext context) {
		return context.getBean(KvLocks.class).held().stream().map(KvOwnership::name).toList();
	}

	@Test
	void nameIsAnExpressionOverTheArguments() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			assertThat(stock.reserve("tea", () -> held(context))).containsExactly("stock/tea");
			assertThat(stock.named(7, () -> held(context))).containsExactly("7");
			assertThat(stock.conventions("a", () -> held(context))).containsExactly("conventions-a-a-a-Stock-shop");
			assertThat(stock.inherited("a", () -> held(context))).containsExactly("inherited/a");
			assertThat(stock.composed(() -> held(context))).containsExactly("composed");
			String code = "' + T(System).exit(1) + '#{1}${a}";
			assertThat(stock.reserve(code, () -> held(context))).containsExactly("stock/" + code);
			assertThat(held(context)).isEmpty();
		});
	}

	@ParameterizedTest
	@CsvSource(value = { "null", "''" }, nullValues = "null")
	void missingNameFailsBeforeTheMethodRuns(@Nullable String name) {
		this.runner.run((context) -> assertThatIllegalArgumentException()
			.isThrownBy(() -> context.getBean(Stock.class).named(name, KvLockedTests::neverRuns))
			.withMessageContainingAll("Stock.named", "null or empty"));
	}

	private static Object neverRuns() {
		throw new AssertionError("The method has run");
	}

	@Test
	void threadEntersALockThatItHolds() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			Lock lock = context.getBean(KvLocks.class).lock("stock/tea");
			stock.reserve("tea", () -> {
				stock.reserve("tea", () -> null);
				assertThat(lock.tryLock()).isTrue();
				return null;
			});
			assertThat(stock.reserve("tea", () -> held(context))).containsExactly("stock/tea");
			lock.unlock();
			assertThat(held(context)).isEmpty();
		});
	}

	@Test
	void callWithSeveralNamesOnlyReleasesThoseThatItHasAcquired() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			stock.all(List.of("b", "d"), () -> {
				assertThat(stock.all(List.of("a", "b", "c"), () -> held(context))).containsOnly("a", "b", "c", "d");
				assertThat(held(context)).containsOnly("b", "d");
				return null;
			});
			assertThat(context.getBean(KvClient.class).getAll("locks/")).isEmpty();
		});
	}

	@Test
	void methodDoesNotRunIfALockIsLostDuringTheWaitForAnother() {
		this.runner.run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class);
			KvOwnership taken = locks.acquire("b");
			Future<?> call = this.threads
				.submit(() -> context.getBean(Stock.class).all(List.of("a", "b"), KvLockedTests::neverRuns));
			await().until(() -> held(context).contains("a"));
			context.getBean(KvClient.class).deleteAll("locks/a/");
			await().until(() -> !held(context).contains("a"));
			taken.close();
			assertThat(catchThrowable(call::get)).cause()
				.isInstanceOf(KvLockLostException.class)
				.hasMessageContaining("'a'");
			assertThat(held(context)).isEmpty();
		});
	}

	@Test
	void exceptionOfTheMethodReleasesTheLock() {
		this.runner.run((context) -> {
			assertThatIllegalStateException().isThrownBy(() -> context.getBean(Stock.class).reserve("tea", () -> {
				throw new IllegalStateException();
			}));
			assertThat(context.getBean(KvLocks.class).queue("stock/tea")).isEmpty();
		});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void endOfTheWaitNamesTheLockAndOnlyLogsItsHolder(CapturedOutput log) {
		try (RemoteServer server = new RemoteServer(null)) {
			ApplicationContextRunner instance = this.runner.withPropertyValues("kv.server.mode=external",
					"kv.client.endpoints=" + server.endpoint());
			instance.run((blue) -> instance.withPropertyValues("kv.leader.identity=green").run((green) -> {
				try (KvOwnership lock = green.getBean(KvLocks.class).acquire("busy")) {
					assertThatExceptionOfType(KvLockTimeoutException.class)
						.isThrownBy(() -> blue.getBean(Stock.class).named("busy", KvLockedTests::neverRuns))
						.withMessage("The lock 'busy' was not acquired within 50ms");
					assertThat(log)
						.contains("'busy' was not acquired within 50ms. It is held by 'green' with the token "
								+ lock.token());
				}
			}));
		}
	}

	@Test
	void callsThatTakeTwoLocksInOppositeOrderDoNotHang() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			CyclicBarrier both = new CyclicBarrier(2);
			List<Callable<Throwable>> calls = List.of(() -> crosswise(stock, "a", "b", both),
					() -> crosswise(stock, "b", "a", both));
			assertThat(this.threads.invokeAll(calls)).extracting(Future::get)
				.hasAtLeastOneElementOfType(KvLockTimeoutException.class);
			assertThat(held(context)).isEmpty();
		});
	}

	private static Throwable crosswise(Stock stock, String first, String second, CyclicBarrier both) {
		return catchThrowable(() -> stock.reserve(first, () -> {
			both.await();
			return stock.named("stock/" + second, () -> null);
		}));
	}

	@Test
	void interruptEndsTheWait() {
		this.runner.run((context) -> {
			Thread.currentThread().interrupt();
			assertThatExceptionOfType(KvException.class)
				.isThrownBy(() -> context.getBean(Stock.class).reserve("tea", KvLockedTests::neverRuns));
			assertThat(Thread.interrupted()).isTrue();
		});
	}

	@Test
	void cancelledWaitNamesTheLock() {
		this.runner.run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class);
			KvOwnership taken = new KvLocks(context.getBean(KvClient.class)).acquire("stock/tea");
			for (Callable<?> waiter : List.<Callable<?>>of(() -> locks.acquire("stock/tea"),
					Executors.callable(locks.lock("stock/tea")::lock),
					() -> context.getBean(Stock.class).reserve("tea", KvLockedTests::neverRuns))) {
				Future<Throwable> call = this.threads.submit(() -> catchThrowable(waiter::call));
				await().until(() -> locks.queue(taken.name()).size() == 2);
				locks.cancelWaiters();
				assertThat(call.get()).isInstanceOf(CancellationException.class)
					.hasMessage("The wait for 'stock/tea' was cancelled");
				await().until(() -> locks.queue(taken.name()).size() == 1);
			}
		});
	}

	@Test
	void lostLockInterruptsTheMethod() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			assertThatExceptionOfType(KvLockLostException.class).isThrownBy(() -> stock.reserve("tea", () -> {
				this.threads.execute(() -> deleteLocks(context));
				new CountDownLatch(1).await();
				return null;
			})).withMessageContaining("'stock/tea'").withCauseInstanceOf(InterruptedException.class);
			assertThat(stock.reserve("tea", () -> "again")).isEqualTo("again");
		});
	}

	@Test
	void callerLearnsOfALossThatTheMethodIgnores() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			assertThatExceptionOfType(KvLockLostException.class).isThrownBy(() -> stock.reserve("tea", () -> {
				CompletableFuture<Void> lost = new CompletableFuture<>();
				context.getBean(KvLocks.class).held().get(0).onLost(() -> lost.complete(null));
				this.threads.execute(() -> deleteLocks(context));
				lost.join();
				assertThat(Thread.currentThread().isInterrupted()).isTrue();
				return "ignored";
			})).withNoCause();
			assertThat(Thread.interrupted()).isFalse();
		});
	}

	@Test
	void lostLockCannotBeEnteredAgain() {
		this.runner.run((context) -> {
			Stock stock = context.getBean(Stock.class);
			Lock lock = context.getBean(KvLocks.class).lock("stock/tea");
			assertThat(lock.tryLock()).isTrue();
			stock.reserve("tea", () -> null);
			// The call has ended, so this loss does not interrupt its thread.
			context.getBean(KvLocks.class).releaseAll();
			assertThatExceptionOfType(KvLockLostException.class)
				.isThrownBy(() -> stock.reserve("tea", KvLockedTests::neverRuns));
		});
	}

	private static void deleteLocks(ApplicationContext context) {
		context.getBean(KvClient.class).deleteAll("locks/");
	}

	@Test
	void asyncMethodHoldsTheLockOnItsOwnThread() {
		this.runner.withUserConfiguration(Advice.class).run((context) -> {
			BlockingQueue<List<String>> seen = new LinkedBlockingQueue<>();
			KvOwnership taken = context.getBean(KvLocks.class).acquire("later");
			context.getBean(Stock.class).later(() -> seen.add(held(context)));
			taken.close();
			assertThat(seen.take()).containsExactly("later");
		});
	}

	@Test
	void eachAttemptOfARetryTakesTheLockAnew() {
		this.runner.withUserConfiguration(Advice.class).run((context) -> {
			BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
			assertThatIllegalStateException().isThrownBy(() -> context.getBean(Stock.class).retried(() -> {
				tokens.add(context.getBean(KvLocks.class).held().get(0).token());
				throw new IllegalStateException();
			}));
			assertThat(tokens).hasSize(3).doesNotHaveDuplicates();
		});
	}

	@Test
	void callThatIsSkippedInAFollowerTakesNoLock() {
		try (RemoteServer server = new RemoteServer(null)) {
			ApplicationContextRunner instance = this.empty.withBean(Job.class)
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + server.endpoint());
			instance.run((leader) -> {
				await().until(() -> leader.getBean(KvLeadership.class).leadership("job") != null);
				instance.run((follower) -> assertThat(
						leader.getBean(Job.class).run(() -> follower.getBean(Job.class).run(KvLockedTests::neverRuns)))
					.isNull());
			});
		}
	}

	@Test
	void locksOutliveTheBeansThatUseThem() {
		this.runner
			.run((context) -> assertThat(context.getBeanFactory().getDependentBeans("kvLocks")).contains("stock"));
	}

	@ParameterizedTest
	@CsvSource(quoteCharacter = '"', value = { "Malformed, not a valid expression", "Blank, not a valid expression",
			"Misspelled, no argument #itme", "Unquoted, 'prices' with the quotes", "NegativeWait, maxWait",
			"WaitWithoutUnit, Write '30ms'", "UnknownWait, 'soon' is not a valid duration", "Reactive, a reactive type",
			"Later, a future", "KotlinFlow, a reactive type", "Private, private", "Static, static", "Final, final" })
	void methodThatCannotBeLockedFailsTheStart(String bean, String reason) throws ClassNotFoundException {
		this.empty.withBean(Class.forName(getClass().getName() + "$" + bean))
			.run((context) -> assertThat(context).getFailure()
				.cause()
				.hasMessageContainingAll("@KvLocked method", bean + ".run(", reason));
	}

	@Test
	void methodThatIsHiddenInAnotherPackageFailsTheStart() {
		this.empty.withBean(Heir.class)
			.run((context) -> assertThat(context).getFailure().cause().hasMessageContaining("public or protected"));
	}

	static class Heir extends HiddenLockedMethod {

	}

	interface Inherited {

		@KvLocked("'inherited/' + #item")
		<T> T inherited(String item, Callable<T> work) throws Exception;

	}

	@KvLocked("'composed'")
	@Retention(RetentionPolicy.RUNTIME)
	@interface Composed {

	}

	public static class Stock implements Inherited {

		@KvLocked("'stock/' + #item")
		<T> T reserve(String item, Callable<T> work) throws Exception {
			return work.call();
		}

		@KvLocked(value = "#name", maxWait = "${stock.wait:50ms}")
		<T> T named(@Nullable Object name, Callable<T> work) throws Exception {
			return work.call();
		}

		@KvLocked(value = "#names", maxWait = "2m")
		<T> T all(List<String> names, Callable<T> work) throws Exception {
			return work.call();
		}

		@KvLocked("methodName + '-' + #p0 + '-' + #a0 + '-' + #root.args[0] + '-' + targetClass.simpleName + '-' "
				+ "+ @stock.region")
		<T> T conventions(String item, Callable<T> work) throws Exception {
			return work.call();
		}

		public String getRegion() {
			return "shop";
		}

		@Override
		public <T> T inherited(String item, Callable<T> work) throws Exception {
			return work.call();
		}

		@Composed
		<T> T composed(Callable<T> work) throws Exception {
			return work.call();
		}

		@Async
		@KvLocked("'later'")
		void later(Runnable work) {
			work.run();
		}

		@KvLocked("'retried'")
		@Retryable(maxRetries = 2, delay = 0)
		void retried(Runnable work) {
			work.run();
		}

	}

	@EnableAsync(proxyTargetClass = true)
	@EnableResilientMethods(proxyTargetClass = true)
	static class Advice {

	}

	static class Job {

		@KvLeaderOnly("job")
		@KvLocked(value = "'job'", maxWait = "0")
		@Nullable Object run(Callable<@Nullable Object> work) throws Exception {
			return work.call();
		}

	}

	static class Malformed {

		@KvLocked("'stock/ + #p0")
		void run(String item) {
		}

	}

	static class Blank {

		@KvLocked("")
		void run() {
		}

	}

	static class Misspelled {

		@KvLocked("'stock/' + #itme.trim()")
		void run(String item) {
		}

	}

	static class Unquoted {

		@KvLocked("prices")
		void run() {
		}

	}

	static class NegativeWait {

		@KvLocked(value = "'a'", maxWait = "-1s")
		void run() {
		}

	}

	static class WaitWithoutUnit {

		@KvLocked(value = "'a'", maxWait = "${stock.wait:30}")
		void run() {
		}

	}

	static class UnknownWait {

		@KvLocked(value = "'a'", maxWait = "soon")
		void run() {
		}

	}

	static class Reactive {

		@KvLocked("'a'")
		Mono<String> run() {
			return Mono.empty();
		}

	}

	static class KotlinFlow {

		@KvLocked("'a'")
		SharedFlow<String> run() {
			throw new UnsupportedOperationException();
		}

	}

	static class Later {

		@KvLocked("'a'")
		Future<String> run() {
			return new CompletableFuture<>();
		}

	}

	static class Private {

		@KvLocked("'a'")
		@SuppressWarnings("UnusedMethod")
		private void run() {
		}

	}

	static class Static {

		@KvLocked("'a'")
		static void run() {
		}

	}

	static class Final {

		@KvLocked("'a'")
		final void run() {
		}

	}

}

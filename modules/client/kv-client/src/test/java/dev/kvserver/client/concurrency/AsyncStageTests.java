package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.lease.KvOwnership;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The threads that run the stages of {@link KvLocks#acquireAsync}. */
class AsyncStageTests {

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer();

	private final UnreliableStore line = new UnreliableStore(new PromptStore(this.server.server().store()));

	private final ExecutorService listeners = Executors.newSingleThreadExecutor();

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), this.timer)
		.executor(this.listeners)
		.build();

	private final KvLocks locks = new KvLocks(this.client);

	@AfterEach
	void stop() {
		this.client.close();
		this.listeners.shutdown();
		this.server.close();
	}

	private CompletableFuture<Thread> threadOfStage() {
		return this.locks.acquireAsync("a").thenApply((lock) -> Thread.currentThread());
	}

	@Test
	void stageDoesNotRunInTheUnlockOfThePreviousHolder() throws Exception {
		Lock lock = this.locks.lock("a");
		assertThat(lock.tryLock()).isTrue();
		CompletableFuture<Thread> stage = threadOfStage();
		lock.unlock();
		assertThat(stage.get(30, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
	}

	@Test
	void stageDoesNotRunOnTheTimerAfterARetry() throws Exception {
		this.line.cut();
		CompletableFuture<Thread> stage = threadOfStage();
		this.line.restore();
		this.timer.advance(Duration.ofSeconds(5));
		assertThat(stage.get(30, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
	}

	@Test
	void requestIsGrantedAfterTheExecutorWasShutDown() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		CompletableFuture<KvOwnership> next = this.locks.acquireAsync("a");
		this.listeners.shutdown();
		first.close();
		assertThat(next.get(30, TimeUnit.SECONDS).isHeld()).isTrue();
	}

	@Test
	void listenerThatWaitsForALockNeedsNoSecondThread() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		Thread listener = this.listeners.submit(Thread::currentThread).get();
		CompletableFuture<Void> began = new CompletableFuture<>();
		var next = this.listeners.submit(() -> {
			began.complete(null);
			return this.locks.acquire("a");
		});
		began.join();
		await().until(() -> listener.getState() == Thread.State.WAITING);
		first.close();
		assertThat(next.get(30, TimeUnit.SECONDS).isHeld()).isTrue();
	}

	/** Responds before the call returns, as an embedded server often does. */
	private static final class PromptStore extends ForwardingStore {

		PromptStore(KvStore store) {
			super(store);
		}

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			CompletableFuture<T> response = BlockingCall.outside(() -> super.call(method, request, send));
			response.handle((result, failure) -> true).join();
			return response;
		}

	}

}

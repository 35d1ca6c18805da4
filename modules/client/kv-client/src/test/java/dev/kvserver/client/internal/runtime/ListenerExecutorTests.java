package dev.kvserver.client.internal.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An executor of the application that rejects some tasks.
 */
class ListenerExecutorTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final TestServer server = new TestServer();

	private final ExecutorService thread = Executors.newSingleThreadExecutor();

	private final Semaphore refused = new Semaphore(0);

	private volatile boolean full;

	@AfterEach
	void stop() {
		this.server.close();
		this.thread.shutdownNow();
	}

	private void runUnlessFull(Runnable task) {
		if (this.full) {
			this.refused.release();
			throw new RejectedExecutionException("on purpose");
		}
		this.thread.execute(task);
	}

	/** Rejects tasks as soon as all accepted ones are done. */
	private void fill() throws Exception {
		this.thread.submit(() -> this.full = true).get(30, TimeUnit.SECONDS);
		this.refused.drainPermits();
	}

	private void awaitRefusals(int count) throws InterruptedException {
		assertThat(this.refused.tryAcquire(count, 30, TimeUnit.SECONDS)).isTrue();
	}

	@Test
	void watchLosesNoEventsWhileTasksAreRejected() throws Exception {
		EventLog log = new EventLog();
		Duration soon = Duration.ofMillis(1);
		try (KvClient client = this.server
			.client((settings) -> settings.executor(this::runUnlessFull).backoff(soon, soon))) {
			this.full = true;
			KvWatch watch = client.watch(KvWatchRequest.prefix("p/"), log);
			awaitRefusals(3);
			this.full = false;
			watch.started().get(30, TimeUnit.SECONDS);
			for (int round = 0; round < 3; round++) {
				fill();
				for (int i = 0; i < 100; i++) {
					this.server.server().store().put("p/a", ByteString.copyFromUtf8(round + " " + i), TIMEOUT);
				}
				awaitRefusals(3);
				assertThat(log.events).isEmpty();
				this.full = false;
				for (int i = 0; i < 100; i++) {
					assertThat(log.next().text()).isEqualTo(round + " " + i);
				}
			}
			assertThat(watch.isRunning()).isTrue();
		}
	}

	@Test
	void lossOfALeaseIsReportedWhenATaskIsAccepted() {
		VirtualTimer timer = new VirtualTimer();
		List<KvLease> lost = new ArrayList<>();
		List<Runnable> submitted = new ArrayList<>();
		KvClient client = ClientInternals.withTimer(KvClient.builder(this.server.server().store()), timer)
			.executor((task) -> {
				submitted.add(task);
				if (submitted.size() < 4) {
					throw new RejectedExecutionException("on purpose");
				}
				task.run();
			})
			.build();
		KvLease lease = client.lease(Duration.ofSeconds(9), lost::add);
		this.server.server().store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.id()).build()).join();
		timer.advance(Duration.ofSeconds(3));
		assertThat(lease.isAlive()).isFalse();
		assertThat(lost).isEmpty();
		timer.advance(Duration.ofSeconds(9));
		assertThat(lost).containsExactly(lease);
		assertThat(submitted).hasSize(4);
		client.close();
	}

	@Test
	void noTaskIsSubmittedAfterTheClientWasClosed() {
		VirtualTimer timer = new VirtualTimer();
		KvClient client = ClientInternals.withTimer(KvClient.builder(this.server.server().store()), timer)
			.executor(this::runUnlessFull)
			.build();
		this.full = true;
		client.watch(KvWatchRequest.key("a"), new EventLog());
		client.close();
		this.refused.drainPermits();
		timer.advance(Duration.ofMinutes(1));
		assertThat(this.refused.availablePermits()).isZero();
		assertThat(timer.waiting()).isZero();
	}

	/** Listeners in Kotlin can throw them without a declaration. */
	@Test
	void checkedExceptionDoesNotStopLaterTasks() {
		Executor executor = new ListenerExecutor(Runnable::run, new VirtualTimer(), Duration.ZERO, Duration.ZERO)
			.sequential();
		List<String> done = new ArrayList<>();
		executor.execute(() -> {
			done.add("first");
			throw ListenerExecutorTests.<RuntimeException>undeclared(new IOException("expected"));
		});
		executor.execute(() -> done.add("second"));
		assertThat(done).containsExactly("first", "second");
	}

	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" })
	private static <E extends Throwable> E undeclared(Throwable failure) throws E {
		throw (E) failure;
	}

}

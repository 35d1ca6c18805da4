package dev.kvserver.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** A small queue whose events are tasks. */
class EngineQueueTests {

	private static final String THREAD = "queue-of-a-test";

	private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

	/** The names of the threads that have processed events. */
	private final BlockingQueue<String> threads = new LinkedBlockingQueue<>();

	private final EngineQueue queue = new EngineQueue(THREAD, AtomicReference::new, 64, (event, sequence, end) -> {
		requireNonNull(task(event).get()).run();
		return true;
	}, () -> false, this.failures::add);

	@AfterEach
	void close() {
		this.queue.close();
	}

	@SuppressWarnings("unchecked") // created above
	private static AtomicReference<Runnable> task(Object event) {
		return (AtomicReference<Runnable>) event;
	}

	private void add(Runnable task) {
		this.queue.events().publishEvent((event, sequence) -> task(event).set(task));
	}

	private void addReport() {
		add(() -> this.threads.add(Thread.currentThread().getName()));
	}

	private static void awaitSleep() {
		Conditions.await("the thread to sleep", () -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.anyMatch((thread) -> thread.getName().equals(THREAD) && thread.getState() == Thread.State.WAITING));
	}

	@Test
	void eventsAreProcessedByTheThreadOfTheQueueUnlessTheCallerDoesIt() throws Exception {
		awaitSleep();
		this.queue.processAfter(this::addReport);
		assertThat(this.threads.poll()).isEqualTo(Thread.currentThread().getName());
		addReport();
		assertThat(this.threads.take()).isEqualTo(THREAD);
	}

	@Test
	void callerDoesNotWaitForAnEarlierEvent() throws Exception {
		CountDownLatch begun = new CountDownLatch(1);
		CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
		add(() -> {
			begun.countDown();
			mayEnd.join();
		});
		begun.await();
		this.queue.processAfter(this::addReport);
		assertThat(this.threads).isEmpty();
		mayEnd.complete(true);
		assertThat(this.threads.take()).isEqualTo(THREAD);
	}

	/** The task may wait for a lock of a thread that waits for its own event. */
	@Test
	void eventsOfOthersAreProcessedWhileTheTaskOfACallerRuns() {
		awaitSleep();
		CompletableFuture<Boolean> processed = new CompletableFuture<>();
		this.queue.processAfter(() -> {
			new Thread(() -> add(() -> processed.complete(true))).start();
			assertThat(processed.join()).isTrue();
		});
	}

	@Test
	void eventThatAHandlerAddsIsProcessedAfterIt() throws Exception {
		awaitSleep();
		this.queue.processAfter(() -> add(() -> {
			this.queue.processAfter(this::addReport);
			this.threads.add("handler");
		}));
		assertThat(List.of(this.threads.take(), this.threads.take())).containsExactly("handler", THREAD);
	}

	@Test
	void exceptionOfTheHandlerIsReported() throws Exception {
		IllegalStateException failure = new IllegalStateException();
		this.queue.processAfter(() -> add(() -> {
			throw failure;
		}));
		assertThat(this.failures.take()).isSameAs(failure);
	}

	/** Each thread waits for its events, so a missed wake-up would stop it. */
	@Test
	void eventsOfManyThreadsAreProcessedOneAtATime() {
		List<Integer> processed = new ArrayList<>();
		List<CompletableFuture<Void>> callers = IntStream.range(0, 4)
			.mapToObj((caller) -> CompletableFuture.runAsync(() -> addMany(processed),
					(task) -> new Thread(task).start()))
			.toList();
		callers.forEach(CompletableFuture::join);
		assertThat(processed).isEqualTo(IntStream.range(0, 20_000).boxed().toList());
		assertThat(this.failures).isEmpty();
	}

	/** For a second, adds each event at about the time when the thread goes to sleep. */
	@Test
	void eventThatIsAddedWhileTheThreadGoesToSleepIsProcessed() {
		AtomicInteger processed = new AtomicInteger();
		Runnable task = processed::incrementAndGet;
		long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
		for (int added = 1; System.nanoTime() - end < 0; added++) {
			add(task);
			int expected = added;
			for (int i = 0; i < 10_000 && processed.get() < expected; i++) {
				Thread.onSpinWait();
			}
			Conditions.await("an event", () -> processed.get() == expected);
			for (int i = added % 8; i > 0; i--) {
				Thread.onSpinWait();
			}
		}
	}

	private void addMany(List<Integer> processed) {
		for (int i = 0; i < 5_000; i++) {
			CompletableFuture<Boolean> done = new CompletableFuture<>();
			Runnable adding = () -> add(() -> done.complete(processed.add(processed.size())));
			if (i % 3 == 0) {
				adding.run();
			}
			else {
				this.queue.processAfter(adding);
			}
			done.join();
		}
	}

}

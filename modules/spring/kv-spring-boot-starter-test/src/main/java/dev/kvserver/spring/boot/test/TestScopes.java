package dev.kvserver.spring.boot.test;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import org.jspecify.annotations.Nullable;

/** The scopes of the tests, by thread. Thread-safe. */
final class TestScopes {

	private final TestScope shared;

	@SuppressWarnings("ThreadLocalUsage") // there is one per server
	private final ThreadLocal<@Nullable TestScope> bound = new ThreadLocal<>();

	private final AtomicLong count = new AtomicLong();

	/** The scopes of the running tests. Guarded by this. */
	private final Set<TestScope> active = new HashSet<>();

	private final Namespace namespace;

	private final KvStore store;

	TestScopes(Namespace namespace, KvStore store) {
		this.store = store;
		this.shared = new TestScope("", store);
		this.namespace = namespace;
	}

	/** Returns the scope of threads that do not belong to a test. */
	TestScope shared() {
		return this.shared;
	}

	TestScope current() {
		TestScope scope = this.bound.get();
		return (scope != null) ? scope : this.shared;
	}

	/** Whether the calling thread runs a test method. */
	boolean isTest() {
		return this.bound.get() != null;
	}

	/** Wraps a task to run it in the scope of the calling thread, on any thread. */
	Runnable keep(Runnable task) {
		TestScope scope = this.bound.get();
		return () -> run(scope, task);
	}

	/** Wraps a future to run dependent stages in the scope of the calling thread. */
	<T> CompletableFuture<T> keep(CompletableFuture<T> response) {
		if (response.isDone()) {
			return response;
		}
		CompletableFuture<T> kept = new CompletableFuture<>();
		TestScope scope = this.bound.get();
		Futures.onDone(response, (value, failure) -> run(scope, () -> Futures.complete(kept, value, failure)));
		return kept;
	}

	/**
	 * Returns the scope of the calling thread's test, or {@code null} if there is none.
	 */
	@Nullable TestScope bound() {
		return this.bound.get();
	}

	/** Runs a task in a scope, {@code null} for none. */
	void run(@Nullable TestScope scope, Runnable task) {
		TestScope before = this.bound.get();
		this.bound.set(scope);
		try {
			task.run();
		}
		finally {
			this.bound.set(before);
		}
	}

	/**
	 * Runs a task unless another test is running. No test can begin while the task runs.
	 */
	synchronized void runIfOnlyTest(Runnable task) {
		if (this.active.equals(Set.of(current()))) {
			task.run();
		}
	}

	/** Called when a test begins on the calling thread. */
	synchronized TestScope begin() {
		TestScope scope = (this.namespace == Namespace.SHARED) ? this.shared
				: new TestScope("test-" + this.count.incrementAndGet() + "/", this.store);
		this.bound.set(scope);
		this.active.add(scope);
		return scope;
	}

	/** Called when the test of the calling thread has ended. */
	synchronized void end() {
		this.active.remove(current());
		this.bound.remove();
	}

}

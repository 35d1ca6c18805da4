package dev.kvserver.spring.boot.internal.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;

/** The threads and subscriptions that run work of the leader. Thread-safe. */
final class LeaderTasks {

	/** The working threads, and the leadership each began under. Guarded by this. */
	private final Map<Thread, KvOwnership> threads = new HashMap<>();

	/** The working threads that this object has interrupted. Guarded by this. */
	private final Set<Thread> interrupted = new HashSet<>();

	/** The actions that cancel the active subscriptions; guarded by this. */
	private final Set<Runnable> subscriptions = new HashSet<>();

	/**
	 * Completes when the active work has ended, if anybody has asked; guarded by this.
	 */
	private @Nullable CompletableFuture<Void> end;

	/**
	 * Adds a subscription if this instance is the leader.
	 * @param leadership as for {@link #run}
	 * @param cancel cancels the subscription, called by {@link #interrupt}
	 * @return the leadership if the subscription was added, in which case {@link #remove}
	 * must be called when it ends
	 */
	synchronized @Nullable KvOwnership add(Supplier<@Nullable KvOwnership> leadership, Runnable cancel) {
		KvOwnership current = leadership.get();
		return (current != null && this.subscriptions.add(cancel)) ? current : null;
	}

	void remove(Runnable cancel) {
		removeWork(() -> this.subscriptions.remove(cancel));
	}

	/**
	 * Runs work on the calling thread if this instance is the leader. During a hand-over,
	 * only work that is nested in running work can start.
	 * @param leadership provides the leadership, {@code null} if there is none; called
	 * while holding this object's lock, so that work is either started before
	 * {@link #interrupt} or not at all
	 * @param work the work
	 */
	<E extends Throwable> void run(Supplier<@Nullable KvOwnership> leadership, Work<E> work) throws E {
		boolean outermost;
		KvOwnership current;
		synchronized (this) {
			KvOwnership outer = this.threads.get(Thread.currentThread());
			current = (outer != null && outer.isHeld()) ? outer : leadership.get();
			if (current == null) {
				return;
			}
			outermost = this.threads.putIfAbsent(Thread.currentThread(), current) == null;
		}
		try {
			work.run(current);
		}
		finally {
			if (outermost) {
				excludeCurrentThread();
			}
		}
	}

	/** Removes the calling thread, which is no longer waited for or interrupted. */
	void excludeCurrentThread() {
		removeWork(() -> {
			this.threads.remove(Thread.currentThread());
			this.interrupted.remove(Thread.currentThread());
		});
	}

	private void removeWork(Runnable removal) {
		CompletableFuture<Void> reached;
		synchronized (this) {
			removal.run();
			notifyAll();
			if (this.end == null || isActive()) {
				return;
			}
			reached = this.end;
			this.end = null;
		}
		// The work's own thread may be interrupted.
		Thread.startVirtualThread(() -> reached.complete(null));
	}

	/** Returns a future that completes as soon as no work is active. */
	synchronized CompletableFuture<?> ended() {
		if (!isActive()) {
			return CompletableFuture.completedFuture(null);
		}
		if (this.end == null) {
			this.end = new CompletableFuture<>();
		}
		return this.end;
	}

	/** Whether the calling thread runs work. */
	synchronized boolean isRunningHere() {
		return this.threads.containsKey(Thread.currentThread());
	}

	/** Whether {@link #interrupt} has interrupted the work of the calling thread. */
	synchronized boolean wasInterruptedHere() {
		return this.interrupted.contains(Thread.currentThread());
	}

	/** Interrupts all threads, and cancels all subscriptions. */
	void interrupt() {
		List<Runnable> cancellations;
		synchronized (this) {
			this.interrupted.addAll(this.threads.keySet());
			this.threads.keySet().forEach(Thread::interrupt);
			cancellations = List.copyOf(this.subscriptions);
		}
		cancellations.forEach(Runnable::run);
	}

	synchronized boolean isActive() {
		return !this.threads.isEmpty() || !this.subscriptions.isEmpty();
	}

	/**
	 * Waits for the end of all active work.
	 * @param limit the maximum time to wait
	 */
	synchronized void awaitEnd(Duration limit) {
		long nanos = TimeUnit.NANOSECONDS.convert(limit);
		long deadline = System.nanoTime() + nanos;
		try {
			for (long left = nanos; isActive() && left > 0; left = deadline - System.nanoTime()) {
				TimeUnit.NANOSECONDS.timedWait(this, left);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Work that can throw an exception.
	 *
	 * @param <E> the type of the exception
	 */
	@FunctionalInterface
	interface Work<E extends Throwable> {

		void run(KvOwnership ownership) throws E;

	}

}

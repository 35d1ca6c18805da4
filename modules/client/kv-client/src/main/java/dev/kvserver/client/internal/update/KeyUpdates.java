package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import org.jspecify.annotations.Nullable;

/**
 * Changes single keys atomically. A conflict costs as much as a write, so the updates of
 * a key wait for each other within a client, and each starts from the value that its
 * predecessor has written. Correctness does not depend on this order, but on the
 * comparison in each write. A write whose response is lost is applied at most once.
 * Thread-safe.
 * <p>
 * A function gets the entry, or {@code null} if there is none or it has expired. It is
 * called again if that entry turns out to be stale. If conflicts continue for the whole
 * timeout, the update fails with a {@code KvConflictException}. The wait for its turn
 * does not count.
 */
public final class KeyUpdates {

	private final StoreReader reader;

	private final StoreWriter writer;

	private final Leases leases;

	private final KeyQueues queues;

	private final ClientScheduler scheduler;

	private final String namespace;

	private final boolean external;

	private final NestedWrites nestedWrites = new NestedWrites();

	public KeyUpdates(StoreReader reader, StoreWriter writer, Leases leases, KeyQueues queues,
			ClientScheduler scheduler, String namespace, boolean external) {
		this.reader = reader;
		this.writer = writer;
		this.leases = leases;
		this.queues = queues;
		this.scheduler = scheduler;
		this.namespace = namespace;
		this.external = external;
	}

	/**
	 * Runs an update with a write of its own. Its function and its requests run on the
	 * calling thread.
	 * @param key the key, without the namespace of the client
	 * @param timeout how long conflicts may last; usually
	 * {@link ClientScheduler#requestTimeout()}
	 * @param function decides the change, and must have no side effects
	 * @return the result of the change that has taken effect
	 */
	public <R extends @Nullable Object> R run(ByteString key, Duration timeout,
			Function<@Nullable KvEntry, Change<R>> function) {
		Update<R> update = newUpdate(key, timeout, System::nanoTime, function);
		while (!update.hasOutcome()) {
			long arrivalNanos = System.nanoTime();
			this.queues.run(key, update.timeoutNanos, (turn) -> {
				update.conflicts.skip(System.nanoTime() - arrivalNanos);
				update.writeAlone(turn);
			});
		}
		return update.outcome();
	}

	/**
	 * Starts an update that shares a write with the others that wait for the key, so
	 * watches only see the last value. The function runs on any thread, and must not
	 * block. Cancelling the future withdraws an update that has not been sent.
	 */
	public <R extends @Nullable Object> CompletableFuture<R> submit(ByteString key, Duration timeout,
			Function<@Nullable KvEntry, Change<R>> function) {
		Update<R> update = newUpdate(key, timeout, this.scheduler.timer()::nanoTime, function);
		return this.queues.combine(key, update);
	}

	/** Returns the check that all writes of the application have to pass. */
	public NestedWrites nestedWrites() {
		return this.nestedWrites;
	}

	private <R extends @Nullable Object> Update<R> newUpdate(ByteString key, Duration timeout, LongSupplier clock,
			Function<@Nullable KvEntry, Change<R>> function) {
		this.nestedWrites.checkWrite(key);
		Function<@Nullable KvEntry, Change<R>> checked = (entry) -> this.nestedWrites.call(Set.of(key),
				() -> function.apply(entry));
		return new Update<>(checked, timeout, clock, () -> newWriter(key));
	}

	private KeyWriter newWriter(ByteString key) {
		Reservation reservation = new Reservation(this.leases, this.scheduler.timer(),
				Keys.of(this.namespace).concat(key), this.external);
		return new KeyWriter(this.reader, this.writer, this.scheduler, key, reservation);
	}

}

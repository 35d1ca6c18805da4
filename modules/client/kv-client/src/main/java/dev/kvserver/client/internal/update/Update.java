package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.data.KvConflictException;
import dev.kvserver.client.data.KvEntry;

/**
 * One call of {@link KeyUpdates}, with the outcome of the last call of its function.
 *
 * @param <R> the type of the result
 */
final class Update<R extends @Nullable Object> extends CombinableWrite<R> {

	final long timeoutNanos;

	final Conflicts conflicts;

	private final Supplier<KeyWriter> writers;

	private final Function<@Nullable KvEntry, Change<R>> function;

	private @Nullable Change<R> change;

	private @Nullable Throwable failure;

	Update(Function<@Nullable KvEntry, Change<R>> function, Duration timeout, LongSupplier clock,
			Supplier<KeyWriter> writers) {
		this.writers = writers;
		this.function = function;
		this.timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
		this.conflicts = new Conflicts(timeout, clock);
	}

	/** Calls the function. If it throws, it changes nothing. */
	Change<?> apply(@Nullable KvEntry entry) {
		try {
			this.failure = null;
			this.change = this.function.apply(entry);
			return this.change;
		}
		catch (Throwable ex) {
			this.failure = ex;
			return Change.none(ex);
		}
	}

	/** Counts a conflict, and returns whether the update has now failed. */
	boolean failsAfterConflict(ByteString key) {
		KvConflictException tooMany = this.conflicts.add(key);
		if (tooMany != null) {
			this.failure = tooMany;
		}
		return tooMany != null;
	}

	/**
	 * Counts a conflict, and discards the outcome so that the update is retried, unless
	 * it has now failed.
	 */
	void discardOutcome(ByteString key) {
		if (!failsAfterConflict(key)) {
			this.change = null;
		}
	}

	boolean hasOutcome() {
		return this.change != null || this.failure != null;
	}

	/** Returns the result, or throws what the function has thrown. */
	@SuppressWarnings("unchecked") // a function in Kotlin can throw checked exceptions
	private <E extends Throwable> R resultOrThrow() throws E {
		if (this.failure != null) {
			throw (E) this.failure;
		}
		return Objects.requireNonNull(this.change).result();
	}

	@Override
	protected R outcome() {
		return this.<RuntimeException>resultOrThrow();
	}

	@Override
	protected Step write(KeyQueues.Turn turn) {
		return turn.memory(KeyWriter.class, this.writers).writeCombined(this, turn);
	}

	/** Applies this update in a write of its own, on the calling thread. */
	void writeAlone(KeyQueues.Turn turn) {
		Step.run(() -> turn.memory(KeyWriter.class, this.writers).writeAlone(this, turn));
	}

}

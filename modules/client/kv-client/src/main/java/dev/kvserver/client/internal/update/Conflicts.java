package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvConflictException;

/**
 * Limits the time for which a write is retried after conflicts. The longest attempt does
 * not count, since it may have waited for a leader election, and so says nothing about
 * contention. A single conflict therefore never fails a write. Not thread-safe.
 */
public final class Conflicts {

	private final long timeoutNanos;

	private final LongSupplier clock;

	private long attemptBeginNanos;

	private long countedNanos;

	private long longestNanos;

	private int count;

	/** Begins the first attempt. The clock returns nanoseconds. */
	public Conflicts(Duration timeout, LongSupplier clock) {
		this.timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
		this.clock = clock;
		this.attemptBeginNanos = clock.getAsLong();
	}

	/** Excludes a period in which no attempt could be made from the counted time. */
	void skip(long nanos) {
		this.attemptBeginNanos += nanos;
	}

	/**
	 * Ends an attempt that had a conflict, and begins the next one.
	 * @return the failure of the write if its time is over, otherwise {@code null}
	 */
	public @Nullable KvConflictException add(ByteString key) {
		long now = this.clock.getAsLong();
		long nanos = now - this.attemptBeginNanos;
		this.attemptBeginNanos = now;
		this.countedNanos += Math.min(nanos, this.longestNanos);
		this.longestNanos = Math.max(nanos, this.longestNanos);
		if (++this.count == 1 || this.countedNanos < this.timeoutNanos) {
			return null;
		}
		return new KvConflictException("Nothing was written, since others have changed %s in each of %d attempts"
			.formatted(Text.quote(key), this.count));
	}

	/** The number of attempts that had a conflict. */
	public int count() {
		return this.count;
	}

	/** Like {@link #add}, but throws the failure. */
	public void addOrThrow(ByteString key) {
		KvConflictException tooMany = add(key);
		if (tooMany != null) {
			throw tooMany;
		}
	}

}

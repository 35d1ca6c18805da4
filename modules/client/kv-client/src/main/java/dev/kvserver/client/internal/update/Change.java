package dev.kvserver.client.internal.update;

import java.time.Duration;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.write.Expiry;

/**
 * What an update does to its key, and what its caller receives.
 *
 * @param <R> the type of the result
 * @param kind the operation
 * @param value the new value; empty if there is none
 * @param timeToLive the time to live of a put, {@code null} for none
 * @param result the result for the caller
 */
public record Change<R extends @Nullable Object>(Kind kind, ByteString value, @Nullable Duration timeToLive, R result) {

	/** Leaves the key as it is. */
	public static <R extends @Nullable Object> Change<R> none(R result) {
		return new Change<>(Kind.NONE, ByteString.EMPTY, null, result);
	}

	/** Sets the value, and replaces or removes its time to live. */
	public static <R extends @Nullable Object> Change<R> put(ByteString value, @Nullable Duration timeToLive,
			R result) {
		return new Change<>(Kind.PUT, value, (timeToLive != null) ? Expiry.check(timeToLive) : null, result);
	}

	/** Sets the value. If the key already had a value, it keeps its lease. */
	public static <R extends @Nullable Object> Change<R> replace(ByteString value, R result) {
		return new Change<>(Kind.REPLACE, value, null, result);
	}

	/** Deletes the key. */
	public static <R extends @Nullable Object> Change<R> delete(R result) {
		return new Change<>(Kind.DELETE, ByteString.EMPTY, null, result);
	}

	/** The operations. */
	public enum Kind {

		NONE, PUT, REPLACE, DELETE

	}

}

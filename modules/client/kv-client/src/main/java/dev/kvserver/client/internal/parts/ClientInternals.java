package dev.kvserver.client.internal.parts;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.internal.call.KvTimer;

/** Reaches the settings of public types that are not API. */
public final class ClientInternals {

	private ClientInternals() {
	}

	/** Gives a {@code KvClientBuilder} a timer, which the client does not close. */
	public static <B extends BuilderAccess> B withTimer(B builder, KvTimer timer) {
		builder.timer = timer;
		return builder;
	}

	/** Returns the timer of a builder, or {@code null} for the time of the system. */
	public static @Nullable KvTimer timerOf(BuilderAccess builder) {
		return builder.timer;
	}

	/**
	 * Returns a view of {@code KvValues} whose {@code delete} first deletes the same key
	 * below another prefix.
	 */
	public static <V> V alsoDeleting(ValuesAccess<V> values, String otherPrefix) {
		return values.alsoDeleting(otherPrefix);
	}

}

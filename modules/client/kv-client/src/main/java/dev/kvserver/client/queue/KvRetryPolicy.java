package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;

/**
 * What the workers of a {@link KvQueue} do with an item that they cannot process.
 */
public final class KvRetryPolicy extends KvOptions<KvRetryPolicy.Builder> {

	/**
	 * 10 attempts, delays from 1 second to 5 minutes, and 15 minutes for unreadable
	 * items.
	 */
	public static final KvRetryPolicy DEFAULT = builder().build();

	private KvRetryPolicy(Builder builder) {
		super(builder);
		Checks.require(maxAttempts() > 0, "maxAttempts", maxAttempts(), "above 0");
		checkAtLeast("initialDelay", initialDelay(), Duration.ZERO);
		checkAtLeast("maxDelay", maxDelay(), initialDelay());
		checkAtLeast("unreadableTimeout", unreadableTimeout(), Duration.ZERO);
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/** After how many claims without an acknowledgement an item has failed; above 0. */
	public int maxAttempts() {
		return this.values.maxAttempts;
	}

	/**
	 * The delay after the first attempt, which doubles with each further one; 0 for no
	 * delays.
	 */
	public Duration initialDelay() {
		return this.values.initialDelay;
	}

	/** The limit up to which the delay grows. */
	public Duration maxDelay() {
		return this.values.maxDelay;
	}

	/**
	 * How long an item that cannot be decoded stays in the queue before it is given up.
	 * During a rolling update, a newer instance may be able to read the item.
	 */
	public Duration unreadableTimeout() {
		return this.values.unreadableTimeout;
	}

	/**
	 * Whether the {@link KvQueue#failure failure} of an item keeps the messages of its
	 * exceptions. If this is {@code false}, the failure only keeps their classes.
	 * Messages are stored as plain text, and may quote the item. So turn this off if the
	 * codec encrypts the items.
	 */
	public boolean keepMessages() {
		return this.values.keepMessages;
	}

	private static void checkAtLeast(String name, Duration value, Duration min) {
		Checks.require(value.compareTo(min) >= 0, name, value, min + " or more");
	}

	/**
	 * There is no delay after the last attempt, so that the next worker gives the item
	 * up.
	 */
	Duration delayAfter(long attempt) {
		if (attempt >= maxAttempts()) {
			return Duration.ZERO;
		}
		long grown = (long) Math.scalb((double) TimeUnit.MILLISECONDS.convert(initialDelay()), (int) attempt - 1);
		return Duration.ofMillis(Math.min(grown, TimeUnit.MILLISECONDS.convert(maxDelay())));
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("maxAttempts", maxAttempts(), "initialDelay", initialDelay(), "maxDelay", maxDelay(),
				"unreadableTimeout", unreadableTimeout(), "keepMessages", keepMessages());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private int maxAttempts = 10;

		private Duration initialDelay = Duration.ofSeconds(1);

		private Duration maxDelay = Duration.ofMinutes(5);

		private Duration unreadableTimeout = Duration.ofMinutes(15);

		private boolean keepMessages = true;

		private Builder() {
		}

		/** Sets {@link KvRetryPolicy#maxAttempts()}. */
		public Builder maxAttempts(int value) {
			this.maxAttempts = value;
			return this;
		}

		/** Sets {@link KvRetryPolicy#initialDelay()}. */
		public Builder initialDelay(Duration value) {
			this.initialDelay = value;
			return this;
		}

		/** Sets {@link KvRetryPolicy#maxDelay()}. */
		public Builder maxDelay(Duration value) {
			this.maxDelay = value;
			return this;
		}

		/** Sets {@link KvRetryPolicy#unreadableTimeout()}. */
		public Builder unreadableTimeout(Duration value) {
			this.unreadableTimeout = value;
			return this;
		}

		/** Sets {@link KvRetryPolicy#keepMessages()}. */
		public Builder keepMessages(boolean value) {
			this.keepMessages = value;
			return this;
		}

		@Override
		public KvRetryPolicy build() {
			return new KvRetryPolicy(this);
		}

	}

}

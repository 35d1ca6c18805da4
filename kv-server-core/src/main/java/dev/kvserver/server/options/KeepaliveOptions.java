package dev.kvserver.server.options;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;

/**
 * Pings on HTTP/2 connections, in both directions. Times are at most 100 years.
 * <pre>{@code
 * KeepaliveOptions.builder().minTime(Duration.ofSeconds(1)).build();
 * }</pre>
 */
public final class KeepaliveOptions extends KvOptions<KeepaliveOptions.Builder> {

	/**
	 * etcd's defaults, except that clients without calls may send pings: idle clients of
	 * jetcd do.
	 */
	public static final KeepaliveOptions DEFAULTS = builder().build();

	private KeepaliveOptions(Builder builder) {
		super(builder);
		OptionValues.notNegative(minTime(), "keepalive.minTime");
		OptionValues.notNegative(interval(), "keepalive.interval");
		OptionValues.positive(timeout(), "keepalive.timeout");
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * The shortest time between pings of a client. A client that sends them more often is
	 * disconnected; 0 allows any number.
	 */
	public Duration minTime() {
		return this.values.minTime;
	}

	/** Whether clients may send pings while they have no call. */
	public boolean permitWithoutStream() {
		return this.values.permitWithoutStream;
	}

	/**
	 * How long a connection is idle before the server sends a ping; 0 disables these
	 * pings.
	 */
	public Duration interval() {
		return this.values.interval;
	}

	/**
	 * How long the server waits for the response to its ping before it closes the
	 * connection; above 0.
	 */
	public Duration timeout() {
		return this.values.timeout;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("minTime", minTime(), "permitWithoutStream", permitWithoutStream(), "interval", interval(),
				"timeout", timeout());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private Duration minTime = Duration.ofSeconds(5);

		private boolean permitWithoutStream = true;

		private Duration interval = Duration.ofHours(2);

		private Duration timeout = Duration.ofSeconds(20);

		private Builder() {
		}

		/** Sets {@link KeepaliveOptions#minTime()}. */
		public Builder minTime(Duration value) {
			this.minTime = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#permitWithoutStream()}. */
		public Builder permitWithoutStream(boolean value) {
			this.permitWithoutStream = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#interval()}. */
		public Builder interval(Duration value) {
			this.interval = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#timeout()}. */
		public Builder timeout(Duration value) {
			this.timeout = value;
			return this;
		}

		@Override
		public KeepaliveOptions build() {
			return new KeepaliveOptions(this);
		}

	}

}

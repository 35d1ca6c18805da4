package dev.kvserver.server.options;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.KvOptions;

/**
 * The options for the pings that the server and its clients send on HTTP/2 connections,
 * and for how long these connections may last. All durations are at most 100 years.
 * <pre>{@code
 * KeepaliveOptions.builder().permitTime(Duration.ofSeconds(1)).build();
 * }</pre>
 */
public final class KeepaliveOptions extends KvOptions<KeepaliveOptions.Builder> {

	/**
	 * etcd's defaults, except that clients may send pings while they have no active
	 * calls. Idle jetcd clients send such pings.
	 */
	public static final KeepaliveOptions DEFAULTS = builder().build();

	private KeepaliveOptions(Builder builder) {
		super(builder);
		OptionValues.notNegative(permitTime(), "keepalive.permitTime");
		OptionValues.notNegative(time(), "keepalive.time");
		OptionValues.positive(timeout(), "keepalive.timeout");
		OptionValues.notNegative(connectionMaxAge(), "keepalive.connectionMaxAge");
		OptionValues.notNegative(connectionGracePeriod(), "keepalive.connectionGracePeriod");
		OptionValues.notNegative(connectionMaxIdleTime(), "keepalive.connectionMaxIdleTime");
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * The minimum interval between a client's pings; 0 for no limit. A client that pings
	 * more often is disconnected.
	 */
	public Duration permitTime() {
		return this.values.permitTime;
	}

	/** Whether clients may send pings while they have no active calls. */
	public boolean permitWithoutCalls() {
		return this.values.permitWithoutCalls;
	}

	/**
	 * How long a connection is idle before the server sends a ping; 0 disables these
	 * pings.
	 */
	public Duration time() {
		return this.values.time;
	}

	/**
	 * How long the server waits for the response to its ping before it closes the
	 * connection; above 0.
	 */
	public Duration timeout() {
		return this.values.timeout;
	}

	/**
	 * How long a connection may exist before the server asks its client to use a new one;
	 * 0, the default, for no limit. The time of each connection varies by up to 10 %.
	 */
	public Duration connectionMaxAge() {
		return this.values.connectionMaxAge;
	}

	/**
	 * How long calls may continue on a connection that has reached its
	 * {@link #connectionMaxAge()}, before the server closes it. Default 30 seconds; with
	 * 0, the calls end at once.
	 */
	public Duration connectionGracePeriod() {
		return this.values.connectionGracePeriod;
	}

	/**
	 * How long a connection may have no call before the server closes it; 0, the default,
	 * for no limit. Pings do not count as calls.
	 */
	public Duration connectionMaxIdleTime() {
		return this.values.connectionMaxIdleTime;
	}

	/** Returns all settings for a report, each under the name of its accessor. */
	public Map<String, Object> toMap() {
		Map<String, Object> settings = new LinkedHashMap<>();
		for (Iterator<?> all = namesAndValues().iterator(); all.hasNext();) {
			settings.put((String) all.next(), all.next());
		}
		return Collections.unmodifiableMap(settings);
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("permitTime", permitTime(), "permitWithoutCalls", permitWithoutCalls(), "time", time(),
				"timeout", timeout(), "connectionMaxAge", connectionMaxAge(), "connectionGracePeriod",
				connectionGracePeriod(), "connectionMaxIdleTime", connectionMaxIdleTime());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private Duration permitTime = Duration.ofSeconds(5);

		private boolean permitWithoutCalls = true;

		private Duration time = Duration.ofHours(2);

		private Duration timeout = Duration.ofSeconds(20);

		private Duration connectionMaxAge = Duration.ZERO;

		private Duration connectionGracePeriod = Duration.ofSeconds(30);

		private Duration connectionMaxIdleTime = Duration.ZERO;

		private Builder() {
		}

		/** Sets {@link KeepaliveOptions#permitTime()}. */
		public Builder permitTime(Duration value) {
			this.permitTime = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#permitWithoutCalls()}. */
		public Builder permitWithoutCalls(boolean value) {
			this.permitWithoutCalls = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#time()}. */
		public Builder time(Duration value) {
			this.time = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#timeout()}. */
		public Builder timeout(Duration value) {
			this.timeout = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#connectionMaxAge()}. */
		public Builder connectionMaxAge(Duration value) {
			this.connectionMaxAge = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#connectionGracePeriod()}. */
		public Builder connectionGracePeriod(Duration value) {
			this.connectionGracePeriod = value;
			return this;
		}

		/** Sets {@link KeepaliveOptions#connectionMaxIdleTime()}. */
		public Builder connectionMaxIdleTime(Duration value) {
			this.connectionMaxIdleTime = value;
			return this;
		}

		@Override
		public KeepaliveOptions build() {
			return new KeepaliveOptions(this);
		}

	}

}

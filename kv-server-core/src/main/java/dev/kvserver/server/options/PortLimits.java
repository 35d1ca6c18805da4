package dev.kvserver.server.options;

/**
 * Limits for what clients can send, and keep open.
 *
 * @param maxRequestBytes size of the largest request; messages can be
 * {@link PortOptions#MESSAGE_OVERHEAD_BYTES} larger. Default 1.5 MiB
 * @param maxMetadataBytes size of the largest request metadata or HTTP/1 head. Default 64
 * KiB
 * @param maxConcurrentStreams concurrent calls per connection; 0, the default, for no
 * limit
 * @param maxConnections concurrent connections; a further one displaces one without a
 * login, or is closed if there is none; 0 for no limit. Default half of the files that
 * the process can open, at most 16,384
 * @param maxResets calls that a connection can reset within 30 seconds before it gets no
 * further calls; 0 for no limit. Default 10,000: clients reset that many when all their
 * deadlines pass at once, and an attack is above that within a moment
 * @param maxBufferedBytes memory for responses in transit, in place of the share that the
 * {@link MemoryPlan} gives them; the share of the data changes accordingly. 0, the
 * default, leaves it to the plan
 * @param windowBytes HTTP/2 flow-control window per connection and per stream. Default 1
 * MiB
 */
public record PortLimits(int maxRequestBytes, int maxMetadataBytes, int maxConcurrentStreams, int maxConnections,
		int maxResets, long maxBufferedBytes, int windowBytes) {

	/** etcd's defaults where etcd has the limit. */
	public static final PortLimits DEFAULTS = new PortLimits(1536 * 1024, 64 * 1024, 0, OpenFiles.CONNECTIONS, 10_000,
			0, 1024 * 1024);

	/** HTTP/2's default window, 64 KiB - 1. A smaller window would delay puts. */
	private static final int WINDOW_BYTES_MIN = 65_535;

	/**
	 * Checks every value.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public PortLimits {
		int requestBytesMax = Integer.MAX_VALUE - PortOptions.MESSAGE_OVERHEAD_BYTES;
		Checks.require(maxRequestBytes > 0 && maxRequestBytes <= requestBytesMax, "maxRequestBytes", maxRequestBytes,
				"1 to " + requestBytesMax);
		Checks.require(maxMetadataBytes > 0, "maxMetadataBytes", maxMetadataBytes, "above 0");
		Checks.notNegative(maxConcurrentStreams, "maxConcurrentStreams");
		Checks.notNegative(maxConnections, "maxConnections");
		Checks.notNegative(maxResets, "maxResets");
		Checks.notNegative(maxBufferedBytes, "maxBufferedBytes");
		Checks.require(windowBytes >= WINDOW_BYTES_MIN, "windowBytes", windowBytes, WINDOW_BYTES_MIN + " or more");
	}

	/** Returns the same limits with another {@link #maxRequestBytes()}. */
	public PortLimits withMaxRequestBytes(int value) {
		return new PortLimits(value, this.maxMetadataBytes, this.maxConcurrentStreams, this.maxConnections,
				this.maxResets, this.maxBufferedBytes, this.windowBytes);
	}

	/** Returns the same limits with another {@link #maxMetadataBytes()}. */
	public PortLimits withMaxMetadataBytes(int value) {
		return new PortLimits(this.maxRequestBytes, value, this.maxConcurrentStreams, this.maxConnections,
				this.maxResets, this.maxBufferedBytes, this.windowBytes);
	}

	/** Returns the same limits with another {@link #maxConcurrentStreams()}. */
	public PortLimits withMaxConcurrentStreams(int value) {
		return new PortLimits(this.maxRequestBytes, this.maxMetadataBytes, value, this.maxConnections, this.maxResets,
				this.maxBufferedBytes, this.windowBytes);
	}

	/** Returns the same limits with another {@link #maxConnections()}. */
	public PortLimits withMaxConnections(int value) {
		return new PortLimits(this.maxRequestBytes, this.maxMetadataBytes, this.maxConcurrentStreams, value,
				this.maxResets, this.maxBufferedBytes, this.windowBytes);
	}

	/** Returns the same limits with another {@link #maxResets()}. */
	public PortLimits withMaxResets(int value) {
		return new PortLimits(this.maxRequestBytes, this.maxMetadataBytes, this.maxConcurrentStreams,
				this.maxConnections, value, this.maxBufferedBytes, this.windowBytes);
	}

	/** Returns the same limits with another {@link #maxBufferedBytes()}. */
	public PortLimits withMaxBufferedBytes(long value) {
		return new PortLimits(this.maxRequestBytes, this.maxMetadataBytes, this.maxConcurrentStreams,
				this.maxConnections, this.maxResets, value, this.windowBytes);
	}

	/** Returns the same limits with another {@link #windowBytes()}. */
	public PortLimits withWindowBytes(int value) {
		return new PortLimits(this.maxRequestBytes, this.maxMetadataBytes, this.maxConcurrentStreams,
				this.maxConnections, this.maxResets, this.maxBufferedBytes, value);
	}

}

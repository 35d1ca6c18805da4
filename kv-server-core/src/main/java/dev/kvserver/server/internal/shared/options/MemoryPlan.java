package dev.kvserver.server.internal.shared.options;

import java.util.Arrays;

import com.google.common.primitives.Longs;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

/**
 * Divides the heap that a server may use into {@linkplain MemoryShare shares}, so that
 * all limits can be reached at the same time. The plan only sizes the limits. Each part
 * of the server decides whether to reject, wait or evict at its limit.
 * <p>
 * A share is a fraction of the total. It has a minimum, so that the largest request
 * works, and a maximum above which more memory does not help. The data gets the rest.
 * Immutable.
 */
public final class MemoryPlan {

	/** Enough for a cluster member with little data and etcd's request size limit. */
	public static final long SMALL_BYTES = 52 << 20;

	private static final long MEGABYTE = 1 << 20;

	/** The heap for classes, threads and fixed-size tables, which belong to no share. */
	private static final long IDLE_BYTES = 12 * MEGABYTE;

	private static final long MIN_DATA_BYTES = 2 * MEGABYTE;

	/** A 1.5 MB put with ignore_value and prev_kv is counted at seven times its size. */
	private static final long MIN_RESPONSE_BYTES = 11 * MEGABYTE;

	private final long totalBytes;

	private final long requestBytes;

	/** The configured limit for responses, 0 for none. */
	private final long responseBytes;

	private final boolean peers;

	/** Whether the peer port also serves the clients of other instances. */
	private final boolean forwarding;

	private MemoryPlan(KvServerOptions options, long totalBytes) {
		ClusterOptions cluster = options.cluster();
		this.totalBytes = totalBytes;
		this.requestBytes = options.port().maxRequestBytes();
		this.responseBytes = options.port().maxBufferedBytes();
		this.peers = cluster.hasPeers();
		this.forwarding = cluster.autopilot() != null;
	}

	/** Returns the plan of a server. The options are not {@linkplain #check checked}. */
	public static MemoryPlan of(KvServerOptions options) {
		return new MemoryPlan(options, options.memoryBytes());
	}

	/** Returns the maximum heap of this JVM in bytes. */
	public static long heapBytes() {
		return Runtime.getRuntime().maxMemory();
	}

	/** Returns the memory of a server that shares a heap with an application. */
	public static long inApplication(long heapBytes) {
		return heapBytes / 2;
	}

	/**
	 * Returns the memory of a server that has a heap to itself. An eighth is left for the
	 * garbage collector.
	 */
	public static long inOwnProcess(long heapBytes) {
		return Math.max(1, (heapBytes - IDLE_BYTES) / 8 * 7);
	}

	/**
	 * Returns the default size of RocksDB's block cache. The cache is outside of the
	 * heap, but a small heap indicates a small container.
	 */
	public static long blockCacheBytes() {
		return Math.min(heapBytes() / 16, 64 * MEGABYTE);
	}

	/**
	 * Returns the size of one of RocksDB's write buffers, which also scales with the
	 * heap.
	 */
	public static long writeBufferBytes() {
		return Math.min(heapBytes() / 64, 16 * MEGABYTE);
	}

	/**
	 * Checks that a server's memory fits into the heap, and that its shares fit into that
	 * memory.
	 * @param options the options of the server
	 * @param memory the user-facing name of {@link KvServerOptions#memoryBytes()}
	 * @param request the user-facing name of {@link PortOptions#maxRequestBytes()}; not
	 * used if the user cannot set that limit
	 * @throws IllegalArgumentException if the check fails; the message uses these names
	 * to explain the fix
	 */
	public static void check(KvServerOptions options, String memory, String request) {
		MemoryPlan plan = of(options);
		long maxBytes = heapBytes() - IDLE_BYTES;
		if (plan.totalBytes > maxBytes) {
			throw new IllegalArgumentException(
					"The server cannot use " + size(plan.totalBytes) + " of a heap of " + size(heapBytes()) + ". Set "
							+ memory + " to at most " + size(maxBytes) + ", or increase the heap (-Xmx)");
		}
		if (plan.responseBytes > maxBytes) {
			throw new IllegalArgumentException(
					"Responses cannot use more than the heap of " + size(heapBytes()) + ". Lower maxBufferedBytes");
		}
		long needed = plan.totalBytes;
		for (long lack = plan.lackingBytes(); lack > 0; lack = new MemoryPlan(options, needed).lackingBytes()) {
			needed = (needed + lack + MEGABYTE - 1) / MEGABYTE * MEGABYTE;
		}
		if (needed > plan.totalBytes) {
			throw new IllegalArgumentException(
					"The limits of the server do not fit into " + size(plan.totalBytes) + ". Set " + memory
							+ " to at least " + size(needed)
							+ ((needed > maxBytes) ? " and increase the heap (-Xmx)" : "")
							+ ((plan.requestBytes > PortOptions.builder().build().maxRequestBytes())
									? ", or lower " + request : "")
							+ ((plan.responseBytes > 0) ? ", or lower maxBufferedBytes" : ""));
		}
	}

	/** Returns the sum of all shares in bytes. */
	public long totalBytes() {
		return this.totalBytes;
	}

	/** Returns a share in bytes, 0 if the server does not have that part. */
	public long bytes(MemoryShare share) {
		long request = this.requestBytes;
		return switch (share) {
			case DATA -> this.totalBytes - Arrays.stream(MemoryShare.values())
				.filter((other) -> other != share)
				.mapToLong(this::bytes)
				.sum();
			case RESPONSES -> (this.responseBytes > 0) ? this.responseBytes
					: percent(20, Math.max(MIN_RESPONSE_BYTES, 2 * request + MEGABYTE), 2_048);
			case REQUESTS -> percent(3, request, 512);
			case OPEN -> percent(13, 6 * MEGABYTE, 2_048);
			case HTTP_APIS -> percent(2, 0, 32);
			case ABANDONED -> percent(0.5, 0, 16);
			case READS -> percent(1, 0, 32);
			// Exceeds what the port admits, so its clients wait and are not rejected.
			case PROPOSALS -> percent(5, request, 768);
			case BATCH -> 5L * batchBytes() + 3 * request;
			case EVENTS -> percent(4, 0, 96);
			case TOKENS -> percent(0.5, 0, 32);
			case PEER_RESPONSES -> this.peers ? peerResponseBytes() : 0;
			case PEER_REQUESTS -> this.peers ? percent(1.5, request, 64) : 0;
			case PEER_OPEN -> this.peers ? peerOpenBytes() : 0;
			case REPLICATION -> this.peers ? percent(6, 4 * request, 256) : 0;
			case RESERVE -> (bytes(MemoryShare.RESPONSES) + bytes(MemoryShare.REQUESTS)
					+ bytes(MemoryShare.PEER_RESPONSES) + bytes(MemoryShare.PEER_REQUESTS)) / 4;
		};
	}

	private long peerResponseBytes() {
		return percent(this.forwarding ? 3 : 0.5, MEGABYTE, 64);
	}

	private long peerOpenBytes() {
		return this.forwarding ? percent(6, 4 * MEGABYTE, 512) : percent(2, 4 * MEGABYTE, 96);
	}

	/**
	 * Returns the encoded size in bytes at which a batch of writes is complete. Its last
	 * request may exceed that.
	 */
	public int batchBytes() {
		return (int) percent(0.4, 1, 8);
	}

	private long percent(double percent, long minBytes, long maxMegabytes) {
		return Longs.constrainToRange((long) (percent / 100 * this.totalBytes), minBytes,
				Math.max(minBytes, maxMegabytes * MEGABYTE));
	}

	private long lackingBytes() {
		return MIN_DATA_BYTES - bytes(MemoryShare.DATA);
	}

	private static String size(long bytes) {
		return bytes / MEGABYTE + "MB (" + bytes + " bytes)";
	}

}

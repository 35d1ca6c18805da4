package dev.kvserver.client.internal.budget;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the keys with a prefix, and the limits of the store. Our server reports both
 * in its response to a count request. etcd reports its size and its quota in its status,
 * but the size of a range can only be found by reading all values. The range's size is
 * therefore estimated from the count and from what this instance has written. Near the
 * limit, the values are read from time to time, so that an inaccurate estimate causes no
 * eviction. Thread-safe, with one measurement at a time.
 */
final class SpaceGauge {

	private static final Logger logger = LoggerFactory.getLogger(SpaceGauge.class);

	/** etcd's default. Before 3.6, it does not report its quota. */
	private static final long ASSUMED_QUOTA_BYTES = 2L << 30;

	/** etcd counts its whole file against the quota, including free pages. */
	private static final double USABLE_QUOTA = 7.0 / 8;

	/**
	 * etcd cannot tell live data from history, so caches and rate limits are assumed to
	 * use their whole shares.
	 */
	private static final double ASSUMED_OTHERS_SHARE = 2 * Budgets.FIXED_SHARE;

	/** The metadata of a key in etcd's database. */
	private static final int BYTES_PER_KEY = 64;

	/**
	 * Limits the extrapolation, so that one large write is not treated as typical of all
	 * the keys that other instances have added.
	 */
	private static final int MAX_EXTRAPOLATION = 8;

	/**
	 * The values are read again after the estimate has changed by this fraction of the
	 * limit.
	 */
	private static final double MAX_UNREAD = 1.0 / 8;

	/**
	 * Near the limit, the values are also read again after a pause, which is this
	 * multiple of the last read's duration.
	 */
	private static final int PAUSE_PER_READ = 20;

	private static final int PART_BYTES = 1 << 20;

	private final StoreReader reader;

	private final RangeRequest request;

	private final ToLongFunction<SpaceLimit> limit;

	/** The last status that was received. */
	private volatile StatusResponse status = StatusResponse.getDefaultInstance();

	/**
	 * The number of keys that {@link #estimatedBytes} covers. Guarded by this, like the
	 * following fields.
	 */
	private long estimatedKeys = -1;

	private double estimatedBytes;

	/** What this instance has added since the last measurement. */
	private long addedKeys;

	private long addedBytes;

	/** The average size of the most recently added keys. */
	private double recentKeyBytes;

	/** What the estimate has added since the values were read. */
	private double unreadBytes = Double.POSITIVE_INFINITY;

	/**
	 * The number of keys when the values were last read. It reveals growth even if only
	 * other instances add keys.
	 */
	private long readKeys;

	private long nextReadNanos = System.nanoTime();

	SpaceGauge(StoreReader reader, String prefix, ToLongFunction<SpaceLimit> limit) {
		this.limit = limit;
		this.reader = reader;
		this.request = Requests.prefix(ByteString.copyFromUtf8(prefix)).setCountOnly(true).setReportSpace(true).build();
	}

	/** Returns the limit of an empty store with the given capacity. */
	static SpaceLimit.Builder quota(long bytes) {
		return SpaceLimit.newBuilder()
			.setResource(SpaceLimit.Resource.QUOTA)
			.setCapacityBytes(bytes)
			.setBytesPerKey(BYTES_PER_KEY)
			.setHoldsValues(true);
	}

	synchronized void written(WriteCost write) {
		this.addedKeys += write.newKeys();
		this.addedBytes += write.growthBytes();
	}

	/** Returns a write together with the growth that no measurement has seen yet. */
	synchronized WriteCost withUnmeasured(WriteCost write) {
		return new WriteCost(write.newKeys() + this.addedKeys, write.bytes() + this.addedBytes, write.replacedBytes());
	}

	CompletableFuture<Usage> measure() {
		return this.reader.rangeAsync(this.request).thenCompose((counted) -> {
			List<SpaceLimit> reported = counted.getSpaceReport().getLimitsList();
			long bytes = estimate(counted.getCount());
			CompletableFuture<List<SpaceLimit>> resources = reported.isEmpty()
					? status().thenCompose((known) -> corrected(known, bytes))
					: CompletableFuture.completedFuture(reported);
			return resources.thenApply((all) -> new Usage(all, this.limit));
		});
	}

	/**
	 * Estimates the size of the range. Assumes that other instances add keys of the same
	 * size as this instance, and that deleted keys had the average size. If the recently
	 * added keys are larger than the average, their size is used instead, since a flood
	 * of writes evicts its own keys first.
	 */
	private synchronized long estimate(long keys) {
		if (this.estimatedKeys < 0) {
			this.estimatedKeys = Math.max(0, keys - this.addedKeys);
		}
		long added = Math.max(this.addedKeys, Math.min(keys - this.estimatedKeys, MAX_EXTRAPOLATION * this.addedKeys));
		this.estimatedKeys += added;
		double growth = (added > 0) ? (double) this.addedBytes * added / this.addedKeys : (double) this.addedBytes;
		this.estimatedBytes += growth;
		this.unreadBytes += Math.abs(growth);
		if (added > 0) {
			this.recentKeyBytes = growth / added;
		}
		if (this.estimatedKeys > keys) {
			double keyBytes = Math.max(this.recentKeyBytes, this.estimatedBytes / this.estimatedKeys);
			this.estimatedBytes -= keyBytes * (this.estimatedKeys - keys);
		}
		this.estimatedBytes = Math.max(0, this.estimatedBytes);
		this.estimatedKeys = keys;
		this.addedKeys = 0;
		this.addedBytes = 0;
		return (long) this.estimatedBytes + keys * BYTES_PER_KEY;
	}

	private CompletableFuture<List<SpaceLimit>> corrected(StatusResponse known, long bytes) {
		SpaceLimit estimated = limitOf(known, bytes);
		if (!needsRead(estimated)) {
			return CompletableFuture.completedFuture(List.of(estimated));
		}
		long beginNanos = System.nanoTime();
		return sizeFrom(this.request.getKey(), WriteCost.NONE)
			.thenApply((size) -> List.of(limitOf(known, replaceEstimate(size, beginNanos))));
	}

	private synchronized boolean needsRead(SpaceLimit estimated) {
		long limitBytes = this.limit.applyAsLong(estimated);
		boolean grown = this.unreadBytes > MAX_UNREAD * limitBytes
				|| this.estimatedKeys > (1 + MAX_UNREAD) * this.readKeys;
		return (estimated.getUsedBytes() > limitBytes / 2 && grown)
				|| (estimated.getRangeBytes() > Usage.EVICTED_FROM * limitBytes
						&& System.nanoTime() - this.nextReadNanos >= 0);
	}

	/** Each part has its own revision, so that a compaction does not fail a long read. */
	private CompletableFuture<WriteCost> sizeFrom(ByteString key, WriteCost before) {
		PagedRead read = new PagedRead(this.reader,
				RangeRequest.newBuilder().setKey(key).setRangeEnd(this.request.getRangeEnd()).build());
		return read.next(Long.MAX_VALUE, PART_BYTES).thenComposeAsync((part) -> {
			long bytes = part.stream().mapToLong((entry) -> entry.key().size() + entry.value().size()).sum();
			WriteCost sum = new WriteCost(before.newKeys() + part.size(), before.bytes() + bytes, 0);
			return read.hasMore() ? sizeFrom(Keys.after(part.get(part.size() - 1).key()), sum)
					: CompletableFuture.completedFuture(sum);
		}, DaemonThreads.ASYNC);
	}

	private synchronized long replaceEstimate(WriteCost size, long beginNanos) {
		long nowNanos = System.nanoTime();
		this.nextReadNanos = nowNanos + PAUSE_PER_READ * (nowNanos - beginNanos);
		this.unreadBytes = 0;
		this.readKeys = size.newKeys();
		this.estimatedKeys = size.newKeys();
		this.estimatedBytes = (double) size.bytes();
		return size.bytes() + size.newKeys() * BYTES_PER_KEY;
	}

	private CompletableFuture<StatusResponse> status() {
		return this.reader.status().handle((received, failure) -> {
			if (received != null) {
				this.status = received;
			}
			else {
				logger.debug("The size of the store is unknown", failure);
			}
			return this.status;
		});
	}

	/**
	 * Other keys only count against the quota if the server reports it, since the real
	 * quota may be larger than the assumed one.
	 */
	private static SpaceLimit limitOf(StatusResponse status, long estimatedBytes) {
		long inUse = status.getDbSizeInUse();
		long own = (inUse > 0) ? Math.min(estimatedBytes, inUse) : estimatedBytes;
		boolean known = status.getDbSizeQuota() > 0;
		long quotaBytes = known ? status.getDbSizeQuota() : ASSUMED_QUOTA_BYTES;
		long capacity = (long) (USABLE_QUOTA * quotaBytes);
		return quota(capacity).setUsedBytes(known ? inUse : own)
			.setRangeBytes(own)
			.setOtherBytes((long) (ASSUMED_OTHERS_SHARE * capacity))
			.build();
	}

}

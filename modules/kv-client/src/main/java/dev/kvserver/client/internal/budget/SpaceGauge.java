package dev.kvserver.client.internal.budget;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.SpaceFields;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.spacepb.SpaceLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the keys with a prefix, and the limits of the store. Our server reports both
 * with a count. etcd reports its size and its quota in its status, but tells the size of
 * a range only by sending all values. That size is therefore estimated from the count and
 * from what this instance has written. Thread-safe, with one measurement at a time.
 */
final class SpaceGauge {

	private static final Logger logger = LoggerFactory.getLogger(SpaceGauge.class);

	/** etcd's default. Before 3.6, it does not report its quota. */
	private static final long ASSUMED_QUOTA_BYTES = 2L << 30;

	/** The metadata of a key in etcd's database. */
	private static final int BYTES_PER_KEY = 64;

	/** One large write must not be taken for all that the other instances have added. */
	private static final int EXTRAPOLATION_MAX = 8;

	private final ClientContext client;

	private final RangeRequest request;

	/** The last one that was received. */
	private volatile StatusResponse status = StatusResponse.getDefaultInstance();

	/**
	 * The keys of which {@link #estimatedBytes} is the size. Guarded by this, like the
	 * rest.
	 */
	private long estimatedKeys = -1;

	private double estimatedBytes;

	/** What this instance has added since the last measurement. */
	private long addedKeys;

	private long addedBytes;

	SpaceGauge(ClientContext client, String prefix) {
		this.client = client;
		this.request = SpaceFields.countWithReport(ByteString.copyFromUtf8(prefix));
	}

	/** Returns the limit of an empty store of a size. */
	static SpaceLimit.Builder quota(long bytes) {
		return SpaceLimit.newBuilder()
			.setName("quota")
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

	/** The result has at least one limit. */
	CompletableFuture<List<SpaceLimit>> measure() {
		return this.client.withTimeout(this.client.store().range(this.request)).thenCompose((counted) -> {
			List<SpaceLimit> reported = SpaceFields.report(counted).getLimitsList();
			long bytes = estimate(counted.getCount());
			return reported.isEmpty() ? status().thenApply((known) -> List.of(limitOf(known, bytes)))
					: CompletableFuture.completedFuture(reported);
		});
	}

	/**
	 * Takes the new keys of other instances to be like those of this one, and the deleted
	 * keys to have the average size. The values that existed before count as other data.
	 */
	private synchronized long estimate(long keys) {
		if (this.estimatedKeys < 0) {
			this.estimatedKeys = Math.max(0, keys - this.addedKeys);
		}
		long added = Math.max(this.addedKeys, Math.min(keys - this.estimatedKeys, EXTRAPOLATION_MAX * this.addedKeys));
		this.estimatedKeys += added;
		this.estimatedBytes += (added > 0) ? (double) this.addedBytes * added / this.addedKeys
				: (double) this.addedBytes;
		if (this.estimatedKeys > 0) {
			this.estimatedBytes = Math.max(0, this.estimatedBytes) * Math.min(1, (double) keys / this.estimatedKeys);
		}
		this.estimatedKeys = keys;
		this.addedKeys = 0;
		this.addedBytes = 0;
		return (long) this.estimatedBytes + keys * BYTES_PER_KEY;
	}

	private CompletableFuture<StatusResponse> status() {
		GrpcKvStore server = this.client.settings().external();
		if (server == null) {
			return CompletableFuture.completedFuture(this.status);
		}
		return server.status().handle((received, failure) -> {
			if (received != null) {
				this.status = received;
			}
			else {
				logger.debug("The size of the store is unknown", failure);
			}
			return this.status;
		});
	}

	/** Other keys only count against a quota that is known, since it may be larger. */
	private static SpaceLimit limitOf(StatusResponse status, long estimatedBytes) {
		long inUse = status.getDbSizeInUse();
		long own = (inUse > 0) ? Math.min(estimatedBytes, inUse) : estimatedBytes;
		boolean known = status.getDbSizeQuota() > 0;
		return quota(known ? status.getDbSizeQuota() : ASSUMED_QUOTA_BYTES).setUsedBytes(known ? inUse : own)
			.setRangeBytes(own)
			.build();
	}

}

package dev.kvserver.spring.boot.internal.ratelimit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.transport.GrpcKvStore;

/**
 * Leaves the last part of an external server's quota to other keys. Each write adds to
 * the history, and etcd does not compact it when space runs short. The size is polled in
 * the background while buckets are used. Thread-safe.
 */
final class QuotaGuard {

	private static final Log logger = LogFactory.getLog(QuotaGuard.class);

	private static final int NEW_BUCKETS_PERCENT = 80;

	private static final int WRITES_PERCENT = 90;

	/** An older size is ignored, since the store may have been compacted. */
	private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(30);

	private final ClientContext client;

	private final Throttle polls = new Throttle(Duration.ofSeconds(1));

	private volatile long usedPercent;

	private volatile long readNanos;

	QuotaGuard(ClientContext client) {
		this.client = client;
	}

	/** Asks for the size if that is due. Does not block. */
	void poll() {
		GrpcKvStore server = this.client.settings().external();
		if (server == null || !this.polls.tryAcquire()) {
			return;
		}
		Futures.onDone(Futures.detached(server::status), (status, failure) -> {
			if (status == null) {
				logger.debug("The size of the store is unknown", failure);
			}
			else {
				this.usedPercent = (status.getDbSizeQuota() > 0)
						? 100 * status.getDbSizeInUse() / status.getDbSizeQuota() : 0;
				this.readNanos = System.nanoTime();
			}
		});
	}

	/** Throws if a bucket must not be written. */
	void checkWrite(boolean newBucket) {
		long used = (System.nanoTime() - this.readNanos < VALID_NANOS) ? this.usedPercent : 0;
		if (used >= (newBucket ? NEW_BUCKETS_PERCENT : WRITES_PERCENT)) {
			throw new NoRoomException("The store uses " + used + " % of its quota, and rate limits leave the rest "
					+ "to other keys. Compact its history, or raise its quota");
		}
	}

}

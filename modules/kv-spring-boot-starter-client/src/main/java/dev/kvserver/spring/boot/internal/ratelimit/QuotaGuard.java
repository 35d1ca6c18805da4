package dev.kvserver.spring.boot.internal.ratelimit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.api.internal.Futures;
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

	private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final ClientContext client;

	private final AtomicLong nextPollNanos = new AtomicLong(System.nanoTime());

	private volatile long usedPercent;

	QuotaGuard(ClientContext client) {
		this.client = client;
	}

	/** Asks for the size if that is due. Does not block. */
	void poll() {
		GrpcKvStore server = this.client.settings().external();
		long now = System.nanoTime();
		long next = this.nextPollNanos.get();
		if (server == null || now - next < 0 || !this.nextPollNanos.compareAndSet(next, now + POLL_NANOS)) {
			return;
		}
		Futures.onDone(Futures.detached(server::status), (status, failure) -> {
			if (status == null) {
				logger.debug("The size of the store is unknown", failure);
			}
			else {
				this.usedPercent = (status.getDbSizeQuota() > 0)
						? 100 * status.getDbSizeInUse() / status.getDbSizeQuota() : 0;
			}
		});
	}

	/** Throws if a bucket must not be written. */
	void checkWrite(boolean newBucket) {
		long used = this.usedPercent;
		if (used >= (newBucket ? NEW_BUCKETS_PERCENT : WRITES_PERCENT)) {
			throw new NoRoomException("The store uses " + used + " % of its quota, and rate limits leave the rest "
					+ "to other keys. Compact its history, or raise its quota");
		}
	}

}

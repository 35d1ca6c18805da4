package dev.kvserver.server.internal.service.kv;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ForwardingCompletion;
import dev.kvserver.server.internal.support.proto.NestingLimit;
import dev.kvserver.server.internal.support.metrics.Histogram;

/**
 * Samples an engine's KV requests, but only as long as someone keeps querying the
 * samples. When sampling is off, the overhead is one volatile read per request. Once
 * sampling has expired, the next request frees the samples.
 * <p>
 * Per-prefix counters would need to know the prefix and the separator in advance. So
 * whole samples are kept, and each query groups them as it needs. Thread-safe.
 */
public final class TrafficSampler {

	/** How long requests are sampled after a query, and how long a sample is kept. */
	static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

	private final Clock clock;

	/** Null while sampling is off. Written under the lock. */
	private volatile @Nullable TrafficRing ring;

	/** When the sampling ends. Written under the lock. */
	private volatile long endNanos;

	TrafficSampler(Clock clock) {
		this.clock = clock;
	}

	/**
	 * Enables sampling for the next ten seconds, and returns the samples collected so
	 * far. A call copies up to several thousand references.
	 * @return the samples of the last ten seconds; none if there was no query in that
	 * time
	 */
	public synchronized TrafficReport sampleAndReport() {
		long now = this.clock.nanoTime();
		TrafficRing current = this.ring;
		if (current == null || hasEnded(now)) {
			current = new TrafficRing(now);
		}
		this.endNanos = now + WINDOW_NANOS;
		this.ring = current;
		return current.report(now);
	}

	private boolean hasEnded(long nowNanos) {
		return nowNanos - this.endNanos >= 0;
	}

	/** Returns the completion to use for a range, a put, a deletion or a txn. */
	Completion sample(Message request, Completion completion) {
		TrafficRing current = this.ring;
		if (current == null) {
			return completion;
		}
		if (hasEnded(this.clock.nanoTime())) {
			stop();
			return completion;
		}
		int weight = current.weight();
		boolean chosen = ThreadLocalRandom.current().nextInt(weight) == 0 && isMeasurable(request);
		return chosen ? new Sampled(request, weight, current, completion) : completion;
	}

	/**
	 * Whether it is safe to compute the size of a request. The computation is recursive,
	 * and the nesting has not been validated yet.
	 */
	private static boolean isMeasurable(Message request) {
		return !(request instanceof TxnRequest txn) || NestingLimit.fits(txn);
	}

	private synchronized void stop() {
		if (hasEnded(this.clock.nanoTime())) {
			this.ring = null;
		}
	}

	/** Adds a sample before it passes the outcome on. */
	private final class Sampled extends ForwardingCompletion {

		private final long begin = Histogram.begin();

		private final Message request;

		private final int weight;

		private final TrafficRing target;

		Sampled(Message request, int weight, TrafficRing target, Completion completion) {
			super(completion);
			this.request = request;
			this.weight = weight;
			this.target = target;
		}

		@Override
		protected void onEnd(@Nullable Message response) {
			this.target.add(TrafficSample.of(this.request, response, this.weight, TrafficSampler.this.clock.nanoTime(),
					Histogram.begin() - this.begin));
		}

	}

}

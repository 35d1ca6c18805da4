package dev.kvserver.client.internal.write;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import com.google.common.cache.CacheBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.PrefixMarker;

/**
 * Writes the {@link PrefixMarker} of features. That is a write of its own, for which no
 * caller waits, so that a user who may only write one queue can still use it.
 * Thread-safe.
 */
public final class PrefixRecorder {

	private static final Logger logger = LoggerFactory.getLogger(PrefixRecorder.class);

	/** Somebody can delete a marker together with its prefix. */
	private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

	/** Each refusal would be a line in the audit log. */
	private static final long REFUSED_INTERVAL_NANOS = TimeUnit.DAYS.toNanos(1);

	private static final int PREFIXES_MAX = 1_000;

	private final StoreWriter writer;

	private final LongSupplier nanoTime;

	/** When the marker of each prefix is checked again. */
	private final Map<String, Long> dueNanos = CacheBuilder.newBuilder()
		.maximumSize(PREFIXES_MAX)
		.<String, Long>build()
		.asMap();

	public PrefixRecorder(StoreWriter writer, LongSupplier nanoTime) {
		this.writer = writer.background();
		this.nanoTime = nanoTime;
	}

	/**
	 * Creates a marker unless it exists. A feature calls this before each write. It does
	 * not block, and rarely sends a request.
	 * @param prefix the empty one is not recorded, since it would cover the application's
	 * own keys
	 */
	public void record(String prefix, PrefixMarker marker) {
		if (prefix.isEmpty() || !takeIfDue(prefix)) {
			return;
		}
		Write create = Write.of(marker.creation(Keys.of(prefix))).idempotent();
		Futures.onDone(Futures.detached(() -> this.writer.submit(create)), (response, failure) -> {
			if (failure != null) {
				failed(prefix, failure);
			}
		});
	}

	/** Returns {@code true} to one of the threads that find a prefix due. */
	private boolean takeIfDue(String prefix) {
		long now = this.nanoTime.getAsLong();
		Long due = this.dueNanos.get(prefix);
		if (due == null) {
			return this.dueNanos.putIfAbsent(prefix, now + INTERVAL_NANOS) == null;
		}
		return now - due >= 0 && this.dueNanos.replace(prefix, due, now + INTERVAL_NANOS);
	}

	private void failed(String prefix, Throwable failure) {
		if (Futures.failedWith(failure, EtcdError.PERMISSION_DENIED)) {
			this.dueNanos.put(prefix, this.nanoTime.getAsLong() + REFUSED_INTERVAL_NANOS);
			logger.warn("Permit this user to read and write the key '{}{}'. Unless another client writes it, "
					+ "a restore of that prefix can give out ids or items again", prefix, PrefixMarker.NAME);
		}
		else {
			this.dueNanos.remove(prefix);
			logger.debug("The prefix '{}' was not recorded. The next write tries again", prefix, failure);
		}
	}

}

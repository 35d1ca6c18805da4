package dev.kvserver.spring.session;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.RangeRequest;

/**
 * The session meters. Each instance reports values for the whole application, except that
 * it only counts its own evictions. A scrape returns the last known session count, which
 * a background thread refreshes periodically and after each scrape.
 */
final class SessionMeters implements MeterBinder, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SessionMeters.class);

	private static final long PERIOD_SECONDS = 10;

	private final ScheduledExecutorService reader = DaemonThreads.timer("kv-session-meters");

	private final AtomicBoolean bound = new AtomicBoolean();

	private final AtomicBoolean readRequested = new AtomicBoolean();

	private final SessionStore store;

	private final SessionCounts events;

	/** NaN before the first read, and after one that has failed. */
	private volatile double active = Double.NaN;

	SessionMeters(SessionStore store, SessionCounts events) {
		this.store = store;
		this.events = events;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		if (this.bound.compareAndSet(false, true)) {
			var unused = this.reader.scheduleWithFixedDelay(this::read, PERIOD_SECONDS, PERIOD_SECONDS,
					TimeUnit.SECONDS);
		}
		Gauge.builder("kv.session.active", this, SessionMeters::scrape)
			.description("Sessions in the store")
			.register(registry);
		FunctionCounter.builder("kv.session.evicted.logins", this.store.cleanup(), SessionCleanup::evictedLogins)
			.description("Sessions with a login that this instance has evicted")
			.register(registry);
		Map<String, LongAdder> counts = new HashMap<>(
				Map.of("deleted", this.events.deleted(), "expired", this.events.expired()));
		if (this.store.settings().createdEvents()) {
			counts.put("created", this.events.created());
		}
		counts.forEach((type, count) -> FunctionCounter.builder("kv.session.events", count, LongAdder::sum)
			.description("Sessions that were created, deleted or have expired")
			.tag("type", type)
			.register(registry));
	}

	private double scrape() {
		if (this.readRequested.compareAndSet(false, true)) {
			this.reader.execute(this::read);
		}
		return this.active;
	}

	private void read() {
		SessionKeys keys = this.store.keys();
		try {
			// The data key of a former id is no session, but remains for a moment.
			this.active = (double) Math.max(0, count(keys.dataPrefix()) - count(keys.formerPrefix()));
		}
		catch (RuntimeException ex) {
			this.active = Double.NaN;
			logger.debug("Failed to count the sessions", ex);
		}
		this.readRequested.set(false);
	}

	private long count(String prefix) {
		RangeRequest request = Requests.prefix(Keys.of(prefix)).setCountOnly(true).setSerializable(true).build();
		return this.store.reader().background().range(request).getCount();
	}

	@Override
	public void close() {
		this.reader.shutdownNow();
	}

}

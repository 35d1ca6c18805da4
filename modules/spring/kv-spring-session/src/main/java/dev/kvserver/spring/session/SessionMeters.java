package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.boot.internal.support.GaugeSample;
import org.springframework.util.function.SingletonSupplier;

/**
 * The session meters. Each instance reports values for the whole application, except that
 * it only counts its own evictions. A scrape returns the last known session count, which
 * a background thread refreshes periodically and after each scrape.
 */
final class SessionMeters implements MeterBinder, AutoCloseable {

	private final ScheduledExecutorService reader = DaemonThreads.timer("kv-session-meters");

	/** Begins to read when the first registry is bound. */
	private final Supplier<GaugeSample<Long>> active = SingletonSupplier
		.of(() -> new GaugeSample<>(this.reader, Duration.ZERO, this::count));

	private final SessionStore store;

	private final SessionCounts events;

	SessionMeters(SessionStore store, SessionCounts events) {
		this.store = store;
		this.events = events;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		Gauge.builder("kv.session.active", this.active.get(), (last) -> last.get(Long::doubleValue))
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

	/** The data key of a former id is no session, but remains for a moment. */
	private long count() {
		SessionKeys keys = this.store.keys();
		return Math.max(0, count(keys.dataPrefix()) - count(keys.formerPrefix()));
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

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

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.RangeRequest;

/**
 * The meters of sessions. Each instance reports those of the whole application. A scrape
 * gets the last number of sessions, which a thread reads periodically and after the
 * scrape.
 */
final class SessionMeters implements MeterBinder, AutoCloseable {

	private static final long PERIOD_SECONDS = 10;

	private final ScheduledExecutorService reader = DaemonThreads.timer("kv-session-meters");

	private final AtomicBoolean started = new AtomicBoolean();

	private final AtomicBoolean requested = new AtomicBoolean();

	private final SessionStore store;

	private final SessionCounts events;

	private volatile double active = Double.NaN;

	SessionMeters(SessionStore store, SessionCounts events) {
		this.store = store;
		this.events = events;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		if (this.started.compareAndSet(false, true)) {
			var unused = this.reader.scheduleWithFixedDelay(this::count, PERIOD_SECONDS, PERIOD_SECONDS,
					TimeUnit.SECONDS);
		}
		Gauge.builder("kv.session.active", this, SessionMeters::lastCount)
			.description("Sessions in the store")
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

	private double lastCount() {
		if (this.requested.compareAndSet(false, true)) {
			this.reader.execute(this::count);
		}
		return this.active;
	}

	private void count() {
		RangeRequest request = Requests.prefix(Keys.of(this.store.keys().dataPrefix()))
			.setCountOnly(true)
			.setSerializable(true)
			.build();
		try {
			this.active = (double) this.store.client().background().range(request).getCount();
		}
		catch (KvException | IllegalStateException ex) {
			this.active = Double.NaN;
		}
		this.requested.set(false);
	}

	@Override
	public void close() {
		this.reader.shutdownNow();
	}

}

package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.context.ApplicationListener;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.proto.etcdserverpb.RangeRequest;

/** The meters of sessions. Each instance reports those of the whole application. */
final class SessionMeters implements MeterBinder, ApplicationListener<AbstractSessionEvent> {

	/** The other meters must still be scraped while the store is unavailable. */
	private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(1);

	private final SessionStore store;

	private final LongAdder created = new LongAdder();

	private final LongAdder deleted = new LongAdder();

	private final LongAdder expired = new LongAdder();

	SessionMeters(SessionStore store) {
		this.store = store;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		Gauge.builder("kv.session.active", this, SessionMeters::count)
			.description("Sessions in the store")
			.register(registry);
		Map.of("created", this.created, "deleted", this.deleted, "expired", this.expired)
			.forEach((type, count) -> FunctionCounter.builder("kv.session.events", count, LongAdder::sum)
				.description("Sessions that were created, deleted or have expired")
				.tag("type", type)
				.register(registry));
	}

	private double count() {
		RangeRequest request = Requests.prefix(Keys.of(this.store.keys().dataPrefix()))
			.setCountOnly(true)
			.setSerializable(true)
			.build();
		try {
			ClientContext client = this.store.client().background();
			return (double) KvStore.await(client.withTimeout(client.store().range(request)), COUNT_TIMEOUT).getCount();
		}
		catch (KvException | IllegalStateException ex) {
			return Double.NaN;
		}
	}

	@Override
	public void onApplicationEvent(AbstractSessionEvent event) {
		if (event instanceof SessionCreatedEvent) {
			this.created.increment();
		}
		else if (event instanceof SessionDeletedEvent) {
			this.deleted.increment();
		}
		else if (event instanceof SessionExpiredEvent) {
			this.expired.increment();
		}
	}

}

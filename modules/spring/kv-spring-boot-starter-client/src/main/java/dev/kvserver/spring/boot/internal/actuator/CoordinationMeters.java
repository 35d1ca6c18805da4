package dev.kvserver.spring.boot.internal.actuator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.concurrency.KvLockListener;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

/**
 * Meters for locks and leadership. The names of locks are not tags, since there can be
 * any number of them.
 */
public final class CoordinationMeters implements MeterBinder, KvLockListener {

	private final ObjectProvider<KvLeadership> leadership;

	private final ObjectProvider<KvLocks> locks;

	private final List<Bound> bound = new CopyOnWriteArrayList<>();

	private volatile List<KvLocks> knownLocks = List.of();

	public CoordinationMeters(ObjectProvider<KvLeadership> leadership, ObjectProvider<KvLocks> locks) {
		this.leadership = leadership;
		this.locks = locks;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		this.bound.add(new Bound(
				Timer.builder("kv.lock.wait").description("Time until a lock was acquired").register(registry),
				Counter.builder("kv.lock.lost")
					.description("Locks that were lost before they were released")
					.register(registry),
				MultiGauge.builder("kv.leadership").description("Whether this instance leads").register(registry)));
		TimeGauge.builder("kv.lock.held.age", this, TimeUnit.NANOSECONDS, CoordinationMeters::oldestHoldNanos)
			.description("Time for which this instance has held its oldest lock")
			.register(registry);
		updateRoles();
	}

	/** Finds the locks only after the start, since they depend on this listener. */
	@EventListener(ContextRefreshedEvent.class)
	void findLocks() {
		this.knownLocks = this.locks.stream().toList();
	}

	private long oldestHoldNanos() {
		return this.knownLocks.stream().mapToLong((each) -> each.oldestHoldAge().toNanos()).max().orElse(0);
	}

	@Override
	public void onAcquired(String name, Duration waited) {
		this.bound.forEach((meters) -> meters.waits().record(waited));
	}

	@Override
	public void onLost(String name) {
		this.bound.forEach((meters) -> meters.losses().increment());
	}

	/** Updates the gauges, since roles can be added at any time. */
	@EventListener({ ContextRefreshedEvent.class, KvLeadershipGrantedEvent.class })
	void updateRoles() {
		this.leadership.ifAvailable((known) -> {
			List<MultiGauge.Row<?>> rows = new ArrayList<>();
			for (String role : known.roles()) {
				rows.add(MultiGauge.Row.of(Tags.of("role", role), known,
						(all) -> (all.leadership(role) != null) ? 1 : 0));
			}
			this.bound.forEach((meters) -> meters.leads().register(rows));
		});
	}

	/** The meters in one registry. */
	private record Bound(Timer waits, Counter losses, MultiGauge leads) {
	}

}

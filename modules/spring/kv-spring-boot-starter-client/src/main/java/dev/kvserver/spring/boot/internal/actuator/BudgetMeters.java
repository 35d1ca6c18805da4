package dev.kvserver.spring.boot.internal.actuator;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;

/**
 * The meters of the budgets of sessions, shared caches and rate limits. A budget's meters
 * are registered when its feature is first used. A scrape returns the latest measurement
 * without blocking.
 */
public final class BudgetMeters implements MeterBinder {

	private final ObjectProvider<KvClient> clients;

	/** Guarded by this, like the budgets. */
	private final List<MeterRegistry> registries = new ArrayList<>();

	private final Set<Budget> budgets = new LinkedHashSet<>();

	public BudgetMeters(ObjectProvider<KvClient> clients) {
		this.clients = clients;
	}

	@Override
	public synchronized void bindTo(MeterRegistry registry) {
		this.registries.add(registry);
		this.budgets.forEach((budget) -> register(budget, registry));
	}

	/**
	 * Looks up the clients after the context refresh, since the registry can be created
	 * before them.
	 */
	@EventListener(ContextRefreshedEvent.class)
	public void findClients() {
		this.clients.forEach((client) -> ClientInternals.of(client).budgets().forEach(this::add));
	}

	private synchronized void add(Budget budget) {
		if (this.budgets.add(budget)) {
			this.registries.forEach((registry) -> register(budget, registry));
		}
	}

	private static void register(Budget budget, MeterRegistry registry) {
		Tags tags = Tags.of("feature", budget.kind().tag(), "prefix", budget.prefix());
		Gauge.builder("kv.budget.used", budget, (each) -> figure(each, Budget.Figures::usedBytes))
			.description("What the keys of a feature take of the store")
			.baseUnit(BaseUnits.BYTES)
			.tags(tags)
			.register(registry);
		Gauge.builder("kv.budget.limit", budget, (each) -> figure(each, Budget.Figures::limitBytes))
			.description("What the keys of a feature may take of the store")
			.baseUnit(BaseUnits.BYTES)
			.tags(tags)
			.register(registry);
		FunctionCounter.builder("kv.budget.evictions", budget, Budget::evictionCount)
			.description("Entries that this instance has evicted")
			.tags(tags)
			.register(registry);
		FunctionCounter.builder("kv.budget.refusals", budget, Budget::refusalCount)
			.description("Writes that this instance has refused for lack of room")
			.tags(tags)
			.register(registry);
	}

	private static double figure(Budget budget, ToLongFunction<Budget.Figures> figure) {
		Budget.Figures last = budget.figures();
		return (last != null) ? (double) figure.applyAsLong(last) : Double.NaN;
	}

}

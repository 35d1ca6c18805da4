package dev.kvserver.client.internal.budget;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.proto.extensionpb.SpaceLimit;

/** The budgets of a client, for its features, its meters and the console. Thread-safe. */
public final class Budgets {

	/** The fraction of the store that caches and rate limits each get by default. */
	static final double FIXED_SHARE = 3.0 / 16;

	/** Sessions may fill the store up to this fraction. No limit is larger. */
	private static final double MAX_SHARE = 0.75;

	private static final double MIN_SESSIONS_SHARE = 0.1;

	private final StoreReader reader;

	private final ClientScheduler scheduler;

	private final Map<BudgetKind, Long> limits = new ConcurrentHashMap<>();

	/** Guarded by this, like the listeners. */
	private final List<Budget> budgets = new ArrayList<>();

	private final List<Consumer<Budget>> listeners = new ArrayList<>();

	public Budgets(StoreReader reader, ClientScheduler scheduler) {
		this.reader = reader;
		this.scheduler = scheduler;
	}

	/** Replaces the default limit of a feature. */
	public void setLimit(BudgetKind kind, long bytes) {
		this.limits.put(kind, bytes);
	}

	/** Returns the limit of a feature in a resource that was measured for its keys. */
	long limitBytes(BudgetKind kind, SpaceLimit resource) {
		long capacity = resource.getCapacityBytes();
		long most = (long) (MAX_SHARE * capacity);
		long byDefault = (kind == BudgetKind.SESSIONS)
				? Math.max((long) (MIN_SESSIONS_SHARE * capacity), most - resource.getOtherBytes())
				: (long) (FIXED_SHARE * capacity);
		return Math.max(1, Math.min(most, this.limits.getOrDefault(kind, byDefault)));
	}

	/**
	 * Returns the budget for a feature's keys with a prefix, and creates it on first use.
	 * Sends no request.
	 */
	public synchronized Budget get(BudgetKind kind, String prefix) {
		for (Budget known : this.budgets) {
			if (known.kind() == kind && known.prefix().equals(prefix)) {
				return known;
			}
		}
		Budget budget = new Budget(this.reader, this.scheduler, kind, prefix, (resource) -> limitBytes(kind, resource));
		this.budgets.add(budget);
		this.listeners.forEach((listener) -> listener.accept(budget));
		return budget;
	}

	public synchronized List<Budget> all() {
		return List.copyOf(this.budgets);
	}

	/** Passes each budget to a listener, including budgets that are created later. */
	public synchronized void forEach(Consumer<Budget> listener) {
		this.listeners.add(listener);
		this.budgets.forEach(listener);
	}

}

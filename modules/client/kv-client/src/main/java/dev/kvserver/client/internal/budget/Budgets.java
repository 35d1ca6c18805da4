package dev.kvserver.client.internal.budget;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;

/** The budgets of a client, for its features, its meters and the console. Thread-safe. */
public final class Budgets {

	/** The part of the store that the features divide. No limit is larger. */
	private static final double FEATURES_SHARE = 0.75;

	private final StoreReader reader;

	private final ClientScheduler scheduler;

	private final Map<BudgetKind, Long> limits = new ConcurrentHashMap<>();

	private volatile Set<BudgetKind> declared = Set.of();

	/** Guarded by this, like the listeners. */
	private final List<Budget> budgets = new ArrayList<>();

	private final List<Consumer<Budget>> listeners = new ArrayList<>();

	public Budgets(StoreReader reader, ClientScheduler scheduler) {
		this.reader = reader;
		this.scheduler = scheduler;
	}

	/** Names the features that the application has, when it starts. */
	public void declare(Set<BudgetKind> features) {
		this.declared = Set.copyOf(features);
	}

	/** Replaces the default limit of a feature. The other limits stay as they are. */
	public void setLimit(BudgetKind kind, long bytes) {
		this.limits.put(kind, bytes);
	}

	/**
	 * Returns the limit of a feature in a store of a size. One that was not declared gets
	 * the share that it would have had, and takes nothing from the others.
	 */
	long limitBytes(BudgetKind kind, long capacityBytes) {
		long all = (long) (FEATURES_SHARE * capacityBytes);
		Set<BudgetKind> features = EnumSet.of(kind);
		features.addAll(this.declared);
		long share = all / features.size();
		if (features.contains(BudgetKind.SESSIONS)) {
			// Sessions get what the absent features leave, since nobody can load them
			// again.
			long least = all / BudgetKind.values().length;
			share = (kind == BudgetKind.SESSIONS) ? all - least * (features.size() - 1) : least;
		}
		return Math.max(1, Math.min(all, this.limits.getOrDefault(kind, share)));
	}

	/** Returns the only budget of a feature's keys with a prefix. Sends no request. */
	public synchronized Budget get(BudgetKind kind, String prefix) {
		for (Budget known : this.budgets) {
			if (known.kind() == kind && known.prefix().equals(prefix)) {
				return known;
			}
		}
		Budget budget = new Budget(this.reader, this.scheduler, kind, prefix, (capacity) -> limitBytes(kind, capacity));
		this.budgets.add(budget);
		this.listeners.forEach((listener) -> listener.accept(budget));
		return budget;
	}

	public synchronized List<Budget> all() {
		return List.copyOf(this.budgets);
	}

	/** Passes each budget to a listener, also those that are created later. */
	public synchronized void forEach(Consumer<Budget> listener) {
		this.listeners.add(listener);
		this.budgets.forEach(listener);
	}

}

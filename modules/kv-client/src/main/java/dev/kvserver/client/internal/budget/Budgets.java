package dev.kvserver.client.internal.budget;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.client.internal.context.ClientContext;

/** The budgets of a client, for its features, its meters and the console. Thread-safe. */
public final class Budgets {

	private final ClientContext client;

	/** Guarded by this, like the listeners. */
	private final List<Budget> budgets = new ArrayList<>();

	private final List<Consumer<Budget>> listeners = new ArrayList<>();

	private Budgets(ClientContext client) {
		this.client = client;
	}

	public static Budgets of(ClientContext client) {
		return client.shared(Budgets.class, () -> new Budgets(client));
	}

	/** Returns the only budget of a feature's keys with a prefix. Sends no request. */
	public synchronized Budget get(BudgetKind kind, String prefix) {
		for (Budget known : this.budgets) {
			if (known.kind() == kind && known.prefix().equals(prefix)) {
				return known;
			}
		}
		Budget budget = new Budget(this.client, kind, prefix);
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

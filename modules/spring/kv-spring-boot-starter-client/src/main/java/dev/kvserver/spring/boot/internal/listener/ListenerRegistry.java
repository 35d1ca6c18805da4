package dev.kvserver.spring.boot.internal.listener;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The listeners of one kind. Thread-safe.
 *
 * @param <L> the type of the listeners
 */
final class ListenerRegistry<L> {

	private final List<L> found = new ArrayList<>();

	private final Map<Object, Consumer<L>> consumers = new LinkedHashMap<>();

	void add(L listener) {
		List<Consumer<L>> current;
		synchronized (this) {
			this.found.add(listener);
			current = List.copyOf(this.consumers.values());
		}
		current.forEach((consumer) -> consumer.accept(listener));
	}

	/**
	 * Passes all listeners to a consumer, including those of beans that are created
	 * later.
	 */
	void attach(Object owner, Consumer<L> consumer) {
		List<L> before;
		synchronized (this) {
			this.consumers.put(owner, consumer);
			before = List.copyOf(this.found);
		}
		before.forEach(consumer);
	}

	/** Starts an action for each listener. Completes when all of them have. */
	CompletableFuture<Void> all(Function<L, CompletableFuture<?>> action) {
		List<L> current;
		synchronized (this) {
			current = List.copyOf(this.found);
		}
		return CompletableFuture.allOf(current.stream().map(action).toArray(CompletableFuture<?>[]::new));
	}

	synchronized void detach(Object owner) {
		this.consumers.remove(owner);
	}

}

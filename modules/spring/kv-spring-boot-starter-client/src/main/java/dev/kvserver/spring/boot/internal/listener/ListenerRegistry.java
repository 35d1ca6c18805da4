package dev.kvserver.spring.boot.internal.listener;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The listeners that were found. Thread-safe.
 */
final class ListenerRegistry {

	private final List<KvListenerMethod> found = new ArrayList<>();

	private final Map<Object, Consumer<List<KvListenerMethod>>> consumers = new LinkedHashMap<>();

	void add(KvListenerMethod listener) {
		List<Consumer<List<KvListenerMethod>>> current;
		synchronized (this) {
			this.found.add(listener);
			current = List.copyOf(this.consumers.values());
		}
		current.forEach((consumer) -> consumer.accept(List.of(listener)));
	}

	/**
	 * Passes all listeners to a consumer, including those of beans that are created
	 * later.
	 */
	void attach(Object owner, Consumer<List<KvListenerMethod>> consumer) {
		List<KvListenerMethod> before;
		synchronized (this) {
			this.consumers.put(owner, consumer);
			before = List.copyOf(this.found);
		}
		consumer.accept(before);
	}

	/**
	 * Starts an action for each listener. The result completes when all actions have
	 * completed.
	 */
	CompletableFuture<Void> all(Function<KvListenerMethod, CompletableFuture<?>> action) {
		List<KvListenerMethod> current;
		synchronized (this) {
			current = List.copyOf(this.found);
		}
		return CompletableFuture.allOf(current.stream().map(action).toArray(CompletableFuture<?>[]::new));
	}

	synchronized void detach(Object owner) {
		this.consumers.remove(owner);
	}

}

package dev.kvserver.spring.boot.internal.config;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.spring.boot.config.KvConfig;

/** A value and its listeners. Thread-safe. */
final class ConfigHolder<T> implements KvConfig<T> {

	private static final Log logger = LogFactory.getLog(KvConfig.class);

	private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();

	private volatile T value;

	ConfigHolder(T value) {
		this.value = value;
	}

	@Override
	public T get() {
		return this.value;
	}

	void set(T next) {
		this.value = next;
	}

	@Override
	public Runnable onChange(Consumer<? super T> listener) {
		// An object of its own, since the same listener can be added twice.
		Consumer<T> added = listener::accept;
		this.listeners.add(added);
		return () -> this.listeners.remove(added);
	}

	void notifyListeners() {
		T current = this.value;
		for (Consumer<T> listener : this.listeners) {
			try {
				listener.accept(current);
			}
			catch (RuntimeException ex) {
				logger.error("A listener of KvConfig<" + current.getClass().getSimpleName() + "> has failed", ex);
			}
		}
	}

}

package dev.kvserver.spring.config.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import dev.kvserver.spring.config.KvConfig;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** A value, the properties that it was bound from, and its listeners. Thread-safe. */
final class ConfigHolder<T> implements KvConfig<T> {

	private static final Log logger = LogFactory.getLog(KvConfig.class);

	private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();

	private final ConfigBinder<T> binder;

	/** Guarded by the {@link ConfigBindings}. */
	private List<?> inputs;

	private volatile T value;

	/** Reads the inputs first, so that a change during the binding is not missed. */
	ConfigHolder(ConfigBinder<T> binder) {
		this.binder = binder;
		this.inputs = binder.inputs();
		this.value = binder.bind();
	}

	@Override
	public T get() {
		return this.value;
	}

	void validate() {
		if (!this.binder.inputs().equals(this.inputs)) {
			this.binder.bind();
		}
	}

	/** Rebinds the value. Can only fail if a non-imported property has changed. */
	boolean update() {
		T before = this.value;
		try {
			List<?> current = this.binder.inputs();
			if (current.equals(this.inputs)) {
				return false;
			}
			this.inputs = current;
			this.value = this.binder.bind();
			return !this.value.equals(before);
		}
		catch (RuntimeException ex) {
			logger.error("KvConfig<" + before.getClass().getSimpleName() + "> keeps its previous value", ex);
			return false;
		}
	}

	@Override
	public Runnable onChange(Consumer<? super T> listener) {
		// Wrap the listener to give it a unique identity, since the same listener can be
		// added twice.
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

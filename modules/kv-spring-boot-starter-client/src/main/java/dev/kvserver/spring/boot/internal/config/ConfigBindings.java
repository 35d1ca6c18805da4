package dev.kvserver.spring.boot.internal.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ConfigurableApplicationContext;

import dev.kvserver.spring.boot.config.KvConfig;
import dev.kvserver.spring.boot.config.KvConfigs;

/** Binds, validates and updates the {@link KvConfig} of each type. Thread-safe. */
public final class ConfigBindings implements KvConfigs {

	private static final Log logger = LogFactory.getLog(KvConfig.class);

	private final ConfigurableApplicationContext context;

	/** Guarded by this. */
	private final Map<Class<?>, Binding<?>> bindings = new LinkedHashMap<>();

	public ConfigBindings(ConfigurableApplicationContext context) {
		this.context = context;
	}

	@Override
	@SuppressWarnings("unchecked")
	public synchronized <T> KvConfig<T> get(Class<T> type) {
		Binding<?> binding = this.bindings.get(type);
		if (binding == null) {
			binding = new Binding<>(new ConfigBinder<>(type, this.context));
			this.bindings.put(type, binding);
		}
		return (KvConfig<T>) binding.holder;
	}

	/** Throws an exception unless the environment is valid for all types. */
	synchronized void validate() {
		List.copyOf(this.bindings.values()).forEach(Binding::validate);
	}

	/** Replaces all values that have changed, and then calls their listeners. */
	void update() {
		List<ConfigHolder<?>> changed = new ArrayList<>();
		synchronized (this) {
			for (Binding<?> binding : List.copyOf(this.bindings.values())) {
				if (binding.update()) {
					changed.add(binding.holder);
				}
			}
		}
		changed.forEach(ConfigHolder::notifyListeners);
	}

	/** A holder, and the properties of its value. */
	private static final class Binding<T> {

		private final ConfigBinder<T> binder;

		private final ConfigHolder<T> holder;

		private List<?> inputs;

		/** Reads the inputs first, so that a change during the binding is not missed. */
		Binding(ConfigBinder<T> binder) {
			this.binder = binder;
			this.inputs = binder.inputs();
			this.holder = new ConfigHolder<>(binder.bind());
		}

		void validate() {
			if (!this.binder.inputs().equals(this.inputs)) {
				this.binder.bind();
			}
		}

		/** Rebinds the value. Can only fail if a non-imported property has changed. */
		boolean update() {
			T before = this.holder.get();
			try {
				List<?> current = this.binder.inputs();
				if (current.equals(this.inputs)) {
					return false;
				}
				this.inputs = current;
				T next = this.binder.bind();
				this.holder.set(next);
				return !next.equals(before);
			}
			catch (RuntimeException ex) {
				logger.error("KvConfig<" + before.getClass().getSimpleName() + "> keeps its previous value", ex);
				return false;
			}
		}

	}

}

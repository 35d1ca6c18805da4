package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.spring.config.KvConfig;
import dev.kvserver.spring.config.KvConfigs;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.NativeDetector;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Binds, validates and updates the {@link KvConfig} of each type. Thread-safe. */
public final class ConfigBindings implements KvConfigs, SmartApplicationListener {

	/** The event is known by name, since this module does not depend on Spring Cloud. */
	private static final String CLOUD_EVENT = "org.springframework.cloud.context.environment.EnvironmentChangeEvent";

	/** Shows that the application has the part of Spring Cloud that refreshes it. */
	private static final String CLOUD_REFRESH = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration";

	private final ConfigurableApplicationContext context;

	/** Guarded by this. */
	private final Map<Class<?>, ConfigHolder<?>> bindings = new LinkedHashMap<>();

	public ConfigBindings(ConfigurableApplicationContext context) {
		this.context = context;
		requireCloudEvent(context.getClassLoader());
	}

	/** A native image cannot be refreshed, and omits the classes that it does not use. */
	private static void requireCloudEvent(@Nullable ClassLoader classes) {
		if (ClassUtils.isPresent(CLOUD_REFRESH, classes) && !NativeDetector.inNativeImage()) {
			Assert.state(ClassUtils.isPresent(CLOUD_EVENT, classes),
					"This version of Spring Cloud lacks " + CLOUD_EVENT + ", so a KvConfig would miss its refreshes. "
							+ "Use a version that KV Server supports, or upgrade KV Server");
		}
	}

	@Override
	@SuppressWarnings("unchecked")
	public synchronized <T> KvConfig<T> get(Class<T> type) {
		ConfigHolder<?> binding = this.bindings.get(type);
		if (binding == null) {
			binding = new ConfigHolder<>(new ConfigBinder<>(type, this.context));
			this.bindings.put(type, binding);
		}
		return (KvConfig<T>) binding;
	}

	@Override
	public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
		return type.getName().equals(CLOUD_EVENT);
	}

	/** Spring Cloud has refreshed the environment, which is now complete. */
	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		update();
	}

	/** The application's listeners see the new values. */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	/** Throws an exception unless the environment is valid for all types. */
	synchronized void validate() {
		List.copyOf(this.bindings.values()).forEach(ConfigHolder::validate);
	}

	/** Replaces all values that have changed, and then calls their listeners. */
	void update() {
		List<ConfigHolder<?>> changed = new ArrayList<>();
		synchronized (this) {
			for (ConfigHolder<?> binding : List.copyOf(this.bindings.values())) {
				if (binding.update()) {
					changed.add(binding);
				}
			}
		}
		changed.forEach(ConfigHolder::notifyListeners);
	}

}

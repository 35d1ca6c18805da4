package dev.kvserver.spring.boot.internal.actuator;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;

import dev.kvserver.spring.boot.internal.listener.KvListenerBeanPostProcessor;
import dev.kvserver.spring.boot.internal.listener.ListenerInvoker;

/**
 * Meters for annotated listeners. Unlike observations, they need no tracing.
 */
public final class ListenerMeters implements MeterBinder {

	private final ObjectProvider<KvListenerBeanPostProcessor> listeners;

	public ListenerMeters(ObjectProvider<KvListenerBeanPostProcessor> listeners) {
		this.listeners = listeners;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		this.listeners.ifAvailable((found) -> found.observe((listener) -> bind(registry, listener)));
	}

	private static void bind(MeterRegistry registry, ListenerInvoker listener) {
		Gauge.builder("kv.listener.running", listener, (each) -> each.isRunning() ? 1 : 0)
			.tag("listener", listener.id())
			.description("Whether the listener is started, and not rejected by the server")
			.register(registry);
		Gauge.builder("kv.listener.lag", listener, ListenerInvoker::lag)
			.tag("listener", listener.id())
			.description("Revisions by which a leader's listener is behind the store")
			.register(registry);
		Timer.Builder calls = Timer.builder("kv.listener.duration")
			.tag("listener", listener.id())
			.description("Calls of the listener");
		Timer successes = calls.tag("outcome", "success").register(registry);
		Timer failures = calls.tag("outcome", "failure").register(registry);
		listener.observe((duration, failure) -> ((failure != null) ? failures : successes).record(duration));
	}

}

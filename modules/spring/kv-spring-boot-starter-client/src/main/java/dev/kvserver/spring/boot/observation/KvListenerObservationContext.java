package dev.kvserver.spring.boot.observation;

import java.util.List;

import dev.kvserver.client.watch.KvEvent;
import io.micrometer.observation.Observation;

/** Observation context for a listener call. */
public final class KvListenerObservationContext extends Observation.Context {

	private final String listenerName;

	private final List<KvEvent> events;

	/** Creates the context of a call with at least one event. */
	public KvListenerObservationContext(String listenerName, List<KvEvent> events) {
		this.listenerName = listenerName;
		this.events = events;
	}

	/**
	 * The name of the listener.
	 * @return {@code bean.method} for an annotated method, and otherwise the name of the
	 * class without its package
	 */
	public String getListenerName() {
		return this.listenerName;
	}

	/**
	 * The events of the call. Their keys and values may be secret.
	 * @return the events, at least one
	 */
	public List<KvEvent> getEvents() {
		return this.events;
	}

}

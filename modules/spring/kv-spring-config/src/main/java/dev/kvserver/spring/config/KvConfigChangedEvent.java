package dev.kvserver.spring.config;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

import org.springframework.context.ApplicationEvent;

/**
 * Published when imported configuration has changed and the environment contains the new
 * values. Changes within {@code kv.config.settle-time} cause a single event. Published on
 * a dedicated thread, so listeners may block. A listener that throws an exception rejects
 * the change: the previous values are restored, and another event is published.
 */
public final class KvConfigChangedEvent extends ApplicationEvent {

	private static final long serialVersionUID = 1L;

	private final TreeSet<String> names;

	/** Creates the event for the names of the changed properties. */
	public KvConfigChangedEvent(Object source, Set<String> names) {
		super(source);
		this.names = new TreeSet<>(names);
	}

	/**
	 * The changed properties.
	 * @return the sorted names of the properties that were added, changed or removed; not
	 * empty
	 */
	public Set<String> getNames() {
		return Collections.unmodifiableSet(this.names);
	}

}

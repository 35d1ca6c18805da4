package dev.kvserver.server.internal.support.metrics;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;

import dev.kvserver.server.internal.shared.report.MetricListener;

/**
 * Connects the sources of values with the listeners, regardless of which is added first.
 * Each source gets its recorders in advance, so that a value needs no lookup.
 * Thread-safe.
 */
final class ValueFeed {

	private final IdentityHashMap<ValueSource, Series> sources = new IdentityHashMap<>();

	private List<MetricListener> listeners = List.of();

	/** Adds a source. A source with several names in etcd keeps the first name. */
	synchronized void add(ValueSource source, String family, String... labels) {
		Series series = new Series(family, List.of(labels));
		if (this.sources.putIfAbsent(source, series) == null) {
			connect(source, series);
		}
	}

	synchronized void setListeners(List<MetricListener> listeners) {
		this.listeners = List.copyOf(listeners);
		this.sources.forEach(this::connect);
	}

	private void connect(ValueSource source, Series series) {
		source.setRecorder(this.listeners.stream()
			.map((listener) -> listener.recorder(series.family(), series.labels()))
			.filter(Objects::nonNull)
			.reduce(LongConsumer::andThen)
			.orElse(null));
	}

	private record Series(String family, List<String> labels) {
	}

}

package dev.kvserver.server.internal.support.metrics;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricListener;
import dev.kvserver.server.internal.shared.report.MetricType;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a server. Common registries would change some of etcd's names, for
 * example by removing {@code _total} from a gauge's name. Thread-safe.
 */
public final class MetricRegistry {

	private final ConcurrentSkipListMap<String, Source> families = new ConcurrentSkipListMap<>();

	private final Instant since = Instant.now();

	private final ValueFeed values = new ValueFeed();

	private final List<ValueFeed> feeds = new CopyOnWriteArrayList<>(List.of(this.values));

	/**
	 * Adds a metric family.
	 * @param name its name
	 * @param type its type
	 * @param help its description
	 * @param source adds the current samples; may read files, but must not block
	 * otherwise
	 * @throws IllegalArgumentException if there is a family with that name
	 */
	public void add(String name, MetricType type, String help, Consumer<SampleSink> source) {
		if (this.families.putIfAbsent(name, new Source(type, help, source)) != null) {
			throw new IllegalArgumentException("Two families with the name " + name);
		}
	}

	/**
	 * Adds a gauge.
	 * @param name its name
	 * @param help its description
	 * @param value returns the current value
	 */
	public void gauge(String name, String help, LongSupplier value) {
		add(name, MetricType.GAUGE, help, (sink) -> sink.add(value.getAsLong()));
	}

	/**
	 * Adds a counter.
	 * @param name its name
	 * @param help its description
	 * @param value returns the current value
	 */
	public void counter(String name, String help, LongSupplier value) {
		add(name, MetricType.COUNTER, help, (sink) -> sink.add(value.getAsLong()));
	}

	void counter(String name, String help, Counter counter) {
		counter(name, help, counter::value);
	}

	/** Adds a family with one number, which has no sample while it is NaN. */
	void addIfKnown(String name, MetricType type, String help, DoubleSupplier value) {
		add(name, type, help, (sink) -> {
			double now = value.getAsDouble();
			if (!Double.isNaN(now)) {
				sink.add(now);
			}
		});
	}

	void histogram(String name, String help, Histogram histogram) {
		add(name, MetricType.HISTOGRAM, help, (sink) -> sink.add(histogram));
		this.values.add(histogram, name);
	}

	/**
	 * Adds a family of histograms, which are only reported once they have values.
	 * @param labels returns the labels for a name and an outcome
	 */
	void histograms(String name, String help, BiFunction<String, String, String[]> labels,
			OutcomeHistograms... groups) {
		Map<Histogram, String[]> series = new LinkedHashMap<>();
		for (OutcomeHistograms group : groups) {
			group.forEach((kind, success, histogram) -> series.put(histogram, labels.apply(kind, success)));
		}
		add(name, MetricType.HISTOGRAM, help, (sink) -> series.forEach(sink::addIfObserved));
		series.forEach((histogram, itsLabels) -> this.values.add(histogram, name, itsLabels));
	}

	/** Adds a total of bytes, which is a gauge in etcd. Listeners get each size. */
	void sizes(String name, String help, Counter bytes) {
		gauge(name, help, bytes::value);
		this.values.add(bytes, name);
	}

	/**
	 * Adds the feed of a component that creates its series later. Must be called before
	 * the listeners are set.
	 */
	void include(ValueFeed feed) {
		this.feeds.add(feed);
	}

	/**
	 * Replaces the listeners for individual values.
	 * @param listeners the listeners that receive all subsequent values
	 */
	public void setListeners(List<MetricListener> listeners) {
		this.feeds.forEach((feed) -> feed.setListeners(listeners));
	}

	/**
	 * Collects all metrics.
	 * @return all families, ordered by name; families with labels may have no samples
	 */
	public List<MetricFamily> gather() {
		List<MetricFamily> gathered = new ArrayList<>();
		this.families.forEach((name, source) -> gathered.add(source.gather(name, this.since)));
		return gathered;
	}

	/**
	 * Collects the metrics of one family.
	 * @param name its name
	 * @return the family, or {@code null} if there is none
	 */
	public @Nullable MetricFamily gather(String name) {
		Source source = this.families.get(name);
		return (source != null) ? source.gather(name, this.since) : null;
	}

	private record Source(MetricType type, String help, Consumer<SampleSink> numbers) {

		MetricFamily gather(String name, Instant since) {
			SampleSink sink = new SampleSink();
			this.numbers.accept(sink);
			return new MetricFamily(name, this.type, this.help, sink.samples(), since);
		}

	}

}

package dev.kvserver.conformance.metrics;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

import org.hawkular.agent.prometheus.text.TextPrometheusMetricsProcessor;
import org.hawkular.agent.prometheus.types.Counter;
import org.hawkular.agent.prometheus.types.Gauge;
import org.hawkular.agent.prometheus.types.Histogram;
import org.hawkular.agent.prometheus.types.Metric;
import org.hawkular.agent.prometheus.types.MetricFamily;
import org.hawkular.agent.prometheus.types.Summary;
import org.hawkular.agent.prometheus.walkers.CollectorPrometheusMetricsWalker;

/** The metrics of a server, read by the parser of another project. */
final class Scrape {

	private static final HttpClient CLIENT = HttpClient.newHttpClient();

	private final Map<String, MetricFamily> families = new LinkedHashMap<>();

	private Scrape(byte[] text) {
		CollectorPrometheusMetricsWalker walker = new CollectorPrometheusMetricsWalker();
		new TextPrometheusMetricsProcessor(new ByteArrayInputStream(text), walker).walk();
		for (MetricFamily family : walker.getAllMetricFamilies()) {
			if (this.families.put(family.getName(), family) != null) {
				throw new AssertionError("Two families named " + family.getName());
			}
		}
	}

	/** Reads the metrics of a server. Blocks. */
	static Scrape of(int port) {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics")).build();
		HttpResponse<byte[]> response = CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).join();
		if (response.statusCode() != 200) {
			throw new AssertionError("Status " + response.statusCode());
		}
		return new Scrape(response.body());
	}

	/** Returns the metrics by name. */
	Map<String, MetricFamily> families() {
		return this.families;
	}

	/**
	 * Returns the values of some metrics by their names with labels. For a histogram,
	 * this is the number of its values.
	 * @param wanted accepts the names
	 * @return the values by name
	 */
	Map<String, Double> numbers(Predicate<String> wanted) {
		Map<String, Double> numbers = new TreeMap<>();
		for (MetricFamily family : this.families.values()) {
			if (wanted.test(family.getName())) {
				for (Metric metric : family.getMetrics()) {
					numbers.put(metric.getName() + new TreeMap<>(metric.getLabels()), number(metric));
				}
			}
		}
		return numbers;
	}

	private static double number(Metric metric) {
		if (metric instanceof Counter counter) {
			return counter.getValue();
		}
		if (metric instanceof Gauge gauge) {
			return gauge.getValue();
		}
		if (metric instanceof Histogram histogram) {
			return (double) histogram.getSampleCount();
		}
		return (double) ((Summary) metric).getSampleCount();
	}

}

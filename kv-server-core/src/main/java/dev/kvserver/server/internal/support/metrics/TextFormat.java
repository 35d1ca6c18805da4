package dev.kvserver.server.internal.support.metrics;

import java.util.List;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Formats metrics as text: in Prometheus' text format 0.0.4, as etcd does, or in
 * OpenMetrics, which has other names for counters and an end marker.
 */
public enum TextFormat {

	/** Prometheus' text format. */
	PROMETHEUS("text/plain; version=0.0.4; charset=utf-8; escaping=underscores"),
	/** OpenMetrics. */
	OPEN_METRICS("application/openmetrics-text; version=1.0.0; charset=utf-8; escaping=underscores");

	private static final String TOTAL = "_total";

	private final String contentType;

	TextFormat(String contentType) {
		this.contentType = contentType;
	}

	/**
	 * The content type.
	 * @return the value of the header Content-Type
	 */
	public String contentType() {
		return this.contentType;
	}

	/**
	 * Formats metrics.
	 * @param families the families in the order of the text; those without samples are
	 * omitted
	 * @return the text
	 */
	public String write(List<MetricFamily> families) {
		StringBuilder text = new StringBuilder();
		for (MetricFamily family : families) {
			if (!family.samples().isEmpty()) {
				write(family, text);
			}
		}
		if (this == OPEN_METRICS) {
			text.append("# EOF\n");
		}
		return text.toString();
	}

	private void write(MetricFamily family, StringBuilder text) {
		boolean counted = this == OPEN_METRICS && family.type() == MetricType.COUNTER;
		String name = family.name();
		if (counted && name.endsWith(TOTAL)) {
			name = name.substring(0, name.length() - TOTAL.length());
		}
		text.append("# HELP ")
			.append(name)
			.append(' ')
			.append(escape(family.help(), this == OPEN_METRICS))
			.append('\n');
		text.append("# TYPE ").append(name).append(' ').append(family.type().text()).append('\n');
		for (MetricSample sample : family.samples()) {
			text.append(name).append(counted ? TOTAL : sample.suffix());
			labels(sample.labels(), text);
			text.append(' ').append(GoNumbers.format(sample.value())).append('\n');
		}
	}

	private static void labels(List<String> labels, StringBuilder text) {
		for (int i = 0; i < labels.size(); i += 2) {
			text.append((i == 0) ? '{' : ',').append(labels.get(i)).append("=\"");
			text.append(escape(labels.get(i + 1), true)).append('"');
		}
		if (!labels.isEmpty()) {
			text.append('}');
		}
	}

	private static String escape(String text, boolean quotes) {
		String escaped = text.replace("\\", "\\\\").replace("\n", "\\n");
		return quotes ? escaped.replace("\"", "\\\"") : escaped;
	}

}

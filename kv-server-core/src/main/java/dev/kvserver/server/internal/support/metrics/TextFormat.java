package dev.kvserver.server.internal.support.metrics;

import java.util.List;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;

/**
 * Formats metrics in Prometheus' text format 0.0.4, as etcd does.
 */
public final class TextFormat {

	/** The value of the header Content-Type. */
	public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

	private TextFormat() {
	}

	/**
	 * Formats metrics.
	 * @param families the families in the order of the text; those without samples are
	 * omitted
	 * @return the text
	 */
	public static String write(List<MetricFamily> families) {
		StringBuilder text = new StringBuilder();
		for (MetricFamily family : families) {
			if (!family.samples().isEmpty()) {
				write(family, text);
			}
		}
		return text.toString();
	}

	private static void write(MetricFamily family, StringBuilder text) {
		String name = family.name();
		text.append("# HELP ").append(name).append(' ').append(escape(family.help(), false)).append('\n');
		text.append("# TYPE ").append(name).append(' ').append(family.type().text()).append('\n');
		for (MetricSample sample : family.samples()) {
			text.append(name).append(sample.suffix());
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

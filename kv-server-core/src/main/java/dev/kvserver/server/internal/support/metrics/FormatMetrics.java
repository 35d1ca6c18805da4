package dev.kvserver.server.internal.support.metrics;

import java.util.function.Supplier;

import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * The upgrade metrics, which both members and forwarding instances report.
 */
public final class FormatMetrics {

	private FormatMetrics() {
	}

	public static void register(MetricRegistry registry, Supplier<KvFormatStatus> status) {
		registry.gauge("kvserver_format_level", "The active format level, 0 if it is not known.",
				() -> status.get().level());
		registry.add("kvserver_build", MetricType.GAUGE, "1, with the release of KV Server and its format levels.",
				(sink) -> {
					KvBuild build = status.get().build();
					sink.add(1, "max_level", Integer.toString(build.maxLevel()), "min_level",
							Integer.toString(build.minLevel()), "target_level", Integer.toString(build.targetLevel()),
							"version", build.version());
				});
	}

}

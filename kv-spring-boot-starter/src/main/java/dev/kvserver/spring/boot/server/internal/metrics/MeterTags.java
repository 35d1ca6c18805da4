package dev.kvserver.spring.boot.server.internal.metrics;

import java.util.List;
import java.util.Locale;

import io.micrometer.core.instrument.Tags;

/** Translates the labels of etcd's metrics into tags. */
final class MeterTags {

	private MeterTags() {
	}

	/**
	 * Returns the tags of a series.
	 * @param labels alternating names and values
	 */
	static Tags of(List<String> labels) {
		Tags tags = Tags.empty();
		for (int i = 0; i < labels.size(); i += 2) {
			String label = labels.get(i);
			String value = labels.get(i + 1);
			tags = switch (label) {
				case "grpc_code" -> tags.and("status", status(value));
				case "grpc_service", "grpc_method", "grpc_type" -> tags.and(label.substring("grpc_".length()), value);
				case "To", "From", "Remote" -> tags.and("peer", value);
				case "Local", "server_id" -> tags.and("member", value);
				case "min_level", "target_level", "max_level" -> tags.and(label.replace('_', '.'), value);
				case "alarm_type" -> tags.and("type", value);
				case "server_version", "cluster_version", "client_api_version" -> tags.and("version", value);
				default -> tags.and(label.toLowerCase(Locale.ROOT), value);
			};
		}
		return tags;
	}

	/** Converts a Go status name, such as {@code DeadlineExceeded}, to Java's. */
	private static String status(String code) {
		return code.equals("Canceled") ? "CANCELLED"
				: code.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
	}

}

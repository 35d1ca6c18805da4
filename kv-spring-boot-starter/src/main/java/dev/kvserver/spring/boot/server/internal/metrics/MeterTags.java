package dev.kvserver.spring.boot.server.internal.metrics;

import java.math.BigDecimal;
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
	 * @param millis whether the bounds of buckets are in milliseconds
	 */
	static Tags of(List<String> labels, boolean millis) {
		Tags tags = Tags.empty();
		for (int i = 0; i < labels.size(); i += 2) {
			String label = labels.get(i);
			String value = labels.get(i + 1);
			tags = switch (label) {
				case "le" -> tags.and(label, seconds(value, millis));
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

	private static String seconds(String bound, boolean millis) {
		return bound.equals("+Inf") ? bound
				: new BigDecimal(bound).movePointLeft(millis ? 3 : 0).stripTrailingZeros().toPlainString();
	}

	/** Converts a Go status name, such as {@code DeadlineExceeded}, to Java's. */
	private static String status(String code) {
		return code.equals("Canceled") ? "CANCELLED"
				: code.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
	}

}

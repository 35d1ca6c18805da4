package dev.kvserver.statefulset;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration of all pods. A pod with another one is out of date.
 *
 * @param properties those of Spring Boot, which a pod gets as environment variables
 */
record Template(Map<String, String> properties) {

	static final String SIZE = "kv.cluster.size";

	static final String FORCE = "kv.cluster.force-new-cluster";

	static final String RESTORE = "kv.server.store.restore-from";

	static final String IMPORT = "spring.config.import";

	/** All that the documented manifest has. */
	static final Template PLAIN = new Template(Map.of("kv.cluster.secret", "0123456789abcdef".repeat(2)));

	Template with(String name, Object value) {
		Map<String, String> next = new TreeMap<>(this.properties);
		next.put(name, value.toString());
		return new Template(next);
	}

	Template without(String name) {
		Map<String, String> next = new TreeMap<>(this.properties);
		next.remove(name);
		return new Template(next);
	}

	/** Keeps little of the log, so that new members soon need a snapshot. */
	Template withShortLog() {
		return with("kv.cluster.catch-up-entries", 200).with("kv.server.snapshot.count", 200);
	}

	boolean has(String name) {
		return this.properties.containsKey(name);
	}

	int size() {
		return Integer.parseInt(this.properties.getOrDefault(SIZE, "3"));
	}

	Map<String, String> environment() {
		Map<String, String> variables = new TreeMap<>();
		this.properties.forEach((name, value) -> variables
			.put(name.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT), value));
		return variables;
	}

}

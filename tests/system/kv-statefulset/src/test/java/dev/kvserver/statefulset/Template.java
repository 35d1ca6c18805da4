package dev.kvserver.statefulset;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration of all pods. A pod with another one is out of date.
 *
 * @param spec what the pod runs
 * @param properties those of Spring Boot, which a pod gets as environment variables
 */
record Template(PodSpec spec, Map<String, String> properties) {

	static final String SIZE = "kv.cluster.size";

	static final String FORCE = "kv.cluster.force-new-cluster";

	static final String DISCARD = "kv.server.store.discard-history";

	static final String RESTORE = "kv.server.store.restore-from";

	static final String RESTORE_BACKUP = "kv.backup.restore";

	/** Any value of a Secret. It is also valid as the key of backups. */
	static final String SECRET = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

	/** All that the documented manifest has. */
	static final Template PLAIN = new Template(PodSpec.PLAIN, Map.of("kv.cluster.secret", SECRET));

	Template with(String name, Object value) {
		Map<String, String> next = new TreeMap<>(this.properties);
		next.put(name, value.toString());
		return new Template(this.spec, next);
	}

	Template without(String name) {
		Map<String, String> next = new TreeMap<>(this.properties);
		next.remove(name);
		return new Template(this.spec, next);
	}

	/** Imports the property 'greeting' from the store. */
	Template withImport() {
		return with("spring.config.import", "kv:").with("kv.config.allow", "greeting");
	}

	/** Keeps little of the log, so that new members soon need a snapshot. */
	Template withShortLog() {
		return with("kv.cluster.catch-up-entries", 200).with("kv.server.snapshot.count", 200);
	}

	/** Sets timeouts so long that a busy machine does not reach them. */
	Template withLongTimeouts() {
		return with("kv.cluster.election-timeout", "8s").with("kv.client.request-timeout", "60s");
	}

	/** Whether the pod only runs on a backup of the cluster, and so gets no load. */
	boolean isCopy() {
		return "read-only".equals(this.properties.get(RESTORE_BACKUP));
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

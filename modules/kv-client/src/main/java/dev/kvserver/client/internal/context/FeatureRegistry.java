package dev.kvserver.client.internal.context;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records where the users of a client keep queues, caches and sessions, for the console.
 * The store does not show that: an empty queue and a local cache have no keys.
 * Thread-safe.
 */
public final class FeatureRegistry {

	/** Applications can make up prefixes and names without end. */
	private static final int PREFIXES_MAX = 20;

	private static final int NAMES_MAX = 200;

	private final String namespace;

	private final Map<Location, Set<String>> names = new LinkedHashMap<>();

	public FeatureRegistry(String namespace) {
		this.namespace = namespace;
	}

	/** Records a prefix, and the names of queues or caches as written in their keys. */
	public synchronized void add(Kind kind, String prefix, String... used) {
		Location location = new Location(kind, this.namespace + prefix);
		if (this.names.size() < PREFIXES_MAX) {
			this.names.putIfAbsent(location, new TreeSet<>());
		}
		Set<String> known = this.names.get(location);
		if (known != null && known.size() < NAMES_MAX) {
			known.addAll(List.of(used));
		}
	}

	/** Returns a copy of the names at each location. */
	public synchronized Map<Location, List<String>> all() {
		Map<Location, List<String>> copy = new LinkedHashMap<>();
		this.names.forEach((location, known) -> copy.put(location, List.copyOf(known)));
		return copy;
	}

	/** What the keys with a prefix are for. */
	public enum Kind {

		QUEUES, CACHES, SESSIONS

	}

	/**
	 * The keys of a feature.
	 *
	 * @param kind the feature
	 * @param prefix their prefix, with the namespace
	 */
	public record Location(Kind kind, String prefix) {
	}

}

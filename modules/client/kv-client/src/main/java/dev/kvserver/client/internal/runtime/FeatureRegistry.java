package dev.kvserver.client.internal.runtime;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Records where the users of a client keep caches, sessions and jobs, for the console.
 * The store does not show that: a local cache has no keys. Also reports when the
 * application uses a feature that instances must share. Thread-safe.
 */
public final class FeatureRegistry {

	/**
	 * Limits memory use, since an application can generate any number of prefixes and
	 * names.
	 */
	private static final int MAX_PREFIXES = 20;

	private static final int MAX_NAMES = 200;

	private final String namespace;

	private final Map<Location, Set<String>> names = new LinkedHashMap<>();

	private volatile @Nullable String unchecked;

	private volatile Consumer<String> check = this::remember;

	public FeatureRegistry(String namespace) {
		this.namespace = namespace;
	}

	/**
	 * Records the use of a feature that only works if all instances have the same store.
	 * Throws what the {@linkplain #checkWith check} throws.
	 * @param feature completes the sentence "The application uses ..."
	 */
	public void use(String feature) {
		this.check.accept(feature);
	}

	/**
	 * Sets a check that can refuse each {@link #use} by throwing an exception. It is
	 * called immediately if a feature was already used.
	 */
	public void checkWith(Consumer<String> check) {
		this.check = check;
		String used = this.unchecked;
		if (used != null) {
			check.accept(used);
		}
	}

	private void remember(String feature) {
		if (this.unchecked == null) {
			this.unchecked = feature;
		}
	}

	/** Records a prefix, and the names of caches as written in their keys. */
	public synchronized void add(Kind kind, String prefix, String... used) {
		use(kind.name().toLowerCase(Locale.ROOT));
		Location location = new Location(kind, this.namespace + prefix);
		if (this.names.size() < MAX_PREFIXES) {
			this.names.putIfAbsent(location, new TreeSet<>());
		}
		Set<String> known = this.names.get(location);
		if (known != null && known.size() < MAX_NAMES) {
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

		CACHES, SESSIONS, JOBS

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

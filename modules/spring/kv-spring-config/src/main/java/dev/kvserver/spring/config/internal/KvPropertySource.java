package dev.kvserver.spring.config.internal;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import dev.kvserver.spring.boot.internal.config.StorePropertySource;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * The current properties of a {@link ConfigSource}. They are replaced atomically, so that
 * the environment never contains a partial change.
 */
final class KvPropertySource extends EnumerablePropertySource<ConfigSource>
		implements OriginLookup<String>, StorePropertySource {

	private volatile Map<String, ImportedProperty> properties = Map.of();

	/** Properties that only the thread that validates them sees. */
	private volatile @Nullable ThreadOverride trial;

	private volatile boolean listsLogLevels = true;

	private final DocumentActivation activation;

	KvPropertySource(ConfigSource source, DocumentActivation activation) {
		super("kv:" + source.prefix(), source);
		this.activation = activation;
	}

	DocumentActivation activation() {
		return this.activation;
	}

	Collection<ImportedProperty> properties() {
		return this.properties.values();
	}

	/** Replaces the properties, and returns the names of those that have changed. */
	Set<String> replace(Map<String, ImportedProperty> next) {
		Map<String, ImportedProperty> before = this.properties;
		this.properties = next;
		Set<String> names = new HashSet<>(before.keySet());
		names.addAll(next.keySet());
		names.removeIf((name) -> Objects.equals(value(before.get(name)), value(next.get(name))));
		return names;
	}

	/** Shows other properties to the current thread, until {@link #endTrial}. */
	void beginTrial(Map<String, ImportedProperty> candidate) {
		this.trial = new ThreadOverride(Thread.currentThread(), candidate);
	}

	void endTrial() {
		this.trial = null;
	}

	/**
	 * Sets whether {@link #getPropertyNames} includes log levels. Hidden levels can still
	 * be looked up by name.
	 */
	void listLogLevels(boolean listed) {
		this.listsLogLevels = listed;
	}

	private Map<String, ImportedProperty> visible() {
		ThreadOverride current = this.trial;
		return (current != null && current.thread.equals(Thread.currentThread())) ? current.properties
				: this.properties;
	}

	@Override
	public String[] getPropertyNames() {
		return visible().keySet()
			.stream()
			.filter((name) -> this.listsLogLevels || !name.startsWith(ImportedLogLevels.PREFIX))
			.toArray(String[]::new);
	}

	@Override
	public @Nullable Object getProperty(String name) {
		return value(visible().get(name));
	}

	private static @Nullable Object value(@Nullable ImportedProperty property) {
		return (property != null) ? property.value().getValue() : null;
	}

	@Override
	public @Nullable Origin getOrigin(String name) {
		ImportedProperty property = visible().get(name);
		return (property != null) ? property.value().getOrigin() : null;
	}

	private record ThreadOverride(Thread thread, Map<String, ImportedProperty> properties) {
	}

}

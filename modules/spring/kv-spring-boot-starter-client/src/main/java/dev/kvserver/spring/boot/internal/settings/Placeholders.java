package dev.kvserver.spring.boot.internal.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * The placeholders in the value of a property. Spring's binder only reveals the resulting
 * text, so they are resolved again to find out where its parts come from. Not
 * thread-safe.
 */
final class Placeholders {

	private static final PropertyPlaceholderHelper STRICT = new PropertyPlaceholderHelper("${", "}", ":", '\\', false);

	private static final Pattern FOREIGN_DEFAULT = Pattern.compile("(?<!\\\\)\\$\\{([^${}:]+):([-?=\"'\\p{Pi}]|#\\{)");

	private final String original;

	private final Iterable<ConfigurationPropertySource> sources;

	/**
	 * The values of each name that was looked up, in the order of the sources. They are
	 * kept, since a random value would differ each time.
	 */
	private final Map<String, List<Value>> values = new HashMap<>();

	/** The values that were inserted, in that order. */
	private final List<Value> used = new ArrayList<>();

	private String text;

	private @Nullable String unresolved;

	Placeholders(ConfigurationProperty property, Iterable<ConfigurationPropertySource> sources) {
		this.original = property.getValue().toString();
		this.sources = sources;
		this.text = this.original;
		try {
			this.text = STRICT.replacePlaceholders(this.original, (name) -> find(name, Set.of()));
		}
		catch (PlaceholderResolutionException ex) {
			this.unresolved = ex.getPlaceholder();
		}
	}

	/** Returns the resolved text, or the original one if a placeholder has no value. */
	String text() {
		return this.text;
	}

	/** Returns the name of the first placeholder without a value, or {@code null}. */
	@Nullable String unresolved() {
		return this.unresolved;
	}

	List<Value> used() {
		return List.copyOf(this.used);
	}

	/** Returns a default that is used and is not in Spring's syntax, or {@code null}. */
	@Nullable ForeignDefault foreignDefault() {
		List<String> texts = new ArrayList<>(List.of(this.original));
		this.used.forEach((value) -> texts.add(value.content().toString()));
		for (String each : texts) {
			for (MatchResult match : FOREIGN_DEFAULT.matcher(each).results().toList()) {
				if (List.of().equals(this.values.get(match.group(1)))) {
					return new ForeignDefault(match.group(1), match.group(2), each);
				}
			}
		}
		return null;
	}

	/**
	 * Returns an empty environment variable without which the text would be another one,
	 * or {@code null}.
	 */
	@Nullable Value hidingVariable() {
		Set<Value> ignored = new HashSet<>();
		// The list grows if a default has placeholders of its own.
		for (int i = 0; this.unresolved == null && i < this.used.size(); i++) {
			Value value = this.used.get(i);
			if (Sources.isEmptyVariable(value.source(), value.content()) && ignored.add(value)) {
				try {
					// Whoever writes ${NAME:-} means an empty default.
					String other = STRICT.replacePlaceholders(this.original, (name) -> find(name, ignored));
					if (!other.strip().equals(this.text.strip()) && !other.equals("-")) {
						return value;
					}
				}
				catch (PlaceholderResolutionException withoutDefault) {
					ignored.remove(value);
				}
			}
		}
		return null;
	}

	private @Nullable String find(String name, Set<Value> ignored) {
		for (Value value : this.values.computeIfAbsent(name, this::lookUp)) {
			if (!ignored.contains(value)) {
				if (!this.used.contains(value)) {
					this.used.add(value);
				}
				return value.content().toString();
			}
		}
		return null;
	}

	private List<Value> lookUp(String name) {
		ConfigurationPropertyName relaxed = ConfigurationPropertyName.ofIfValid(name);
		List<Value> found = new ArrayList<>();
		for (ConfigurationPropertySource source : this.sources) {
			ConfigurationProperty property = (relaxed != null) ? source.getConfigurationProperty(relaxed) : null;
			if (property != null) {
				found.add(new Value(Sources.nameOf(property), property.getValue(), source));
			}
			else if (source.getUnderlyingSource() instanceof PropertySource<?> plain) {
				Stream.ofNullable(plain.getProperty(name))
					.forEach((content) -> found.add(new Value(name, content, source)));
			}
		}
		return found;
	}

	/**
	 * A value for a placeholder.
	 *
	 * @param name its name in the source
	 */
	record Value(String name, Object content, ConfigurationPropertySource source) {
	}

	/**
	 * A placeholder such as <code>${NAME:-default}</code>, whose default begins with
	 * characters that have a meaning in a shell or in {@code @Value}.
	 *
	 * @param start those characters
	 * @param text the whole value that contains the placeholder
	 */
	record ForeignDefault(String name, String start, String text) {

		/** Returns the text with other characters in place of the start. */
		String with(String replacement) {
			return this.text.replace("${" + this.name + ":" + this.start, "${" + this.name + ":" + replacement);
		}

	}

}

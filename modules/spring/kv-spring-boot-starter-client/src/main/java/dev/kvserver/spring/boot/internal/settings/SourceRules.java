package dev.kvserver.spring.boot.internal.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;

/**
 * Refuses a value that Spring would read differently than its author means. The converted
 * value shows no trace of these mistakes, so the rules look at its sources.
 */
final class SourceRules {

	private static final String UNSET = "Give the variable a value, or remove it. In Compose, a variable that is "
			+ "listed without a value is only passed on if it is set. To unset the property on purpose, give it an "
			+ "empty value in a file or an argument.";

	private final ConfigurationPropertyName name;

	private final Class<?> type;

	private final Iterable<ConfigurationPropertySource> sources;

	/**
	 * Creates the rules for a property.
	 * @param type the type that it is bound to, {@code Object} if that is not known
	 * @param sources all sources, to which placeholders refer
	 */
	SourceRules(ConfigurationPropertyName name, Class<?> type, Iterable<ConfigurationPropertySource> sources) {
		this.name = name;
		this.type = type;
		this.sources = sources;
	}

	/**
	 * Checks the value in the first of the candidates that has one.
	 * @throws InvalidPropertiesException if it cannot be what the user means
	 */
	void check(Iterable<ConfigurationPropertySource> candidates) {
		List<ConfigurationPropertySource> found = new ArrayList<>();
		for (ConfigurationPropertySource source : candidates) {
			if (source.getConfigurationProperty(this.name) != null || hasItems(source)) {
				found.add(source);
			}
		}
		ConfigurationProperty property = found.isEmpty() ? null : found.getFirst().getConfigurationProperty(this.name);
		if (property == null) {
			return;
		}
		if (Sources.isEmptyVariable(found.getFirst(), property.getValue()) && found.size() > 1) {
			requireNothingHidden(property, found.get(1));
		}
		Placeholders placeholders = new Placeholders(property, this.sources);
		requireSpringDefault(placeholders);
		if (!is(Treatment.DEFAULT_UNIT)) {
			requireText(property, placeholders);
			requireUnit(placeholders.text());
		}
		Placeholders.Value variable = placeholders.hidingVariable();
		if (variable != null) {
			throw hidden(variable.name(), "the default of its placeholder in '" + this.name + "'",
					property.getOrigin());
		}
	}

	private boolean hasItems(ConfigurationPropertySource source) {
		if (this.type != List.class) {
			return false;
		}
		ConfigurationPropertyName first = this.name.append("[0]");
		return source.getConfigurationProperty(first) != null
				|| source.containsDescendantOf(first) == ConfigurationPropertyState.PRESENT;
	}

	/**
	 * Compose and Helm pass an empty variable for a setting that nobody has made. It
	 * would unset the property, which can lift a restriction or select another store.
	 */
	private void requireNothingHidden(ConfigurationProperty variable, ConfigurationPropertySource next) {
		if (Sources.isOurs(next)) {
			return;
		}
		ConfigurationProperty property = next.getConfigurationProperty(this.name);
		Placeholders value = (property != null) ? new Placeholders(property, this.sources) : null;
		if (value == null || !value.text().isBlank() || value.hidingVariable() != null) {
			throw hidden(Sources.nameOf(variable), "the value of '" + this.name + "'",
					(property != null) ? property.getOrigin() : Sources.nameOf(next));
		}
	}

	private static InvalidPropertiesException hidden(String variable, String what, @Nullable Object origin) {
		return new InvalidPropertiesException("The environment variable " + variable + " is empty, and hides " + what
				+ ((origin != null) ? " (" + origin + ")." : "."), UNSET);
	}

	private void requireSpringDefault(Placeholders placeholders) {
		Placeholders.ShellDefault used = placeholders.shellDefault();
		if (used == null) {
			return;
		}
		boolean secret = SecretProperties.mayContainSecret(this.name.toString());
		String action = secret ? "Write '${" + used.name() + ":' without the hyphen."
				: "Write '" + used.with("") + "'.";
		if (secret || is(Treatment.NAMES_DATA)) {
			action += " If data was already stored with this setting, it needs the value with its hyphen. In that "
					+ "case, set " + used.name() + " to that value.";
		}
		else if (used.text().matches("(?s).*:-\\d.*")) {
			action += " For a negative default, write '" + used.with(" -") + "'.";
		}
		throw invalid("has a default that is written as in a shell, so Spring would keep the hyphen of ':-'", action);
	}

	/** YAML reads 012345 as 5349, and 'on' as true. The original text is lost. */
	private void requireText(ConfigurationProperty property, Placeholders placeholders) {
		boolean secret = is(Treatment.SECRET);
		if (!secret && this.type != String.class && this.type != List.class) {
			return;
		}
		requireText(property.getValue(), this.name.toString());
		if (secret || is(Treatment.EXACT_NAME)) {
			placeholders.used()
				.stream()
				.filter((value) -> Sources.isYaml(value.source()))
				.forEach((value) -> requireText(value.content(), value.name()));
		}
	}

	private void requireText(Object value, String owner) {
		if (value instanceof Number || value instanceof Boolean) {
			String stored = " If data was already stored with this setting, it needs the text '" + value + "'.";
			throw invalid(
					"was read as a " + ((value instanceof Number) ? "number" : "boolean") + ", which can change it",
					"Put the value of '" + owner + "' in quotes." + (is(Treatment.NAMES_DATA) ? stored : ""));
		}
	}

	private void requireUnit(String text) {
		String number = SavedText.withoutMark(text).strip();
		if (this.type == Duration.class && Durations.lacksUnit(number)) {
			throw invalid("is " + number + ", which is a duration without a unit",
					Durations.askForUnit(number));
		}
	}

	private boolean is(Treatment treatment) {
		return DeclaredSettings.has(this.name, treatment);
	}

	private InvalidPropertiesException invalid(String problem, String action) {
		return new InvalidPropertiesException("The property '" + this.name + "' " + problem + ".", action);
	}

}

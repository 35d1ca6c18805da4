package dev.kvserver.spring.boot.internal.settings;

import java.math.BigInteger;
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
			requireText(property, found.getFirst(), placeholders);
			requireUnit(placeholders.text());
		}
		Placeholders.Value variable = placeholders.hidingVariable();
		if (variable != null) {
			throw hidden(variable.name(), "the default of its placeholder in '" + this.name + "'", property.getOrigin(),
					placeholders.text());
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
					(property != null) ? property.getOrigin() : Sources.nameOf(next), "");
		}
	}

	private InvalidPropertiesException hidden(String variable, String what, @Nullable Object origin, String text) {
		return new InvalidPropertiesException(
				"The environment variable " + variable + " is empty, and hides " + what
						+ ((origin != null) ? " (" + origin + ")." : "."),
				UNSET + StoredText.howToKeep(this.name, text));
	}

	private void requireSpringDefault(Placeholders placeholders) {
		Placeholders.ForeignDefault used = placeholders.foreignDefault();
		if (used == null) {
			return;
		}
		boolean secret = SecretProperties.mayContainSecret(this.name.toString());
		String action = remedy(used, secret);
		if (secret && !is(Treatment.USER_PASSWORD)) {
			action += " If data was already stored with this setting, it needs the default exactly as it is written "
					+ "after the colon. In that case, set " + used.name() + " to that text.";
		}
		else if (!secret && !is(Treatment.NAMES_DATA) && used.text().matches("(?s).*:-\\d.*")) {
			action += " For a negative default, write '" + used.with(" -") + "'.";
		}
		throw invalid(
				"uses the default of " + used.name() + ", which is written as in a shell or an expression. "
						+ "Spring would keep the " + used.start() + " after the colon as a part of the value",
				action + StoredText.howToKeep(this.name, placeholders.text()));
	}

	private String remedy(Placeholders.ForeignDefault used, boolean secret) {
		String opening = "'${" + used.name();
		if (used.start().equals("-") || used.start().equals("=")) {
			return secret ? "Write " + opening + ":' without the '" + used.start() + "'."
					: "Write '" + used.with("") + "'.";
		}
		// The other remedies can lead to an empty value, which is no password for a user.
		if (used.start().equals("?") || is(Treatment.USER_PASSWORD)) {
			return "Set " + used.name() + ", and write " + opening + "}', which fails the start if it is not set.";
		}
		return "Set " + used.name()
				+ (used.start().equals("#{")
						? ", or write a default without an expression, such as " + opening + ":}' for an empty value."
						: ", or write the default without quotes.");
	}

	/** YAML reads 012345 as 5349, and 'on' as true. The original text is lost. */
	private void requireText(ConfigurationProperty property, ConfigurationPropertySource source,
			Placeholders placeholders) {
		boolean secret = is(Treatment.SECRET);
		if (!secret && this.type != String.class && this.type != List.class) {
			return;
		}
		Placeholders.Value own = new Placeholders.Value(Sources.nameOf(property), property.getValue(), source);
		if (!(is(Treatment.ACCEPTS_NUMBERS) && keepsItsText(own))) {
			requireText(own.content(), this.name.toString(), placeholders);
		}
		if (secret || is(Treatment.EXACT_NAME)) {
			placeholders.used()
				.stream()
				.filter((value) -> Sources.isYaml(value.source()) && (secret || !keepsItsText(value)))
				.forEach((value) -> requireText(value.content(), value.name(), placeholders));
		}
	}

	/** Whether a value is a whole number or a boolean that prints as it was written. */
	private static boolean keepsItsText(Placeholders.Value value) {
		Object content = value.content();
		return (content instanceof Integer || content instanceof Long || content instanceof BigInteger
				|| content instanceof Boolean) && !Sources.hasOtherSpelling(value.source(), value.name(), content);
	}

	private void requireText(Object value, String owner, Placeholders placeholders) {
		if (value instanceof Number || value instanceof Boolean) {
			throw invalid(
					"was read as a " + ((value instanceof Number) ? "number" : "boolean") + ", which can change it",
					"Put the value of '" + owner + "' in quotes."
							+ StoredText.howToKeep(this.name, placeholders.text()));
		}
	}

	private void requireUnit(String text) {
		String number = SavedText.withoutMark(text).strip();
		if (this.type == Duration.class && Durations.lacksUnit(number)) {
			throw invalid("is " + number + ", which is a duration without a unit", Durations.askForUnit(number));
		}
	}

	private boolean is(Treatment treatment) {
		return DeclaredSettings.has(this.name, treatment);
	}

	private InvalidPropertiesException invalid(String problem, String action) {
		return new InvalidPropertiesException("The property '" + this.name + "' " + problem + ".", action);
	}

}

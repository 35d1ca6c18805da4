package dev.kvserver.spring.boot.internal.settings;

import java.util.regex.Pattern;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * What the text of a property means. Whitespace around a value and a byte order mark are
 * not part of it, an empty value is unset, and a placeholder must have a value. A
 * property that differs declares its {@link Treatment}.
 */
final class ValueRules {

	private static final Pattern QUOTE = Pattern.compile("^[\"'\\p{Pi}]");

	/** Does not match a name such as {@code Disk #2}. */
	static final Pattern COMMENT = Pattern.compile("\\s#(?!\\d)");

	private final ConfigurationProperty property;

	private final Iterable<ConfigurationPropertySource> sources;

	/** Creates the rules for a property, whose placeholders refer to the sources. */
	ValueRules(ConfigurationProperty property, Iterable<ConfigurationPropertySource> sources) {
		this.property = property;
		this.sources = sources;
	}

	/**
	 * Returns the value without the traces of the file or the variable that it came from.
	 * @param text the value or one of its items, after Spring has replaced placeholders
	 * @throws InvalidPropertiesException if the text cannot be what the user means
	 */
	String clean(String text) {
		requireResolved(text);
		if (is(Treatment.SECRET)) {
			requireUtf8(text);
		}
		String unmarked = SavedText.withoutMark(text);
		String clean = unmarked.strip();
		if (clean.isEmpty()) {
			return clean;
		}
		if (is(Treatment.USER_PASSWORD) && SecretProperties.looksLikeVariable(clean)) {
			throw invalid("looks like a variable that was not expanded, so anybody could guess the password",
					SecretProperties.EXPAND + " If that text is the password, choose another one, or set the "
							+ "user's 'password-hash' instead.");
		}
		if (is(Treatment.KEY_PREFIX) && !clean.equals(text)) {
			throw invalid("has a space, a line end or a byte order mark at its start or its end",
					"Remove it." + howToKeep(text));
		}
		if (!is(Treatment.SECRET) && !is(Treatment.VERBATIM) && !is(Treatment.FREE_TEXT)) {
			requireWithout(QUOTE, clean, "has quotes");
			requireWithout(COMMENT, clean, "has a comment");
		}
		return is(Treatment.VERBATIM) ? text
				: is(Treatment.PASSWORD) ? unmarked.replaceFirst("[\r\n]\\s*\\z", "") : clean;
	}

	/**
	 * Spring's binder leaves a placeholder without a value in the text, where it looks
	 * like one that was escaped. Resolving the original value again tells them apart.
	 */
	private void requireResolved(String text) {
		String placeholder = text.contains("${") ? new Placeholders(this.property, this.sources).unresolved() : null;
		if (placeholder != null) {
			// In a longer secret, the name could be a part of the secret.
			String name = (!is(Treatment.SECRET) || text.equals("${" + placeholder + "}")) ? "'" + placeholder + "'"
					: "that it names";
			throw new UnresolvedException(this.property.getName(), describe("has a placeholder without a value"),
					"Set the environment variable or the property " + name
							+ (is(Treatment.ENCRYPTION) ? ", outside of the store" : "")
							+ ". If the text is meant literally"
							+ (is(Treatment.SECRET) ? ", or is in use already" : "")
							+ ", write '\\${' instead of '${', or '\\\\${' in a properties file." + howToKeep(text));
		}
	}

	/** YAML removes quotes and comments itself, so any that it leaves are meant. */
	private void requireWithout(Pattern trace, String text, String problem) {
		if (trace.matcher(text).find() && !(Sources.isYaml(this.property.getSource())
				&& trace.matcher(this.property.getValue().toString()).find())) {
			throw invalid(problem + ", which would be part of its value",
					"Remove that part, since Docker's --env-file and properties files pass it on. If it is meant, "
							+ "write the whole value as a string in a YAML file." + howToKeep(text));
		}
	}

	/** Spring decodes files as UTF-8, which replaces other bytes or leaves zeros. */
	private void requireUtf8(String text) {
		if (!is(Treatment.BINARY_SECRET) && (text.indexOf('\uFFFD') >= 0 || text.indexOf(0) >= 0)) {
			throw invalid("is not UTF-8",
					"Save its file as UTF-8." + (is(Treatment.ENCRYPTION)
							? " That makes it another secret, so if values were encrypted with it, "
									+ "provide an unchanged copy of the file as 'kv.encryption.previous-secrets[0]'."
							: ""));
		}
	}

	private String howToKeep(String text) {
		return StoredText.howToKeep(this.property.getName(), text);
	}

	private boolean is(Treatment treatment) {
		return DeclaredSettings.has(this.property.getName(), treatment);
	}

	private InvalidPropertiesException invalid(String problem, String action) {
		return new InvalidPropertiesException(describe(problem), action);
	}

	private String describe(String problem) {
		return "The property '" + this.property.getName() + "' " + problem + ".";
	}

	/** Thrown for a placeholder without a value. */
	static final class UnresolvedException extends InvalidPropertiesException {

		private static final long serialVersionUID = 1L;

		private final transient ConfigurationPropertyName property;

		UnresolvedException(ConfigurationPropertyName property, String problem, String action) {
			super(problem, action);
			this.property = property;
		}

		ConfigurationPropertyName property() {
			return this.property;
		}

	}

}

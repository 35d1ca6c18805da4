package dev.kvserver.spring.config.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.spring.config.KvConfigProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.logging.LogLevel;
import org.springframework.util.StringUtils;

/**
 * Decides which properties the store may set. Configuration is code: Spring evaluates
 * expressions in values, placeholders read secrets, and properties of the frameworks load
 * classes and URLs, or open ports. Without a policy, anyone who can write a key would
 * control the application. The store therefore only sets log levels and the names that
 * the application has allowed, and only to plain values.
 * <p>
 * The policy sees properties after their document was parsed, so escapes and aliases hide
 * nothing. Names are split by Spring Boot's parser and compared without case and
 * punctuation, so each spelling that Spring Boot binds is the same name here. Immutable.
 */
final class ImportPolicy {

	/** Properties that control the import. The store can never set them. */
	private static final Names IMPORTS = Names.of("kv.config", "spring.config", "spring.profiles",
			"spring.application.json");

	/** Backup properties control access to all data. The store can never set them. */
	private static final Names BACKUPS = Names.of("kv.backup");

	/**
	 * Secrets that protect values from clients of the store. The store can never set
	 * them.
	 */
	private static final Names SECRETS = Names.of("kv.encryption", "kv.cluster.secret", "kv.cluster.previous-secret",
			"kv.rate-limit.secret");

	private static final Names LOG_LEVELS = Names.of("logging.level");

	/**
	 * Matches the start of an expression or a placeholder. Also matches fragments that
	 * surrounding text could complete, as in "${a}${b}" or "#${color}": a brace at the
	 * start of the value, and a '#' or '$' that ends up next to a brace once a
	 * placeholder is resolved. A JSON object may start with a brace, since '{"name":' is
	 * a syntax error in an expression.
	 */
	private static final Pattern CODE = Pattern
		.compile("[#$]\\}*+\\{|#\\$\\z|\\A\\s*+\\{(?!\\s*+(\\}\\s*+\\z|\"[^\"]*+\"\\s*+:))");

	private static final Pattern BRACKETS = Pattern.compile("\\[[^\\]]*\\]");

	/**
	 * Names are limited, since Spring Boot's time and memory use is quadratic in the
	 * number of name elements.
	 */
	private static final int MAX_NAME_CHARACTERS = 1000;

	private final boolean enabled;

	private final Names allowed;

	/** The entries of 'kv.config.allow', each followed by a comma. */
	private final String allowedEntries;

	private final Names expressions;

	ImportPolicy(KvConfigProperties properties) {
		this.enabled = properties.isEnabled();
		this.allowed = Names.configured("kv.config.allow", properties.getAllow());
		this.allowedEntries = properties.getAllow()
			.stream()
			.filter(StringUtils::hasText)
			.map((entry) -> entry + ",")
			.collect(Collectors.joining());
		this.expressions = Names.configured("kv.config.allow-expressions", properties.getAllowExpressions());
	}

	/**
	 * Returns why a property is rejected, or {@code null} if it is allowed. The reason
	 * does not quote the value.
	 */
	@Nullable String refusal(String name, Object value) {
		String reason = refusalOfName(name);
		return (reason != null) ? reason : refusalOfValue(uniform(name), value);
	}

	/** Returns whether the store may set a property, provided that its value is valid. */
	boolean allows(String name) {
		return refusalOfName(name) == null;
	}

	/**
	 * Checks a name. Colons are only valid in brackets: Spring would resolve ${a:b} to a
	 * property named 'a:b', which would then override 'a'.
	 */
	private static boolean isValid(String name) {
		return name.length() <= MAX_NAME_CHARACTERS && name.chars().noneMatch(Character::isISOControl)
				&& !CODE.matcher(name).find() && !BRACKETS.matcher(name).replaceAll("").contains(":")
				&& !uniform(name).isEmpty();
	}

	private @Nullable String refusalOfName(String name) {
		if (!isValid(name)) {
			return "its name is not valid";
		}
		String uniform = uniform(name);
		if (!this.enabled) {
			return "'kv.config.enabled' is false";
		}
		if (IMPORTS.contains(uniform)) {
			return "the store cannot decide what is imported";
		}
		if (BACKUPS.contains(uniform)) {
			return "the store cannot configure its backups";
		}
		if (SECRETS.contains(uniform)) {
			return "the store cannot hold the secrets that protect it";
		}
		if (this.allowed.contains(uniform) || isLogLevel(uniform)) {
			return null;
		}
		return "the application has not allowed it. To allow it, set 'kv.config.allow=" + this.allowedEntries
				+ entryFor(name) + "'";
	}

	/**
	 * Returns the 'kv.config.allow' entry that would allow a property. For a list
	 * element, the entry names the whole list. Characters that could end the entry, such
	 * as commas, are left out.
	 */
	private static String entryFor(String name) {
		ConfigurationPropertyName parsed = ConfigurationPropertyName.adapt(name, '.');
		StringJoiner entry = new StringJoiner(".");
		for (int i = 0; i < parsed.getNumberOfElements(); i++) {
			String element = parsed.getElement(i, Form.ORIGINAL).replaceAll("[^\\p{L}\\p{Nd}._-]", "");
			if (element.matches("\\d+") && !uniform(entry.toString()).isEmpty()) {
				break;
			}
			entry.add(element.matches("[\\w-]*") ? element : "[" + element + "]");
		}
		return entry.toString().replace(".[", "[");
	}

	private @Nullable String refusalOfValue(String uniform, Object value) {
		if (value instanceof ByteString) {
			return "its value is not UTF-8";
		}
		// YAML tags can create arrays, whose text Spring would convert and evaluate.
		if (!(value instanceof CharSequence || value instanceof Number || value instanceof Boolean)) {
			return "its value is not text, a number or a boolean";
		}
		String text = value.toString();
		if (CODE.matcher(text).find()) {
			return this.expressions.contains(uniform) ? null : "its value has an expression or a placeholder, "
					+ "or a part of one, and it is not listed in 'kv.config.allow-expressions'";
		}
		return (isLogLevel(uniform) && !isValidLevel(text)) ? "its value is not a log level" : null;
	}

	private static boolean isLogLevel(String uniform) {
		return LOG_LEVELS.contains(uniform) && !LOG_LEVELS.prefixes().contains(uniform);
	}

	/** Also accepts 'false', since YAML reads 'off' as false. */
	private static boolean isValidLevel(String text) {
		String level = text.trim();
		return level.equals("false") || Arrays.stream(LogLevel.values())
			.anyMatch((known) -> known.name().toLowerCase(Locale.ROOT).equals(level.toLowerCase(Locale.ROOT)));
	}

	/** Returns "a.bc.0." for "A.b-c[0]". */
	private static String uniform(String name) {
		ConfigurationPropertyName parsed = ConfigurationPropertyName.adapt(name, '.');
		StringBuilder uniform = new StringBuilder();
		for (int i = 0; i < parsed.getNumberOfElements(); i++) {
			int start = uniform.length();
			// Spring Boot leaves elements in brackets as they are.
			parsed.getElement(i, Form.UNIFORM)
				.chars()
				.map(Character::toLowerCase)
				.filter(Character::isLetterOrDigit)
				.forEach(uniform::appendCodePoint);
			if (uniform.length() > start) {
				uniform.append('.');
			}
		}
		return uniform.toString();
	}

	/** Uniform names, each of which includes the properties below it. */
	private record Names(List<String> prefixes) {

		static Names of(String... names) {
			return new Names(Arrays.stream(names).map(ImportPolicy::uniform).toList());
		}

		/**
		 * Rejects an entry whose uniform name is empty, since it would match all names.
		 */
		static Names configured(String property, List<String> entries) {
			String[] names = entries.stream().filter(StringUtils::hasText).toArray(String[]::new);
			for (String name : names) {
				if (uniform(name).isEmpty()) {
					throw new InvalidConfigurationPropertyValueException(property, name,
							"Each entry must be the name of a property. List names such as 'limits', "
									+ "which includes the properties below it.");
				}
			}
			return of(names);
		}

		boolean contains(String uniform) {
			return this.prefixes.stream().anyMatch(uniform::startsWith);
		}

	}

}

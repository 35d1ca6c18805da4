package dev.kvserver.spring.config.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import dev.kvserver.spring.config.KvConfigProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.logging.LogLevel;

/**
 * Decides which properties the store may set. Configuration is code: Spring evaluates
 * expressions in values, placeholders read secrets, and properties of the frameworks load
 * classes and URLs, or open ports. So whoever can write a key would control the
 * application.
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

	/** These protect values from those who can access the store. */
	private static final Names SECRETS = Names.of("kv.encryption", "kv.cluster.secret", "kv.cluster.previous-secret",
			"kv.rate-limit.secret");

	/** The properties of Spring, logging and gRPC libraries, the JVM and the server. */
	private static final Names RESERVED = Names.of("spring", "server", "management", "logging", "debug", "trace",
			"info", "error.path", "local", "random", "org.springframework", "encrypt", "eureka", "vcap", "cachedrandom",
			"remote-url", "log4j", "log4j2", "log4j-context-selector", "logback", "grpc.server", "grpc.client", "java",
			"javax", "jakarta", "jdk", "sun", "kv");

	private static final Names LOG_LEVELS = Names.of("logging.level");

	/** Spring Boot reads some variables, and files refer to them, as in ${PORT:8080}. */
	private static final Pattern VARIABLE = Pattern.compile("[A-Z][A-Z0-9_]*");

	/**
	 * The start of an expression or a placeholder. Also the parts of one that other text
	 * can complete, as in "${a}${b}" or "#${color}": a brace at the start of the value,
	 * and signs that meet a brace once a placeholder between them is resolved. A JSON
	 * object may start with a brace, since '{"name":' is a syntax error in an expression.
	 */
	private static final Pattern CODE = Pattern
		.compile("[#$]\\}*+\\{|#\\$\\z|\\A\\s*+\\{(?!\\s*+(\\}\\s*+\\z|\"[^\"]*+\"\\s*+:))");

	private static final Pattern BRACKETS = Pattern.compile("\\[[^\\]]*\\]");

	/** Spring Boot needs quadratic time and memory for the elements of a name. */
	private static final int NAME_CHARACTERS_MAX = 1000;

	private final boolean enabled;

	private final Names allowed;

	private final Names denied;

	private final Names expressions;

	ImportPolicy(KvConfigProperties properties) {
		this.enabled = properties.isEnabled();
		this.allowed = Names.of(properties.getAllow());
		this.denied = Names.of(properties.getDeny());
		this.expressions = Names.of(properties.getAllowExpressions());
	}

	/** Returns why a property is refused, without its value, or {@code null}. */
	@Nullable String refusal(String name, Object value) {
		if (!isValid(name)) {
			return "its name is not valid";
		}
		String uniform = uniform(name);
		String reason = refusalOfName(name, uniform);
		return (reason != null) ? reason : refusalOfValue(uniform, value);
	}

	boolean allowsExpressions(String name) {
		return this.expressions.contains(uniform(name));
	}

	/** Spring resolves ${a:b} to a property named 'a:b', which would stand in for 'a'. */
	private static boolean isValid(String name) {
		return name.length() <= NAME_CHARACTERS_MAX && name.chars().noneMatch(Character::isISOControl)
				&& !CODE.matcher(name).find() && !BRACKETS.matcher(name).replaceAll("").contains(":");
	}

	private @Nullable String refusalOfName(String name, String uniform) {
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
		int allowedBy = this.allowed.longestMatch(uniform);
		if (this.denied.contains(uniform) && this.denied.longestMatch(uniform) >= allowedBy) {
			return "it is listed in 'kv.config.deny'";
		}
		if (allowedBy > 0 || isLogLevel(uniform)) {
			return null;
		}
		if (RESERVED.contains(uniform) || RESERVED.contains(uniform(name.replace('_', '.')))) {
			return "it is a property of Spring, a library or the KV server, and not listed in 'kv.config.allow'";
		}
		return VARIABLE.matcher(name).matches()
				? "it is named like an environment variable, and not listed in 'kv.config.allow'" : null;
	}

	private @Nullable String refusalOfValue(String uniform, Object value) {
		// Tags of YAML create arrays, whose text Spring would convert and evaluate.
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
		return LOG_LEVELS.contains(uniform) && LOG_LEVELS.longestMatch(uniform) < uniform.length();
	}

	/** YAML reads 'off' as false. */
	private static boolean isValidLevel(String text) {
		String level = text.trim();
		return level.equals("false") || Arrays.stream(LogLevel.values())
			.anyMatch((known) -> known.name().toLowerCase(Locale.ROOT).equals(level.toLowerCase(Locale.ROOT)));
	}

	/** Returns "a.bc.0." for "A.b-c[0]", and an empty string for "*". */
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
			return of(List.of(names));
		}

		/** An entry that is left empty must not stand for all names. */
		static Names of(List<String> names) {
			return new Names(names.stream()
				.filter((name) -> name.equals("*") || !uniform(name).isEmpty())
				.map(ImportPolicy::uniform)
				.toList());
		}

		boolean contains(String uniform) {
			return longestMatch(uniform) >= 0;
		}

		/** Returns the length of the longest entry that includes a name, or -1. */
		int longestMatch(String uniform) {
			return this.prefixes.stream().filter(uniform::startsWith).mapToInt(String::length).max().orElse(-1);
		}

	}

}

package dev.kvserver.spring.boot.internal.settings;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/** The properties whose values are secret. Their names can have any spelling. */
public final class SecretProperties {

	private static final Pattern SECRET = spellings(Treatment.SECRET);

	private static final Pattern MASKED = spellings(Treatment.MASKED);

	private static final Pattern ORDINARY = spellings(Treatment.ORDINARY);

	/** A reference in the syntax of Kubernetes or of a shell. */
	private static final Pattern VARIABLE = Pattern.compile("\\$(\\([A-Z_][A-Z0-9_]*\\)|[A-Z_][A-Z0-9_]*)");

	/** The remedy for a secret that {@link #looksLikeVariable}. */
	static final String EXPAND = "Spring only expands ${NAME}, and Kubernetes only expands $(NAME) "
			+ "if that variable is defined earlier in the same container.";

	private static final Log logger = LogFactory.getLog(SecretProperties.class);

	private SecretProperties() {
	}

	/** Matches the {@link #letters} of the properties with a treatment. */
	private static Pattern spellings(Treatment treatment) {
		return Pattern.compile(DeclaredSettings.with(treatment)
			.map((declaration) -> declaration.name().replaceAll("[^a-z*]", "").replace("*", ".*"))
			.collect(Collectors.joining("|")));
	}

	/** Whether the value of a property or an environment variable must not be shown. */
	public static boolean mayContainSecret(String name) {
		String letters = letters(name);
		return SECRET.matcher(letters).matches()
				|| (MASKED.matcher(letters).lookingAt() && !ORDINARY.matcher(letters).matches());
	}

	static boolean looksLikeVariable(String secret) {
		return VARIABLE.matcher(secret.strip()).matches();
	}

	/**
	 * Warns about each secret that looks like a variable. Only the passwords of declared
	 * users are refused for that, since data or another system can depend on the others.
	 */
	static void warnAboutVariables(Binder binder) {
		DeclaredSettings.with(Treatment.SECRET)
			.filter((secret) -> !secret.name().contains("*"))
			.filter((secret) -> values(binder, secret).anyMatch(SecretProperties::looksLikeVariable))
			.forEach((secret) -> logger
				.warn("The secret '" + secret.name() + "' looks like a variable that was not expanded. " + EXPAND));
	}

	/** Returns the secrets that are set, without checking them. */
	public static List<String> values(Binder binder) {
		return DeclaredSettings.with(Treatment.SECRET)
			.flatMap((declaration) -> values(binder, declaration))
			.map(String::strip)
			.filter((secret) -> !secret.isEmpty())
			.distinct()
			.toList();
	}

	private static Stream<String> values(Binder binder, DeclaredSettings.Declaration declaration) {
		String name = declaration.name();
		if (name.contains(".*")) {
			String map = name.substring(0, name.indexOf(".*"));
			return binder.bind(map, Bindable.mapOf(String.class, String.class))
				.orElseGet(Map::of)
				.entrySet()
				.stream()
				.filter((entry) -> SECRET.matcher(letters(map + entry.getKey())).matches())
				.map(Map.Entry::getValue);
		}
		if (declaration.type() == List.class) {
			// Among the keys of backups, 'none' stands for no encryption.
			return binder.bind(name, Bindable.listOf(String.class))
				.orElseGet(List::of)
				.stream()
				.filter((key) -> !key.strip().equals("none"));
		}
		return Stream.of(binder.bind(name, String.class).orElseGet(() -> ""));
	}

	private static String letters(String name) {
		return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
	}

}

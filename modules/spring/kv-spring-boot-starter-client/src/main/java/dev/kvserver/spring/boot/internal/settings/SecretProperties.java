package dev.kvserver.spring.boot.internal.settings;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/** The properties whose values are secret. Their names can have any spelling. */
public final class SecretProperties {

	private static final Pattern SECRET = spellings(Treatment.SECRET);

	private static final Pattern MASKED = spellings(Treatment.MASKED);

	private static final Pattern ORDINARY = spellings(Treatment.ORDINARY);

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

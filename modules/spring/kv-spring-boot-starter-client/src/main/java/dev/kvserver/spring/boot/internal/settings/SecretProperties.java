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

	private static final List<String> TEXTS = List.of("kv.backup.s3.access-key", "kv.backup.s3.secret-key",
			"kv.client.password", "kv.cluster.secret", "kv.cluster.previous-secret", "kv.encryption.secret",
			"kv.rate-limit.secret", "kv.server.store.jdbc.password");

	private static final List<String> LISTS = List.of("kv.backup.encryption-keys", "kv.encryption.previous-secrets");

	private static final String USERS = "kv.server.auth.users";

	private static final Pattern SECRET = Pattern.compile(Stream.concat(TEXTS.stream(), LISTS.stream())
		.map(SecretProperties::letters)
		.collect(Collectors.joining("|", "", "|" + letters(USERS) + ".*password(hash)?")));

	/** A URL can include a password, and the others can be misspelled secrets. */
	private static final Pattern NEAR_SECRET = Pattern
		.compile("kvserverstorejdbcurl|kvencryption.*|" + letters(USERS) + ".+(?<!roles)");

	private SecretProperties() {
	}

	/** Whether a property, or an item of it, is a secret. */
	static boolean isSecret(String name) {
		return SECRET.matcher(letters(name)).matches();
	}

	/** Whether the value of a property or an environment variable must not be shown. */
	public static boolean mayContainSecret(String name) {
		return isSecret(name) || NEAR_SECRET.matcher(letters(name)).matches();
	}

	/** Returns the secrets that are set, without checking them. */
	public static List<String> values(Binder binder) {
		Stream<String> texts = TEXTS.stream().map((name) -> binder.bind(name, String.class).orElseGet(() -> ""));
		Stream<String> items = LISTS.stream()
			.flatMap((name) -> binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of).stream())
			.filter((key) -> !key.strip().equals("none"));
		Stream<String> passwords = binder.bind(USERS, Bindable.mapOf(String.class, String.class))
			.orElseGet(Map::of)
			.entrySet()
			.stream()
			.filter((entry) -> isSecret(USERS + "." + entry.getKey()))
			.map(Map.Entry::getValue);
		return Stream.concat(texts, Stream.concat(items, passwords))
			.map(String::strip)
			.filter((secret) -> !secret.isEmpty())
			.toList();
	}

	private static String letters(String name) {
		return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
	}

}

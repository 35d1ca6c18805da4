package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Masks cluster, encryption and backup secrets and user passwords in the {@code env} and
 * {@code configprops} endpoints, even if these endpoints are configured to show values.
 * Other values that contain a secret are masked too, such as the command line, or a
 * variable that the property refers to.
 */
public final class SecretSanitizer implements SanitizingFunction {

	/**
	 * Matches the names of secret properties, reduced to their letters. Every user
	 * property except the roles counts as secret, so that a misspelled password property
	 * is masked too.
	 */
	private static final Pattern KEYS = Pattern
		.compile("kvcluster(previous)?secret|kvclientpassword|kvserverauthusers.+(?<!roles)"
				+ "|kvserverstorejdbc(url|password)|kvencryption.*|kvratelimitsecret"
				+ "|kvbackup(encryptionkeys|s(access|secret)key)");

	private final List<String> secrets;

	public SecretSanitizer(Environment environment) {
		Binder binder = Binder.get(environment);
		Stream<String> named = Stream
			.of("kv.cluster.secret", "kv.cluster.previous-secret", "kv.client.password", "kv.backup.s3.secret-key",
					"kv.encryption.secret", "kv.rate-limit.secret", "kv.server.store.jdbc.password")
			.map((name) -> binder.bind(name, String.class).orElseGet(() -> ""));
		Stream<String> userSecrets = binder.bind("kv.server.auth.users", Bindable.mapOf(String.class, String.class))
			.orElseGet(Map::of)
			.entrySet()
			.stream()
			.filter((entry) -> letters(entry.getKey()).matches(".*password(hash)?"))
			.map(Map.Entry::getValue);
		Stream<String> listed = Stream.of("kv.backup.encryption-keys", "kv.encryption.previous-secrets")
			.flatMap((name) -> binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of).stream())
			.filter((key) -> !key.strip().equals("none"));
		this.secrets = Stream.concat(named, Stream.concat(userSecrets, listed))
			.map(String::strip)
			.filter((secret) -> !secret.isEmpty())
			.toList();
	}

	@Override
	public SanitizableData apply(SanitizableData data) {
		String key = letters(data.getKey());
		Object value = data.getValue();
		boolean secret = value != null
				&& (KEYS.matcher(key).matches() || this.secrets.stream().anyMatch(value.toString()::contains));
		return secret ? data.withSanitizedValue() : data;
	}

	private static String letters(String name) {
		return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
	}

}

package dev.kvserver.spring.boot.internal.config;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.properties.KvEncryptionProperties;

/**
 * Determines the secrets of the client. Properties from the store are ignored, also in
 * placeholders, since its readers know them and its writers choose them.
 */
public final class EncryptionSecrets {

	private static final String SECRET = "kv.encryption.secret";

	private static final String PREVIOUS = "kv.encryption.previous-secrets";

	private static final String GENERATE = "Generate a secret with 'openssl rand -base64 32'";

	private EncryptionSecrets() {
	}

	/**
	 * Returns the current secret, followed by the previous ones.
	 * @param environment the properties
	 * @param generated returns the secret to use if none is configured, or {@code null}
	 * @throws InvalidPropertiesException if there is none, or one is not safe
	 */
	public static List<String> resolve(ConfigurableEnvironment environment, Supplier<@Nullable String> generated) {
		Binder binder = ImportPolicyPostProcessor.binderWithoutStore(environment);
		KvEncryptionProperties properties = binder.bindOrCreate("kv.encryption", KvEncryptionProperties.class);
		List<String> secrets = new ArrayList<>();
		add(secrets, SECRET, properties.getSecret());
		if (secrets.isEmpty()) {
			for (String property : List.of("kv.cluster.secret", "kv.cluster.previous-secret")) {
				add(secrets, property, binder.bind(property, String.class).orElseGet(() -> ""));
			}
		}
		if (secrets.isEmpty()) {
			add(secrets, SECRET, generated.get());
		}
		if (secrets.isEmpty()) {
			throw new InvalidPropertiesException(
					"Sessions, shared caches and encrypted values need a secret, and '" + SECRET + "' is not set.",
					GENERATE + ", and give it to all instances as '" + SECRET + "', for example in the environment "
							+ "variable KV_ENCRYPTION_SECRET.");
		}
		properties.getPreviousSecrets().forEach((previous) -> add(secrets, PREVIOUS, previous));
		if (secrets.size() > ValueEncryption.SECRETS_MAX) {
			throw new InvalidPropertiesException("There are more than " + ValueEncryption.SECRETS_MAX + " secrets.",
					"Remove the oldest ones from '" + PREVIOUS + "'.");
		}
		return secrets;
	}

	private static void add(List<String> secrets, String property, @Nullable String secret) {
		if (secret == null || secret.isBlank()) {
			return;
		}
		// Spring Boot binds a placeholder without a value as it is.
		if (secret.contains("${")) {
			throw new InvalidPropertiesException("'" + property + "' contains a placeholder that has no value.",
					"Set the property or the environment variable that it names, outside of the store.");
		}
		try {
			secrets.add(ValueEncryption.requireStrong(secret));
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidPropertiesException("'" + property + "' is too weak. " + ex.getMessage() + ".",
					GENERATE + ".");
		}
	}

}

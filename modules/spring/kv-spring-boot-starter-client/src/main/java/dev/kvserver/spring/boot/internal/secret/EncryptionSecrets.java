package dev.kvserver.spring.boot.internal.secret;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.spring.boot.internal.config.StorePropertySource;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.properties.KvEncryptionProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/**
 * Determines the secrets of the client. Properties from the store are ignored, also in
 * placeholders, since anyone with access to the store could read or choose them.
 */
public final class EncryptionSecrets {

	private static final String SECRET = "kv.encryption.secret";

	private static final String PREVIOUS = "kv.encryption.previous-secrets";

	private static final String GENERATE = "Generate a secret with 'openssl rand -base64 32'";

	private static final Log logger = LogFactory.getLog(EncryptionSecrets.class);

	private EncryptionSecrets() {
	}

	/**
	 * Returns the current secret, followed by the previous ones. A secret that was
	 * generated earlier counts as a previous secret for as long as its file exists. With
	 * backups, each secret must be configured.
	 * @param environment the properties
	 * @param generated provides the secret to use if none is configured
	 * @param leftovers receives the fingerprint of a previous secret that exists only in
	 * a file
	 * @throws InvalidPropertiesException if there is no secret, or a secret is not safe
	 */
	public static List<String> resolve(ConfigurableEnvironment environment, DefaultSecret generated,
			Consumer<String> leftovers) {
		Binder binder = StorePropertySource.binderWithoutStore(environment);
		KvEncryptionProperties properties = properties(environment);
		List<String> secrets = new ArrayList<>();
		add(secrets, SECRET, properties.getSecret());
		if (secrets.isEmpty()) {
			for (String property : List.of("kv.cluster.secret", "kv.cluster.previous-secret")) {
				add(secrets, property, KvBindHandler.bind(binder, property, String.class).orElseGet(() -> ""));
			}
		}
		if (secrets.isEmpty() && generated.hasBackups()) {
			throw missingForBackups(generated);
		}
		if (secrets.isEmpty()) {
			add(secrets, SECRET, generated.defaultSecret());
		}
		if (secrets.isEmpty()) {
			throw new InvalidPropertiesException(
					"Sessions, shared caches and encrypted values need a secret, and '" + SECRET + "' is not set.",
					GENERATE + ", and give it to all instances as '" + SECRET + "', for example in the environment "
							+ "variable KV_ENCRYPTION_SECRET.");
		}
		properties.getPreviousSecrets().forEach((previous) -> add(secrets, PREVIOUS, previous));
		generated.secretFiles().forEach((file) -> addGenerated(secrets, file, generated.hasBackups(), leftovers));
		if (secrets.size() > ValueEncryption.MAX_SECRETS) {
			throw new InvalidPropertiesException("There are more than " + ValueEncryption.MAX_SECRETS + " secrets.",
					"Remove the oldest ones from '" + PREVIOUS + "'.");
		}
		return secrets;
	}

	/**
	 * Whether the secrets' fingerprints must be recorded at startup, even if nothing uses
	 * encryption yet. Otherwise, an instance that lacks the secret could record its
	 * fingerprints first, or the store could miss a rotation. With backups, a generated
	 * secret must fail at startup rather than at first use.
	 */
	public static boolean mustBeRecorded(ConfigurableEnvironment environment, DefaultSecret generated) {
		KvEncryptionProperties properties = properties(environment);
		Binder binder = StorePropertySource.binderWithoutStore(environment);
		return StringUtils.hasText(properties.getSecret())
				|| (generated.hasBackups() && generated.secretFiles().stream().anyMatch(Files::exists))
				|| properties.getPreviousSecrets().stream().anyMatch(StringUtils::hasText)
				|| StringUtils.hasText(binder.bind("kv.cluster.previous-secret", String.class).orElseGet(() -> ""));
	}

	/** Binds the encryption properties, ignoring properties from the store. */
	static KvEncryptionProperties properties(ConfigurableEnvironment environment) {
		return KvBindHandler.bindOrCreate(StorePropertySource.binderWithoutStore(environment), "kv.encryption",
				KvEncryptionProperties.class);
	}

	private static InvalidPropertiesException missingForBackups(DefaultSecret generated) {
		String action = generated.secretFiles()
			.stream()
			.filter(Files::exists)
			.findFirst()
			.map((file) -> "Set '" + SECRET + "' to the content of " + file + ", which has been the secret so far.")
			.orElse(GENERATE + ", and set it as '" + SECRET + "'. If the data already has a secret, "
					+ "as after a restore, set that one instead.");
		return new InvalidPropertiesException(
				"'kv.backup.location' is set, but '" + SECRET + "' is not. Sessions, "
						+ "shared caches and encrypted values need a secret, and no backup contains a generated one.",
				action + " Give it to all instances, for example in the environment variable KV_ENCRYPTION_SECRET, "
						+ "and keep a copy on another machine.");
	}

	private static void addGenerated(List<String> secrets, Path file, boolean backups, Consumer<String> leftovers) {
		try {
			if (!FileChecks.exists(file)) {
				return;
			}
			String secret = ValueEncryption.requireStrong(Files.readString(file));
			if (!secrets.contains(secret)) {
				if (backups) {
					throw new InvalidPropertiesException(
							"Values may still need the generated secret in " + file + ", which no backup contains.",
							"Add the content of that file to '" + PREVIOUS + "', and keep a copy on another machine. "
									+ "If all values have been rewritten or have expired, delete the file instead.");
				}
				secrets.add(secret);
				leftovers.accept(ValueEncryption.fingerprint(secret));
				logger.warn("The generated secret in " + file + " is a previous secret now, which can still read and "
						+ "forge values. Instances without this file need its content in '" + PREVIOUS + "'. Delete "
						+ "the file when all values have been rewritten or have expired");
			}
		}
		catch (IOException | IllegalArgumentException ex) {
			// Only warn, since configuring a secret is the way to recover from an
			// unusable file.
			logger.warn("The generated secret in " + file + " is ignored: " + ex);
		}
	}

	private static void add(List<String> secrets, String property, @Nullable String secret) {
		if (secret == null || secret.isBlank()) {
			return;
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

package dev.kvserver.spring.boot.properties;

import java.util.List;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of the encryption of sessions, shared caches and values.
 */
@ConfigurationProperties("kv.encryption")
@Setting({ Treatment.ENCRYPTION, Treatment.MASKED })
public class KvEncryptionProperties implements KvPropertyGroup {

	/**
	 * Secret used to encrypt sessions, shared caches and encrypted values: at least 32
	 * random characters, for example from 'openssl rand -base64 32'. By default, the keys
	 * are derived from 'kv.cluster.secret', and a single embedded server without backups
	 * generates a secret.
	 */
	@Setting({ Treatment.SECRET, Treatment.VERBATIM })
	private @Nullable String secret;

	/**
	 * Secrets that are being replaced. Values that were encrypted with them can still be
	 * read. New values are also written for these secrets, so that instances that have
	 * only a previous secret can read them.
	 */
	@Setting({ Treatment.BINARY_SECRET, Treatment.VERBATIM, Treatment.KEEPS_EMPTY })
	private List<String> previousSecrets = List.of();

	/**
	 * Fingerprints of lost or leaked secrets, as shown in the startup failure message.
	 * This instance's secrets replace a listed secret, and values that need the listed
	 * secret become unreadable. Other secrets are not affected.
	 */
	@Setting(Treatment.MASKED)
	private List<String> discardFingerprints = List.of();

	public @Nullable String getSecret() {
		return this.secret;
	}

	public void setSecret(@Nullable String secret) {
		this.secret = secret;
	}

	public List<String> getPreviousSecrets() {
		return this.previousSecrets;
	}

	public void setPreviousSecrets(List<String> previousSecrets) {
		this.previousSecrets = previousSecrets;
	}

	public List<String> getDiscardFingerprints() {
		return this.discardFingerprints;
	}

	public void setDiscardFingerprints(List<String> discardFingerprints) {
		this.discardFingerprints = discardFingerprints;
	}

}

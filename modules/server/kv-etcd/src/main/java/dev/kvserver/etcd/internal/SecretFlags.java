package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

/**
 * The flags for the shared secret of the members. They name files, since the values of
 * flags and variables are logged.
 */
final class SecretFlags {

	/** The certificate flags, which would have no effect with a shared secret. */
	private static final List<EtcdFlag> CERTIFICATE_FLAGS = List.of(EtcdFlag.PEER_CERT_FILE, EtcdFlag.PEER_KEY_FILE,
			EtcdFlag.PEER_CLIENT_CERT_FILE, EtcdFlag.PEER_CLIENT_KEY_FILE, EtcdFlag.PEER_TRUSTED_CA_FILE,
			EtcdFlag.PEER_CERT_ALLOWED_CN, EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME, EtcdFlag.PEER_CRL_FILE,
			EtcdFlag.PEER_AUTO_TLS);

	private SecretFlags() {
	}

	/**
	 * Reads the secrets.
	 * @return the TLS options for all peer URLs, {@code null} without a secret
	 * @throws FlagException if a secret cannot be used
	 */
	static @Nullable TlsOptions tls(FlagValues values) throws FlagException {
		values.requireWith("peer-previous-secret-file", EtcdFlag.PEER_SECRET_FILE);
		if (values.isDefault(EtcdFlag.PEER_SECRET_FILE)) {
			return null;
		}
		for (EtcdFlag flag : CERTIFICATE_FLAGS) {
			if (!values.isDefault(flag)) {
				throw new FlagException("--peer-secret-file cannot be combined with --" + flag.flagName()
						+ "; members use either the secret or certificates");
			}
		}
		boolean previous = !values.isDefault(EtcdFlag.PEER_PREVIOUS_SECRET_FILE);
		ClusterSecret secret = read(values, EtcdFlag.PEER_SECRET_FILE, ClusterSecret::of);
		return (previous ? read(values, EtcdFlag.PEER_PREVIOUS_SECRET_FILE, secret::withPrevious) : secret)
			.options(false);
	}

	private static ClusterSecret read(FlagValues values, EtcdFlag flag, Function<String, ClusterSecret> conversion)
			throws FlagException {
		String file = values.text(flag);
		String secret;
		try {
			secret = SavedText.decode(Files.readAllBytes(Path.of(file)), file);
		}
		catch (IOException ex) {
			throw new FlagException("--" + flag.flagName() + ": " + GoFiles.cannotOpen(file, ex));
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("--" + flag.flagName() + ": " + ex.getMessage());
		}
		try {
			return conversion.apply(secret);
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("the secret in --" + flag.flagName() + " is too weak: " + ex.getMessage()
					+ "; generate one with 'openssl rand -base64 32'");
		}
	}

}

package dev.kvserver.server.internal.shared.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import dev.kvserver.api.internal.OwnerOnly;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.crypto.Der;
import dev.kvserver.server.internal.shared.crypto.PemKeys;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsSource;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Generates a key and a self-signed certificate, as etcd does for {@code --auto-tls}.
 * They are optionally stored in a directory as {@code cert.pem} and {@code key.pem}, and
 * reused until the certificate expires. Thread-safe.
 * <p>
 * The certificate is encoded here, since the JDK has no public API for it, and a library
 * would be large compared with a structure of twenty values: <pre>
 *   certificate = { body, algorithm, signature of the body }
 *   body        = { version, serial, algorithm, issuer, validity, subject, key, extensions }
 * </pre>
 */
public final class SelfSigned implements TlsSource {

	private static final Logger logger = LoggerFactory.getLogger(SelfSigned.class);

	/** The default of etcd. */
	private static final Duration VALIDITY = Duration.ofDays(365);

	/** Allows for clients with a slow clock. */
	private static final Duration GRACE = Duration.ofHours(1);

	private static final int SERIAL_BITS = 127;

	private static final byte[] ECDSA_WITH_SHA256 = Der.sequence(Der.identifier(1, 2, 840, 10045, 4, 3, 2));

	private static final int DNS_NAME = 0x82;

	private static final int IP_ADDRESS = 0x87;

	private static final int EXPLICIT_0 = 0xa0;

	private static final int EXPLICIT_3 = 0xa3;

	private final @Nullable Path directory;

	private final Set<String> hosts;

	private final Duration validity;

	/** The generated pair, if there is no directory. */
	private @Nullable Pair generated;

	/**
	 * Creates a source of a certificate that is valid for a year. Nothing is generated
	 * yet.
	 * @param directory the directory for the files, which is created if necessary;
	 * {@code null} to only keep the certificate in memory
	 * @param hosts the host names and IP addresses of the certificate
	 */
	public SelfSigned(@Nullable Path directory, Set<String> hosts) {
		this(directory, hosts, VALIDITY);
	}

	/**
	 * Creates a source of a certificate. Nothing is generated yet.
	 * @param directory the directory for the files, which is created if necessary;
	 * {@code null} to only keep the certificate in memory
	 * @param hosts the host names and IP addresses of the certificate
	 * @param validity how long a new certificate is valid
	 */
	public SelfSigned(@Nullable Path directory, Set<String> hosts, Duration validity) {
		this.directory = directory;
		this.hosts = Set.copyOf(hosts);
		this.validity = validity;
	}

	@Override
	public synchronized TlsMaterial load() {
		try {
			Pair pair = (this.directory != null) ? inDirectory(this.directory) : inMemory();
			return TlsMaterial.of(PemFiles.keys("server", pair.key(), List.of(pair.certificate())), null);
		}
		catch (IOException | GeneralSecurityException | IllegalArgumentException ex) {
			throw new TlsException("The self-signed certificate cannot be "
					+ ((this.directory != null) ? "read or created in " + this.directory : "created") + ": " + ex, ex);
		}
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof SelfSigned same && same.hosts.equals(this.hosts) && same.validity.equals(this.validity)
				&& Objects.equals(same.directory, this.directory);
	}

	@Override
	public int hashCode() {
		return this.hosts.hashCode();
	}

	private Pair inMemory() throws GeneralSecurityException {
		Pair pair = this.generated;
		if (pair == null || isExpired(pair)) {
			pair = generate();
			this.generated = pair;
		}
		return pair;
	}

	private Pair inDirectory(Path path) throws IOException, GeneralSecurityException {
		Path certificate = path.resolve("cert.pem");
		Path key = path.resolve("key.pem");
		if (Files.exists(certificate) && Files.exists(key)) {
			X509Certificate owner = PemFiles.certificates(certificate).get(0);
			Pair found = new Pair(PemFiles.key(key, owner), owner);
			if (!isExpired(found)) {
				return found;
			}
			logger.info("The self-signed certificate {} has expired and is replaced", certificate);
		}
		Pair pair = generate();
		Files.createDirectories(path, OwnerOnly.DIRECTORY.attributes(path));
		write(key, "PRIVATE KEY", pair.key().getEncoded());
		write(certificate, "CERTIFICATE", pair.certificate().getEncoded());
		return pair;
	}

	private static boolean isExpired(Pair pair) {
		return pair.certificate().getNotAfter().toInstant().isBefore(Instant.now());
	}

	private Pair generate() throws GeneralSecurityException {
		KeyPair keys = generateKeys();
		Instant now = Instant.now();
		return new Pair(keys.getPrivate(), certificate(keys, now.minus(GRACE), now.plus(this.validity), serverUsage(),
				alternativeNames(this.hosts)));
	}

	static KeyPair generateKeys() throws GeneralSecurityException {
		KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
		generator.initialize(new ECGenParameterSpec("secp256r1"));
		return generator.generateKeyPair();
	}

	/** Creates a self-signed certificate with encoded extensions. */
	static X509Certificate certificate(KeyPair keys, Instant from, Instant until, byte[]... extensions)
			throws GeneralSecurityException {
		BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(0);
		byte[] name = Der.sequence(Der.set(Der.sequence(Der.identifier(2, 5, 4, 10), Der.utf8("etcd"))));
		byte[] version3 = Der.value(EXPLICIT_0, Der.integer(BigInteger.TWO));
		byte[] body = Der.sequence(version3, Der.integer(serial), ECDSA_WITH_SHA256, name,
				Der.sequence(Der.time(from), Der.time(until)), name, keys.getPublic().getEncoded(),
				Der.value(EXPLICIT_3, Der.sequence(extensions)));
		Signature signature = Signature.getInstance("SHA256withECDSA");
		signature.initSign(keys.getPrivate());
		signature.update(body);
		return PemKeys.certificate(Der.sequence(body, ECDSA_WITH_SHA256, Der.bits(signature.sign())));
	}

	private static byte[] serverUsage() {
		byte[] server = Der.identifier(1, 3, 6, 1, 5, 5, 7, 3, 1);
		return Der.sequence(Der.identifier(2, 5, 29, 37), Der.octets(Der.sequence(server)));
	}

	static byte[] alternativeNames(Collection<String> hosts) {
		List<byte[]> names = new ArrayList<>();
		for (String host : hosts) {
			byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
			names.add((address != null) ? Der.value(IP_ADDRESS, address)
					: Der.value(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII)));
		}
		return Der.sequence(Der.identifier(2, 5, 29, 17), Der.octets(Der.sequence(names.toArray(new byte[0][]))));
	}

	/** Replaces a file atomically. The file is never readable by anyone but its owner. */
	private static void write(Path file, String kind, byte[] content) throws IOException {
		Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
		Files.deleteIfExists(temporary);
		Files.createFile(temporary, OwnerOnly.FILE.attributes(file));
		Base64.Encoder encoder = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));
		Files.writeString(temporary,
				"-----BEGIN " + kind + "-----\n" + encoder.encodeToString(content) + "\n-----END " + kind + "-----\n",
				StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
		Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
	}

	/** A key and the certificate for it. */
	private record Pair(PrivateKey key, X509Certificate certificate) {

	}

}

package dev.kvserver.server.internal.shared.crypto;

import dev.kvserver.api.internal.SavedText;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Reads keys and certificates in the PEM formats of OpenSSL. Of the three formats for
 * private keys, the JDK supports only the first: <pre>
 *   PRIVATE KEY       { 0, algorithm, key }
 *   RSA PRIVATE KEY   { 0, modulus, ... }
 *   EC PRIVATE KEY    { 1, number, [0] curve, [1] public key }; the algorithm contains the curve
 * </pre>
 *
 * As in Go, the format of a private key is recognized by its content, whatever its label
 * says. Other blocks, such as EC PARAMETERS, are skipped. Encrypted keys are not
 * supported.
 */
public final class PemKeys {

	private static final String BEGIN = "-----BEGIN";

	private static final Pattern BLOCK = Pattern.compile(BEGIN + " ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

	/** A block that was appended to a file in UTF-16 is read as other characters. */
	private static final Pattern MARKER_OR_BINARY = Pattern.compile("-----[A-Z]|[^\\x09-\\xff]");

	private static final byte[] RSA = Der.sequence(Der.identifier(1, 2, 840, 113549, 1, 1, 1), new byte[] { 5, 0 });

	private static final byte[] EC_KEY = Der.identifier(1, 2, 840, 10045, 2, 1);

	/** The tag of the curve in an EC key. */
	private static final byte CURVE = (byte) 0xa0;

	private PemKeys() {
	}

	/**
	 * Returns the text of a PEM file. The text around the blocks can have any encoding.
	 * @param file the content of the file
	 * @return the text
	 * @throws GeneralSecurityException if the file is marked as UTF-16, but is not
	 */
	public static String text(byte[] file) throws GeneralSecurityException {
		try {
			return SavedText.decodePem(file, "the PEM file");
		}
		catch (IllegalArgumentException ex) {
			throw new GeneralSecurityException(ex.getMessage(), ex);
		}
	}

	/**
	 * Reads the first private key.
	 * @param pem the content of a file
	 * @param algorithm the name of the key's algorithm in the JDK, such as {@code RSA}
	 * @return the key, or {@code null} if there is none
	 * @throws GeneralSecurityException if the key is invalid, encrypted, or of another
	 * algorithm
	 */
	public static @Nullable PrivateKey privateKey(String pem, String algorithm) throws GeneralSecurityException {
		Matcher block = BLOCK.matcher(pem);
		while (block.find()) {
			byte[] encoded = block.group(1).endsWith("PRIVATE KEY") ? pkcs8(content(block)) : null;
			if (encoded != null) {
				return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
			}
		}
		if (pem.contains("BEGIN ENCRYPTED PRIVATE KEY") || pem.contains("Proc-Type: 4,ENCRYPTED")) {
			throw new InvalidKeyException(
					"the private key is encrypted; decrypt it with 'openssl pkey -in encrypted.pem -out key.pem'");
		}
		return null;
	}

	/**
	 * Reads the first public key, which may be inside a certificate.
	 * @param pem the content of a file
	 * @param algorithm the name of the key's algorithm in the JDK, such as {@code RSA}
	 * @return the key, or {@code null} if there is none
	 * @throws GeneralSecurityException if the key is invalid or of another algorithm
	 */
	public static @Nullable PublicKey publicKey(String pem, String algorithm) throws GeneralSecurityException {
		Matcher block = BLOCK.matcher(pem);
		while (block.find()) {
			byte[] encoded = switch (block.group(1)) {
				case "PUBLIC KEY" -> content(block);
				case "RSA PUBLIC KEY" -> Der.sequence(RSA, Der.bits(content(block)));
				case "CERTIFICATE" -> certificate(content(block)).getPublicKey().getEncoded();
				default -> null;
			};
			if (encoded != null) {
				return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(encoded));
			}
		}
		return null;
	}

	/**
	 * Reads all certificates.
	 * @param pem the content of a file
	 * @return the certificates in their order, may be empty
	 * @throws GeneralSecurityException if one is invalid
	 */
	public static List<X509Certificate> certificates(String pem) throws GeneralSecurityException {
		List<X509Certificate> certificates = new ArrayList<>();
		Matcher block = BLOCK.matcher(pem);
		while (block.find()) {
			if (block.group(1).equals("CERTIFICATE")) {
				certificates.add(certificate(content(block)));
			}
		}
		return certificates;
	}

	/**
	 * Reads all blocks, whatever their labels say. Only text is skipped.
	 * @param pem the content of a file
	 * @return the contents of the blocks in their order, empty if none begins
	 * @throws GeneralSecurityException if one is invalid or incomplete, or if there is
	 * binary data beside them
	 */
	public static List<byte[]> blocks(String pem) throws GeneralSecurityException {
		Matcher block = BLOCK.matcher(pem);
		if (pem.contains(BEGIN) && MARKER_OR_BINARY.matcher(block.replaceAll("\n")).find()) {
			throw new GeneralSecurityException("the PEM file has an incomplete block, or binary data such as DER");
		}
		List<byte[]> blocks = new ArrayList<>();
		block.reset();
		while (block.find()) {
			blocks.add(content(block));
		}
		return blocks;
	}

	public static X509Certificate certificate(byte[] content) throws GeneralSecurityException {
		return (X509Certificate) CertificateFactory.getInstance("X.509")
			.generateCertificate(new ByteArrayInputStream(content));
	}

	private static byte[] content(Matcher block) throws InvalidKeyException {
		try {
			return Base64.getMimeDecoder().decode(block.group(2));
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidKeyException(ex);
		}
	}

	/**
	 * Converts a key to the JDK's format. Each format starts with a version of one byte,
	 * and the type of the next value tells them apart.
	 * @return {@code null} for any other content
	 */
	private static byte @Nullable [] pkcs8(byte[] key) throws InvalidKeyException {
		int version = (key.length > 1 && key[1] < 0) ? 2 + (key[1] & 0x7f) : 2;
		if (key.length < version + 4 || key[0] != Der.SEQUENCE || key[version] != Der.INTEGER) {
			return null;
		}
		return switch (key[version + 3]) {
			case Der.SEQUENCE -> key;
			case Der.INTEGER -> wrap(RSA, key);
			case Der.OCTET_STRING -> wrap(Der.sequence(EC_KEY, curve(key)), key);
			default -> null;
		};
	}

	private static byte[] wrap(byte[] algorithm, byte[] key) {
		return Der.sequence(Der.integer(BigInteger.ZERO), algorithm, Der.octets(key));
	}

	/**
	 * Extracts the curve of an EC private key. It follows an integer and an octet string.
	 * Only the length of the whole sequence may need a second byte.
	 */
	private static byte[] curve(byte[] key) throws InvalidKeyException {
		try {
			int position = (key[1] == (byte) 0x81) ? 3 : 2;
			position += 2 + key[position + 1];
			position += 2 + key[position + 1];
			if (key[position] == CURVE) {
				return Arrays.copyOfRange(key, position + 2, position + 2 + key[position + 1]);
			}
		}
		catch (IndexOutOfBoundsException | IllegalArgumentException ex) {
			throw new InvalidKeyException(ex);
		}
		throw new InvalidKeyException("the key does not contain its curve");
	}

}

package dev.kvserver.server.internal.shared.crypto;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The certificate chain checks that Go performs and the JDK lacks: a trusted authority's
 * validity period, critical extensions and host name constraints, each issuer's extended
 * key usage, and the rejection of SHA-1 signatures. These checks run after a trust
 * manager's checks, and do not replace them.
 * <p>
 * A single unacceptable certificate is no reason to reject a chain. An expired authority
 * may be trusted alongside its renewal, and the peer may send more certificates than
 * needed. Unacceptable certificates are therefore left out, and the JDK looks for a path
 * through the remaining ones. Thread-safe.
 */
public enum IssuerRestrictions {

	/** For the certificate of a client. */
	CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2"),

	/** For the certificate of a server. */
	SERVER("serverAuth", "1.3.6.1.5.5.7.3.1");

	private static final String ANY_USAGE = "2.5.29.37.0";

	private static final String NAME_CONSTRAINTS = "2.5.29.30";

	/** The extensions that Go knows, and allows to be critical. */
	private static final Set<String> KNOWN_EXTENSIONS = Set.of("2.5.29.15", "2.5.29.17", "2.5.29.19", NAME_CONSTRAINTS,
			"2.5.29.31", "2.5.29.32", "2.5.29.33", "2.5.29.36", "2.5.29.37", "2.5.29.54");

	private static final Integer DNS_NAME = 2;

	private static final int IA5_STRING = 0x16;

	private final String usageName;

	private final String usage;

	IssuerRestrictions(String usageName, String usage) {
		this.usageName = usageName;
		this.usage = usage;
	}

	/**
	 * Checks a chain that a trust manager has accepted.
	 * @param chain the certificates that the peer sent, starting with its own
	 * @param trusted the authorities of the trust manager; empty if the trust manager
	 * does not use authorities, in which case nothing is checked
	 * @throws CertificateException if every path has an unacceptable certificate; the
	 * message gives the reason
	 */
	public void check(X509Certificate[] chain, X509Certificate[] trusted) throws CertificateException {
		if (trusted.length == 0) {
			return;
		}
		boolean trustedItself = List.of(trusted).contains(chain[0]);
		String own = trustedItself ? unknownExtension(chain[0]) : problemOfSent(chain[0]);
		if (own != null) {
			throw new CertificateException(own);
		}
		if (trustedItself) {
			chain[0].checkValidity();
		}
		else {
			checkIssuers(chain, trusted);
		}
	}

	private void checkIssuers(X509Certificate[] chain, X509Certificate[] trusted) throws CertificateException {
		List<String> problems = new ArrayList<>();
		Set<TrustAnchor> anchors = new HashSet<>();
		for (X509Certificate authority : issuersOf(chain, trusted)) {
			String problem = problemOfTrusted(authority, chain[0]);
			if (problem != null) {
				problems.add(problem);
			}
			else {
				// Use only the name and the key, since a renewal has a different serial
				// number.
				anchors.add(new TrustAnchor(authority.getSubjectX500Principal(), authority.getPublicKey(), null));
			}
		}
		List<X509Certificate> fit = new ArrayList<>();
		for (X509Certificate sent : chain) {
			String problem = problemOfSent(sent);
			if (problem != null) {
				problems.add(problem);
			}
			else {
				fit.add(sent);
			}
		}
		if (!problems.isEmpty()) {
			requirePath(chain[0], fit, anchors, problems.get(0));
		}
	}

	private static List<X509Certificate> issuersOf(X509Certificate[] chain, X509Certificate[] trusted) {
		List<?> names = Stream.of(chain).map(X509Certificate::getIssuerX500Principal).toList();
		return Stream.of(trusted).filter((each) -> names.contains(each.getSubjectX500Principal())).toList();
	}

	private @Nullable String problemOfTrusted(X509Certificate authority, X509Certificate own)
			throws CertificateException {
		return allowsHosts(authority, own) ? problem(authority)
				: describe(authority, "does not allow the host names of " + own.getSubjectX500Principal());
	}

	/**
	 * The JDK rejects a trust anchor with name constraints, but an
	 * {@link X509CertSelector} can check them. The selector is given encoded names, since
	 * it cannot parse wildcards and underscores.
	 */
	private static boolean allowsHosts(X509Certificate authority, X509Certificate own) throws CertificateException {
		Collection<List<?>> names = (authority.getExtensionValue(NAME_CONSTRAINTS) != null)
				? own.getSubjectAlternativeNames() : null;
		if (names == null) {
			return true;
		}
		X509CertSelector selector = new X509CertSelector();
		try {
			for (List<?> name : names) {
				if (DNS_NAME.equals(name.get(0))) {
					byte[] host = String.valueOf(name.get(1)).getBytes(StandardCharsets.US_ASCII);
					selector.addPathToName(DNS_NAME, Der.value(IA5_STRING, host));
				}
			}
			return selector.match(authority);
		}
		catch (IOException | IndexOutOfBoundsException ex) {
			// The JDK cannot compare empty names.
			return false;
		}
	}

	private @Nullable String problemOfSent(X509Certificate certificate) throws CertificateException {
		return certificate.getSigAlgName().startsWith("SHA1") ? describe(certificate, "is signed with SHA-1")
				: problem(certificate);
	}

	private @Nullable String problem(X509Certificate certificate) throws CertificateException {
		try {
			certificate.checkValidity();
		}
		catch (CertificateExpiredException | CertificateNotYetValidException ex) {
			return describe(certificate, "has expired or is not yet valid: " + ex.getMessage());
		}
		List<String> usages = certificate.getExtendedKeyUsage();
		boolean allowed = usages == null || usages.contains(this.usage) || usages.contains(ANY_USAGE);
		return allowed ? unknownExtension(certificate)
				: describe(certificate, "lacks the extended key usage " + this.usageName);
	}

	/** A critical extension may restrict a certificate, so it must not be ignored. */
	private static @Nullable String unknownExtension(X509Certificate certificate) {
		for (String extension : Objects.requireNonNullElse(certificate.getCriticalExtensionOIDs(), Set.<String>of())) {
			if (!KNOWN_EXTENSIONS.contains(extension)) {
				return describe(certificate, "has the unknown critical extension " + extension);
			}
		}
		return null;
	}

	private static String describe(X509Certificate certificate, String problem) {
		return "the certificate of " + certificate.getSubjectX500Principal() + " " + problem;
	}

	private static void requirePath(X509Certificate own, List<X509Certificate> fit, Set<TrustAnchor> anchors,
			String problem) throws CertificateException {
		try {
			X509CertSelector target = new X509CertSelector();
			target.setCertificate(own);
			// This also fails if no authority is left.
			PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
			parameters.setRevocationEnabled(false);
			parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(fit)));
			CertPathBuilder.getInstance("PKIX").build(parameters);
		}
		catch (GeneralSecurityException ex) {
			CertificateException refusal = new CertificateException(problem);
			refusal.addSuppressed(ex);
			throw refusal;
		}
	}

}

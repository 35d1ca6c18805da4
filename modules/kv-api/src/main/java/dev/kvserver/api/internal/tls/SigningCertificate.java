package dev.kvserver.api.internal.tls;

import java.math.BigInteger;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Date;
import java.util.Set;

/**
 * A view of a certificate that adds {@code digitalSignature} to the certificate's key
 * usage. Go ignores the key usage in client and server certificates, so etcd clusters run
 * with certificates that only have {@code keyEncipherment}. The JDK rejects these
 * certificates, and has no option to accept them. With this view, the JDK checks
 * everything else as usual: the signature of the original bytes, the chain, the dates,
 * the name and the extended key usage. Immutable.
 */
public final class SigningCertificate extends X509Certificate {

	private static final long serialVersionUID = 1L;

	private static final int DIGITAL_SIGNATURE = 0;

	private final X509Certificate original;

	private SigningCertificate(X509Certificate original) {
		this.original = original;
	}

	/**
	 * Returns the chain to pass to a trust manager. CA certificates are not changed.
	 * @param chain the chain that the other side has sent, not empty
	 * @return the same array if its first certificate already permits signing; otherwise
	 * a copy in which that certificate is wrapped in a {@code SigningCertificate}
	 */
	public static X509Certificate[] inChain(X509Certificate[] chain) {
		boolean[] usage = chain[0].getKeyUsage();
		if (usage == null || usage[DIGITAL_SIGNATURE]) {
			return chain;
		}
		X509Certificate[] copy = Arrays.copyOf(chain, chain.length, X509Certificate[].class);
		copy[0] = new SigningCertificate(chain[0]);
		return copy;
	}

	@Override
	public boolean[] getKeyUsage() {
		boolean[] usage = this.original.getKeyUsage().clone();
		usage[DIGITAL_SIGNATURE] = true;
		return usage;
	}

	@Override
	public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
		this.original.checkValidity();
	}

	@Override
	public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
		this.original.checkValidity(date);
	}

	@Override
	public void verify(PublicKey key) throws CertificateException, NoSuchAlgorithmException, InvalidKeyException,
			NoSuchProviderException, SignatureException {
		this.original.verify(key);
	}

	@Override
	public void verify(PublicKey key, String provider) throws CertificateException, NoSuchAlgorithmException,
			InvalidKeyException, NoSuchProviderException, SignatureException {
		this.original.verify(key, provider);
	}

	@Override
	public byte[] getEncoded() throws CertificateEncodingException {
		return this.original.getEncoded();
	}

	@Override
	public byte[] getTBSCertificate() throws CertificateEncodingException {
		return this.original.getTBSCertificate();
	}

	@Override
	public byte[] getExtensionValue(String oid) {
		return this.original.getExtensionValue(oid);
	}

	@Override
	public int getVersion() {
		return this.original.getVersion();
	}

	@Override
	public BigInteger getSerialNumber() {
		return this.original.getSerialNumber();
	}

	@Override
	@SuppressWarnings("deprecation") // required by the superclass
	public Principal getIssuerDN() {
		return this.original.getIssuerDN();
	}

	@Override
	@SuppressWarnings("deprecation") // required by the superclass
	public Principal getSubjectDN() {
		return this.original.getSubjectDN();
	}

	@Override
	public Date getNotBefore() {
		return this.original.getNotBefore();
	}

	@Override
	public Date getNotAfter() {
		return this.original.getNotAfter();
	}

	@Override
	public byte[] getSignature() {
		return this.original.getSignature();
	}

	@Override
	public String getSigAlgName() {
		return this.original.getSigAlgName();
	}

	@Override
	public String getSigAlgOID() {
		return this.original.getSigAlgOID();
	}

	@Override
	public byte[] getSigAlgParams() {
		return this.original.getSigAlgParams();
	}

	@Override
	public boolean[] getIssuerUniqueID() {
		return this.original.getIssuerUniqueID();
	}

	@Override
	public boolean[] getSubjectUniqueID() {
		return this.original.getSubjectUniqueID();
	}

	@Override
	public int getBasicConstraints() {
		return this.original.getBasicConstraints();
	}

	@Override
	public PublicKey getPublicKey() {
		return this.original.getPublicKey();
	}

	@Override
	public boolean hasUnsupportedCriticalExtension() {
		return this.original.hasUnsupportedCriticalExtension();
	}

	@Override
	public Set<String> getCriticalExtensionOIDs() {
		return this.original.getCriticalExtensionOIDs();
	}

	@Override
	public Set<String> getNonCriticalExtensionOIDs() {
		return this.original.getNonCriticalExtensionOIDs();
	}

	@Override
	public String toString() {
		return this.original.toString();
	}

}

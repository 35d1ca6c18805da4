package dev.kvserver.spring.boot.server.properties;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.server.tls.TlsVersion;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.jspecify.annotations.Nullable;

/**
 * TLS properties for the embedded server's client port or peer port.
 */
public class TlsProperties {

	/**
	 * Whether to enable TLS. When not set, it is enabled if 'kv.server.tls.bundle' or
	 * 'kv.server.tls.auto' is set.
	 */
	private @Nullable Boolean enabled;

	/**
	 * SSL bundle name. The bundle provides the server's key and certificate, and the
	 * certificates to trust for clients (etcd: --cert-file, --key-file,
	 * --trusted-ca-file). When the bundle is reloaded, new connections use the updated
	 * bundle.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String bundle;

	/**
	 * TLS implementation. The value 'openssl' requires netty-tcnative on the class path.
	 */
	private TlsProvider provider = TlsProvider.JDK;

	/**
	 * Whether clients must present a certificate (etcd: --client-cert-auth, which
	 * corresponds to 'require').
	 */
	private ClientAuthentication clientAuth = ClientAuthentication.NONE;

	/**
	 * Allowed common names in client certificates. Any name is allowed when empty.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> allowedCommonNames = new ArrayList<>();

	/**
	 * Allowed host names and IP addresses in client certificates (etcd:
	 * --client-cert-allowed-hostname). Any name is allowed when empty.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> allowedHostnames = new ArrayList<>();

	/**
	 * Certificate revocation list, in PEM or DER format (etcd: --client-crl-file).
	 * Reloaded when the file changes.
	 */
	@Setting(Treatment.ORDINARY)
	private @Nullable String crl;

	/**
	 * Whether to generate a key and a self-signed certificate (etcd: --auto-tls). Both
	 * are stored in the data directory if there is one.
	 */
	private boolean auto;

	/**
	 * Whether to also accept connections without TLS.
	 */
	private boolean plaintextOnSamePort;

	/**
	 * Minimum TLS version (etcd: --tls-min-version).
	 */
	private TlsVersion minVersion = TlsVersion.TLS1_2;

	/**
	 * Maximum TLS version (etcd: --tls-max-version). When not set, the highest version
	 * that the JVM supports.
	 */
	private @Nullable TlsVersion maxVersion;

	/**
	 * Supported TLS 1.2 cipher suites, by their Java or Go names (etcd: --cipher-suites).
	 * When empty, the cipher suites recommended for HTTP/2 are used.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> ciphers = new ArrayList<>();

	public @Nullable Boolean getEnabled() {
		return this.enabled;
	}

	public void setEnabled(@Nullable Boolean enabled) {
		this.enabled = enabled;
	}

	public @Nullable String getBundle() {
		return this.bundle;
	}

	public void setBundle(@Nullable String bundle) {
		this.bundle = bundle;
	}

	public TlsProvider getProvider() {
		return this.provider;
	}

	public void setProvider(TlsProvider provider) {
		this.provider = provider;
	}

	public ClientAuthentication getClientAuth() {
		return this.clientAuth;
	}

	public void setClientAuth(ClientAuthentication clientAuth) {
		this.clientAuth = clientAuth;
	}

	public List<String> getAllowedCommonNames() {
		return this.allowedCommonNames;
	}

	public void setAllowedCommonNames(List<String> allowedCommonNames) {
		this.allowedCommonNames = allowedCommonNames;
	}

	public List<String> getAllowedHostnames() {
		return this.allowedHostnames;
	}

	public void setAllowedHostnames(List<String> allowedHostnames) {
		this.allowedHostnames = allowedHostnames;
	}

	public @Nullable String getCrl() {
		return this.crl;
	}

	public void setCrl(@Nullable String crl) {
		this.crl = crl;
	}

	public boolean isAuto() {
		return this.auto;
	}

	public void setAuto(boolean auto) {
		this.auto = auto;
	}

	public boolean isPlaintextOnSamePort() {
		return this.plaintextOnSamePort;
	}

	public void setPlaintextOnSamePort(boolean plaintextOnSamePort) {
		this.plaintextOnSamePort = plaintextOnSamePort;
	}

	public TlsVersion getMinVersion() {
		return this.minVersion;
	}

	public void setMinVersion(TlsVersion minVersion) {
		this.minVersion = minVersion;
	}

	public @Nullable TlsVersion getMaxVersion() {
		return this.maxVersion;
	}

	public void setMaxVersion(@Nullable TlsVersion maxVersion) {
		this.maxVersion = maxVersion;
	}

	public List<String> getCiphers() {
		return this.ciphers;
	}

	public void setCiphers(List<String> ciphers) {
		this.ciphers = ciphers;
	}

	/** Whether TLS is enabled, explicitly or by other properties. */
	public boolean wanted() {
		return (this.enabled != null) ? this.enabled : this.bundle != null || this.auto;
	}

}

package dev.kvserver.server.tls;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.internal.shared.crypto.CipherSuites;
import org.jspecify.annotations.Nullable;

/**
 * The TLS options of a port (etcd-contract section 4.1).
 */
public final class TlsOptions extends KvOptions<TlsOptions.Builder> {

	private TlsOptions(Builder builder) {
		super(builder);
		Checks.require(provider().isAvailable(), "provider", provider(),
				"netty-tcnative on the class path for this platform");
		boolean authenticated = clientAuth() != ClientAuthentication.NONE;
		Checks.require(authenticated || allowedCommonNames().isEmpty(), "allowedCommonNames", allowedCommonNames(),
				"none without client certificates");
		Checks.require(authenticated || allowedHostnames().isEmpty(), "allowedHostnames", allowedHostnames(),
				"none without client certificates");
		Checks.require(allowedCommonNames().isEmpty() || allowedHostnames().isEmpty(), "allowedHostnames",
				allowedHostnames(), "none together with allowed common names");
		Checks.require(authenticated || revocationList() == null, "revocationList", revocationList(),
				"none without client certificates");
		Checks.require(maxVersion() == null || maxVersion().compareTo(minVersion()) >= 0, "maxVersion", maxVersion(),
				"at least " + minVersion());
		Checks.require(ciphers().isEmpty() || minVersion() != TlsVersion.TLS1_3, "ciphers", ciphers(),
				"none, since those of TLS 1.3 cannot be configured");
		CipherSuites.jdkNames(ciphers(), provider() == TlsProvider.OPENSSL);
	}

	/** Returns a builder with the defaults, for the given {@link #source()}. */
	public static Builder builder(TlsSource source) {
		return new Builder(source);
	}

	/** The source of keys and certificates. */
	public TlsSource source() {
		return this.values.source;
	}

	/** The TLS implementation. Default is {@link TlsProvider#JDK}. */
	public TlsProvider provider() {
		return this.values.provider;
	}

	/**
	 * Whether client certificates are requested. Default is
	 * {@link ClientAuthentication#NONE}.
	 */
	public ClientAuthentication clientAuth() {
		return this.values.clientAuth;
	}

	/**
	 * Whether the common name of a client's certificate is used as the user name (etcd:
	 * {@code --client-cert-auth}). If not, the certificate only allows the client to
	 * connect, and the client logs in with a password. This applies to both gRPC and the
	 * JSON gateway. Has no effect unless {@link #clientAuth()} requests certificates.
	 * Default is {@code true}.
	 */
	public boolean commonNameAsUser() {
		return this.values.commonNameAsUser;
	}

	/** The allowed common names of client certificates; empty for all. */
	public List<String> allowedCommonNames() {
		return this.values.allowedCommonNames;
	}

	/**
	 * The allowed host names and IP addresses of client certificates; empty for all.
	 * Cannot be combined with {@link #allowedCommonNames()}.
	 */
	public List<String> allowedHostnames() {
		return this.values.allowedHostnames;
	}

	/**
	 * A file with certificate revocation lists in PEM or DER format; {@code null} for
	 * none. The file is reloaded when it changes.
	 */
	public @Nullable Path revocationList() {
		return this.values.revocationList;
	}

	/**
	 * Whether the port also accepts connections without TLS. Default is {@code false}.
	 */
	public boolean allowPlaintext() {
		return this.values.allowPlaintext;
	}

	/** The lowest version. Default is TLS 1.2. */
	public TlsVersion minVersion() {
		return this.values.minVersion;
	}

	/** The highest version, or {@code null} for the highest supported one. */
	public @Nullable TlsVersion maxVersion() {
		return this.values.maxVersion;
	}

	/**
	 * The TLS 1.2 cipher suites, named as in the JDK or in Go. If the list is empty, the
	 * suites that HTTP/2 recommends are used. TLS 1.3 cipher suites cannot be configured.
	 */
	public List<String> ciphers() {
		return this.values.ciphers;
	}

	/**
	 * Whether a client's certificate must be valid for the address that the client
	 * connects from, as etcd requires for peers. Default is {@code false}.
	 */
	public boolean verifyClientAddress() {
		return this.values.verifyClientAddress;
	}

	/**
	 * Whether a member also uses TLS to connect to {@code http} URLs of other members;
	 * see {@link #urlsOfMember}. Default is {@code false}, as in etcd.
	 */
	public boolean tlsForAllUrls() {
		return this.values.tlsForAllUrls;
	}

	/**
	 * Returns the URLs to use for connecting to another member. The side that accepts a
	 * connection can also send requests over it, so an outgoing connection without TLS
	 * exposes this member as much as a port without TLS does.
	 * @param tls the options of the peer port, {@code null} for none
	 * @param url a peer URL of the other member
	 * @return the URLs to try. If {@link #tlsForAllUrls()} is enabled, an {@code http}
	 * URL is changed to {@code https}. If the port also accepts connections without TLS,
	 * the original URL follows as a fallback
	 */
	public static List<String> urlsOfMember(@Nullable TlsOptions tls, String url) {
		String secure = url.replaceFirst("^(?i)http:", "https:");
		if (tls == null || !tls.tlsForAllUrls() || secure.equals(url)) {
			return List.of(url);
		}
		return tls.allowPlaintext() ? List.of(secure, url) : List.of(secure);
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("source", source(), "provider", provider(), "clientAuth", clientAuth(), "commonNameAsUser",
				commonNameAsUser(), "allowedCommonNames", allowedCommonNames(), "allowedHostnames", allowedHostnames(),
				"revocationList", revocationList(), "allowPlaintext", allowPlaintext(), "minVersion", minVersion(),
				"maxVersion", maxVersion(), "ciphers", ciphers(), "verifyClientAddress", verifyClientAddress(),
				"tlsForAllUrls", tlsForAllUrls());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private final TlsSource source;

		private TlsProvider provider = TlsProvider.JDK;

		private ClientAuthentication clientAuth = ClientAuthentication.NONE;

		private boolean commonNameAsUser = true;

		private List<String> allowedCommonNames = List.of();

		private List<String> allowedHostnames = List.of();

		private @Nullable Path revocationList;

		private boolean allowPlaintext;

		private TlsVersion minVersion = TlsVersion.TLS1_2;

		private @Nullable TlsVersion maxVersion;

		private List<String> ciphers = List.of();

		private boolean verifyClientAddress;

		private boolean tlsForAllUrls;

		private Builder(TlsSource source) {
			this.source = source;
		}

		/** Sets {@link TlsOptions#provider()}. */
		public Builder provider(TlsProvider value) {
			this.provider = value;
			return this;
		}

		/** Sets {@link TlsOptions#clientAuth()}. */
		public Builder clientAuth(ClientAuthentication value) {
			this.clientAuth = value;
			return this;
		}

		/** Sets {@link TlsOptions#commonNameAsUser()}. */
		public Builder commonNameAsUser(boolean value) {
			this.commonNameAsUser = value;
			return this;
		}

		/** Sets {@link TlsOptions#allowedCommonNames()}. */
		public Builder allowedCommonNames(List<String> value) {
			this.allowedCommonNames = List.copyOf(value);
			return this;
		}

		/** Sets {@link TlsOptions#allowedHostnames()}. */
		public Builder allowedHostnames(List<String> value) {
			this.allowedHostnames = List.copyOf(value);
			return this;
		}

		/** Sets {@link TlsOptions#revocationList()}. */
		public Builder revocationList(@Nullable Path value) {
			this.revocationList = value;
			return this;
		}

		/** Sets {@link TlsOptions#allowPlaintext()}. */
		public Builder allowPlaintext(boolean value) {
			this.allowPlaintext = value;
			return this;
		}

		/** Sets {@link TlsOptions#minVersion()}. */
		public Builder minVersion(TlsVersion value) {
			this.minVersion = value;
			return this;
		}

		/** Sets {@link TlsOptions#maxVersion()}. */
		public Builder maxVersion(@Nullable TlsVersion value) {
			this.maxVersion = value;
			return this;
		}

		/** Sets {@link TlsOptions#ciphers()}. */
		public Builder ciphers(List<String> value) {
			this.ciphers = List.copyOf(value);
			return this;
		}

		/** Sets {@link TlsOptions#verifyClientAddress()}. */
		public Builder verifyClientAddress(boolean value) {
			this.verifyClientAddress = value;
			return this;
		}

		/** Sets {@link TlsOptions#tlsForAllUrls()}. */
		public Builder tlsForAllUrls(boolean value) {
			this.tlsForAllUrls = value;
			return this;
		}

		@Override
		public TlsOptions build() {
			return new TlsOptions(this);
		}

	}

}

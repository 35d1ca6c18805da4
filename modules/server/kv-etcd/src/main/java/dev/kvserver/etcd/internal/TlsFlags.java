package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.server.tls.TlsSource;
import dev.kvserver.server.tls.TlsVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts etcd's flags for TLS. There are two sets of them, for clients and for other
 * members.
 */
final class TlsFlags {

	private static final Logger logger = LoggerFactory.getLogger(TlsFlags.class);

	/** The cipher suites that etcd accepts, and that some or all JDKs disable. */
	private static final Set<String> WEAK_CIPHERS = Set.of("TLS_RSA_WITH_RC4_128_SHA", "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
			"TLS_RSA_WITH_AES_128_CBC_SHA", "TLS_RSA_WITH_AES_256_CBC_SHA", "TLS_RSA_WITH_AES_128_CBC_SHA256",
			"TLS_RSA_WITH_AES_128_GCM_SHA256", "TLS_RSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
			"TLS_ECDHE_RSA_WITH_RC4_128_SHA", "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA");

	/** The flags, checked. */
	private final FlagValues values;

	/** The set of flags to read. */
	private final Side side;

	/**
	 * The data directory, for certificates that the server creates; {@code null} to keep
	 * them in memory.
	 */
	private final @Nullable Path directory;

	/** The cipher suites, checked. */
	private final List<String> ciphers;

	private TlsFlags(FlagValues values, Side side, @Nullable Path directory) throws FlagException {
		this.values = values;
		this.side = side;
		this.directory = directory;
		this.ciphers = supported(values.texts(EtcdFlag.CIPHER_SUITES));
	}

	/**
	 * Leaves out weak cipher suites that Java has disabled, unless none would remain. As
	 * in etcd, unknown ones are rejected even if TLS is not used.
	 */
	private static List<String> supported(List<String> ciphers) throws FlagException {
		List<String> supported = ciphers.stream().filter(TlsFlags::isSupported).toList();
		for (String name : ciphers) {
			if (supported.contains(name)) {
				continue;
			}
			if (supported.isEmpty() || !WEAK_CIPHERS.contains(name)) {
				throw new FlagException("unexpected TLS cipher suite " + GoText.quote(name));
			}
			logger.atWarn().addKeyValue("cipher-suite", name).log("ignoring a cipher suite that Java has disabled");
		}
		return supported;
	}

	private static boolean isSupported(String name) {
		try {
			TlsOptions.builder(new SelfSigned(null, Set.of())).ciphers(List.of(name)).build();
			return true;
		}
		catch (IllegalArgumentException ex) {
			return false;
		}
	}

	/**
	 * The TLS options for clients.
	 * @param values the flags, checked
	 * @param directory the data directory, for certificates that the server creates;
	 * {@code null} to keep them in memory
	 * @return the options, {@code null} if no URL uses TLS
	 * @throws FlagException if the flags contradict each other
	 */
	static @Nullable TlsOptions ofClients(FlagValues values, @Nullable Path directory) throws FlagException {
		TlsFlags flags = new TlsFlags(values, Side.CLIENT, directory);
		List<EtcdUrl> urls = new ArrayList<>(values.urls(EtcdFlag.LISTEN_CLIENT_URLS));
		urls.addAll(values.urls(EtcdFlag.LISTEN_CLIENT_HTTP_URLS));
		for (EtcdUrl url : urls) {
			if (url.isSecure() && !flags.hasCertificate()) {
				throw new FlagException("TLS key/cert (--cert-file, --key-file) must be provided for client url " + url
						+ " with HTTPS scheme");
			}
			if (!url.isSecure() && flags.isGiven()) {
				ignored(url,
						"scheme is http or unix while key and cert files are present; ignoring key and cert files");
			}
		}
		boolean metrics = values.urls(EtcdFlag.LISTEN_METRICS_URLS).stream().anyMatch(EtcdUrl::isSecure);
		if (metrics && !flags.isGiven()) {
			throw new FlagException(
					"client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
		}
		return (metrics || urls.stream().anyMatch(EtcdUrl::isSecure)) ? flags.options(urls) : null;
	}

	/**
	 * The TLS options for other members. They also apply to the connections of a member
	 * that listens without TLS, since the others may already use it.
	 * @param values the flags, checked
	 * @param directory the data directory, for certificates that the server creates
	 * @return the options, {@code null} without a certificate and authorities
	 * @throws FlagException if the flags contradict each other
	 */
	static @Nullable TlsOptions ofPeers(FlagValues values, Path directory) throws FlagException {
		TlsFlags flags = new TlsFlags(values, Side.PEER, directory);
		List<EtcdUrl> urls = values.urls(EtcdFlag.LISTEN_PEER_URLS);
		for (EtcdUrl url : urls) {
			if (url.isSecure() && !flags.hasCertificate()) {
				throw new FlagException(
						"cannot listen on TLS for " + url.host() + ": KeyFile and CertFile are not presented");
			}
			if (!url.isSecure() && flags.isGiven()) {
				ignored(url, "scheme is HTTP while key and cert files are present; ignoring key and cert files");
			}
			if (!url.isSecure() && values.bool(EtcdFlag.PEER_CLIENT_CERT_AUTH)) {
				ignored(url, "scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for "
						+ "this URL");
			}
		}
		if (flags.hasCertificate()) {
			return flags.options(urls);
		}
		String authorities = values.text(EtcdFlag.PEER_TRUSTED_CA_FILE);
		return authorities.isEmpty() ? null : TlsOptions.builder(PemFiles.trusting(Path.of(authorities))).build();
	}

	private static void ignored(EtcdUrl url, String message) {
		logger.atWarn().addKeyValue("url", url).log(message);
	}

	private boolean hasCertificate() {
		return isGiven() || this.values.bool(this.side.auto);
	}

	/** Whether there is a file for the certificate or the key. */
	private boolean isGiven() {
		return !this.values.text(this.side.certificate).isEmpty() || !this.values.text(this.side.key).isEmpty();
	}

	private TlsOptions options(List<EtcdUrl> urls) throws FlagException {
		String certificate = this.values.text(this.side.certificate);
		String key = this.values.text(this.side.key);
		if (isGiven() && (certificate.isEmpty() || key.isEmpty())) {
			throw new FlagException(
					"KeyFile and CertFile must both be present[key: " + key + ", cert: " + certificate + "]");
		}
		String authorities = this.values.text(this.side.authorities);
		Path fixtures = (this.directory != null) ? this.directory.resolve("fixtures").resolve(this.side.directoryName)
				: null;
		TlsSource source = isGiven()
				? files(new PemFiles(Path.of(certificate), Path.of(key),
						authorities.isEmpty() ? null : Path.of(authorities)))
				: new SelfSigned(fixtures, hosts(urls), validity());
		return options(source, isGiven() && !authorities.isEmpty());
	}

	/**
	 * Adds the certificate for connections to other members, if a separate one is
	 * configured.
	 */
	private TlsSource files(PemFiles server) throws FlagException {
		String certificate = this.values.text(this.side.clientCertificate);
		String key = this.values.text(this.side.clientKey);
		if (certificate.isEmpty() != key.isEmpty()) {
			throw new FlagException("ClientKeyFile and ClientCertFile must both be present or both absent: key: " + key
					+ ", cert: " + certificate + "]");
		}
		if (certificate.isEmpty()) {
			return server;
		}
		PemFiles client = new PemFiles(Path.of(certificate), Path.of(key), null);
		return () -> server.load().withClientKeys(client.load().keys());
	}

	/** As in etcd, at most 292 years, the longest duration in Go. */
	private Duration validity() throws FlagException {
		long years = this.values.number(EtcdFlag.SELF_SIGNED_CERT_VALIDITY);
		if (years == 0) {
			throw new FlagException("selfSignedCertValidity is invalid,it should be greater than 0");
		}
		return Duration.ofDays(365 * Math.min(years, 292));
	}

	/**
	 * As in etcd, client certificates are also required if only the authorities are set,
	 * but in that case their common names are not used as user names.
	 */
	private TlsOptions options(TlsSource source, boolean authorities) throws FlagException {
		boolean demanded = this.values.bool(this.side.clientAuth);
		boolean required = authorities || demanded;
		String max = this.values.text(EtcdFlag.TLS_MAX_VERSION);
		String revoked = this.values.text(this.side.revoked);
		List<String> names = this.values.texts(this.side.names);
		List<String> hosts = this.values.texts(this.side.hosts);
		if (!names.isEmpty() && !hosts.isEmpty()) {
			throw new FlagException("AllowedCNs and AllowedHostnames are mutually exclusive (cns=" + GoText.quote(names)
					+ ", hostnames=" + GoText.quote(hosts) + ")");
		}
		TlsOptions.Builder tls = TlsOptions.builder(source)
			.clientAuth(required ? ClientAuthentication.REQUIRE : ClientAuthentication.NONE)
			.commonNameAsUser(demanded)
			.minVersion(version(this.values.text(EtcdFlag.TLS_MIN_VERSION)))
			.maxVersion(max.isEmpty() ? null : version(max))
			.ciphers(this.ciphers);
		if (this.side.equals(Side.CLIENT) && this.values.text(EtcdFlag.TLS_PROVIDER).equals("openssl")) {
			tls.provider(TlsProvider.OPENSSL);
		}
		if (required) {
			tls.allowedCommonNames(names)
				.allowedHostnames(hosts)
				.revocationList(revoked.isEmpty() ? null : Path.of(revoked))
				.verifyClientAddress(
						this.side.equals(Side.PEER) && !this.values.bool(EtcdFlag.PEER_SKIP_CLIENT_SAN_VERIFICATION));
		}
		return tls.build();
	}

	private static TlsVersion version(String name) {
		return name.equals("TLS1.3") ? TlsVersion.TLS1_3 : TlsVersion.TLS1_2;
	}

	/** The host names for the certificate of the server. */
	private static Set<String> hosts(List<EtcdUrl> urls) {
		Set<String> hosts = new TreeSet<>(Set.of("localhost", "127.0.0.1", "::1"));
		urls.stream().filter((url) -> !url.isFile()).map(EtcdUrl::hostName).forEach(hosts::add);
		return hosts;
	}

	record Side(String directoryName, EtcdFlag certificate, EtcdFlag key, EtcdFlag auto, EtcdFlag authorities,
			EtcdFlag clientAuth, EtcdFlag names, EtcdFlag hosts, EtcdFlag revoked, EtcdFlag clientCertificate,
			EtcdFlag clientKey) {

		static final Side CLIENT = new Side("client", EtcdFlag.CERT_FILE, EtcdFlag.KEY_FILE, EtcdFlag.AUTO_TLS,
				EtcdFlag.TRUSTED_CA_FILE, EtcdFlag.CLIENT_CERT_AUTH, EtcdFlag.CLIENT_CERT_ALLOWED_CN,
				EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME, EtcdFlag.CLIENT_CRL_FILE, EtcdFlag.CLIENT_CERT_FILE,
				EtcdFlag.CLIENT_KEY_FILE);

		static final Side PEER = new Side("peer", EtcdFlag.PEER_CERT_FILE, EtcdFlag.PEER_KEY_FILE,
				EtcdFlag.PEER_AUTO_TLS, EtcdFlag.PEER_TRUSTED_CA_FILE, EtcdFlag.PEER_CLIENT_CERT_AUTH,
				EtcdFlag.PEER_CERT_ALLOWED_CN, EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME, EtcdFlag.PEER_CRL_FILE,
				EtcdFlag.PEER_CLIENT_CERT_FILE, EtcdFlag.PEER_CLIENT_KEY_FILE);

	}

}

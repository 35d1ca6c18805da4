package dev.kvserver.spring.boot.server.internal.grpc;

import java.net.Socket;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslManagerBundle;

/**
 * The key manager and the trust manager of a server, which delegate to those of the
 * latest version of an SSL bundle. Thread-safe.
 * <p>
 * A handshake first chooses an alias, and then asks for its certificate and its key. Each
 * alias therefore begins with the number of its version, so that the two match even if
 * the bundle changes in between.
 */
final class ReloadingManagers implements SslManagerBundle {

	private volatile Version current;

	/** For handshakes that began before the last update. */
	private volatile Version previous;

	ReloadingManagers(SslManagerBundle first) {
		this.current = Version.of(0, first);
		this.previous = this.current;
	}

	/**
	 * Makes new handshakes use other managers.
	 * @throws IllegalStateException if they cannot be loaded, in which case nothing
	 * changes
	 */
	synchronized void update(SslManagerBundle managers) {
		Version next = Version.of(this.current.number() + 1, managers);
		this.previous = this.current;
		this.current = next;
	}

	@Override
	public KeyManagerFactory getKeyManagerFactory() {
		return new FixedKeyManagerFactory(new Keys());
	}

	@Override
	public TrustManagerFactory getTrustManagerFactory() {
		return SslManagerBundle.from(new Trust()).getTrustManagerFactory();
	}

	private record Version(int number, X509ExtendedKeyManager keys, X509TrustManager trust) {

		static Version of(int number, SslManagerBundle managers) {
			return new Version(number, first(managers.getKeyManagers(), X509ExtendedKeyManager.class),
					first(managers.getTrustManagers(), X509TrustManager.class));
		}

		private static <T> T first(Object[] managers, Class<T> type) {
			return Stream.of(managers)
				.filter(type::isInstance)
				.map(type::cast)
				.findFirst()
				.orElseThrow(() -> new IllegalStateException("The SSL bundle has no " + type.getSimpleName()));
		}

		String aliasPrefix() {
			return this.number + ":";
		}

	}

	private final class Keys extends X509ExtendedKeyManager {

		@Override
		public @Nullable String chooseEngineServerAlias(String type, Principal @Nullable [] issuers,
				@Nullable SSLEngine engine) {
			return choose((keys) -> keys.chooseEngineServerAlias(type, issuers, engine));
		}

		@Override
		public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers,
				@Nullable Socket socket) {
			return choose((keys) -> keys.chooseServerAlias(type, issuers, socket));
		}

		private @Nullable String choose(Function<X509ExtendedKeyManager, @Nullable String> choice) {
			Version version = ReloadingManagers.this.current;
			String alias = choice.apply(version.keys());
			return (alias != null) ? version.aliasPrefix() + alias : null;
		}

		@Override
		public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
			String alias = chooseServerAlias(type, issuers, null);
			return (alias != null) ? new String[] { alias } : null;
		}

		@Override
		public X509Certificate @Nullable [] getCertificateChain(String alias) {
			return find(alias, X509ExtendedKeyManager::getCertificateChain);
		}

		@Override
		public @Nullable PrivateKey getPrivateKey(String alias) {
			return find(alias, X509ExtendedKeyManager::getPrivateKey);
		}

		private <T> @Nullable T find(String alias, BiFunction<X509ExtendedKeyManager, String, @Nullable T> lookup) {
			for (Version version : new Version[] { ReloadingManagers.this.current, ReloadingManagers.this.previous }) {
				if (alias.startsWith(version.aliasPrefix())) {
					return lookup.apply(version.keys(), alias.substring(version.aliasPrefix().length()));
				}
			}
			return null;
		}

		@Override
		public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers,
				@Nullable Socket socket) {
			return null;
		}

		@Override
		public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
			return null;
		}

	}

	private final class Trust implements X509TrustManager {

		@Override
		public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
			ReloadingManagers.this.current.trust().checkClientTrusted(chain, type);
		}

		@Override
		public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
			ReloadingManagers.this.current.trust().checkServerTrusted(chain, type);
		}

		@Override
		public X509Certificate[] getAcceptedIssuers() {
			return ReloadingManagers.this.current.trust().getAcceptedIssuers();
		}

	}

	private static final class FixedKeyManagerFactory extends KeyManagerFactory {

		FixedKeyManagerFactory(KeyManager keys) {
			super(new KeyManagerFactorySpi() {

				@Override
				protected void engineInit(KeyStore store, char[] password) {
					throw new UnsupportedOperationException("The keys come from an SSL bundle");
				}

				@Override
				protected void engineInit(ManagerFactoryParameters parameters) {
					throw new UnsupportedOperationException("The keys come from an SSL bundle");
				}

				@Override
				protected KeyManager[] engineGetKeyManagers() {
					return new KeyManager[] { keys };
				}

			}, null, getDefaultAlgorithm());
		}

	}

}

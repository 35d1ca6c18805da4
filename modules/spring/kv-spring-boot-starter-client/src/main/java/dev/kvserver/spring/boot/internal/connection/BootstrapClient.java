package dev.kvserver.spring.boot.internal.connection;

import java.util.List;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.internal.embedded.BootstrapServer;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;

/**
 * A client of the configured server, created before the application context exists. Not
 * thread-safe.
 */
public final class BootstrapClient implements AutoCloseable {

	private final DefaultSslBundleRegistry bundles;

	private final ClientFactory source;

	private final List<String> endpoints;

	private final @Nullable BootstrapServer server;

	/** Null while there is no server to connect to. */
	private @Nullable KvClient client;

	/**
	 * Creates the client, and opens the embedded server if it has a data directory. Does
	 * not wait for a connection.
	 * @param binder binds the properties
	 * @param decryption decrypts their values
	 */
	public BootstrapClient(Binder binder, BindHandler decryption) {
		KvClientProperties properties = KvBindHandler.bindForImport(binder, decryption, "kv.client",
				KvClientProperties.class, Treatment.NEEDED_FOR_IMPORT);
		this.bundles = bundles(binder, decryption);
		BootstrapServer.Provider provider = BootstrapServer.Provider.find();
		boolean local = properties.getEndpoints().isEmpty() && (provider == null || ServerMode.of(binder).hasServer());
		this.source = new ClientFactory(properties, new PropertiesKvConnectionDetails(properties, this.bundles),
				this.bundles);
		this.endpoints = local ? List.of() : this.source.endpoints();
		this.server = (local && provider != null) ? provider.open(binder, decryption, this.bundles) : null;
		if (this.server != null) {
			this.client = this.source.client(this.server.store()).build();
		}
		else if (!local) {
			GrpcKvStore store = this.source.connect(this.source.channel());
			this.client = this.source.client(store).onClose(store::close).build();
		}
	}

	private static DefaultSslBundleRegistry bundles(Binder binder, BindHandler decryption) {
		DefaultSslBundleRegistry registry = new DefaultSslBundleRegistry();
		SslProperties.Bundles bundles = binder.bindOrCreate("spring.ssl", Bindable.of(SslProperties.class), decryption)
			.getBundle();
		bundles.getPem().forEach((name, pem) -> registry.registerBundle(name, PropertiesSslBundle.get(pem)));
		bundles.getJks().forEach((name, jks) -> registry.registerBundle(name, PropertiesSslBundle.get(jks)));
		return registry;
	}

	/**
	 * The client.
	 * @return the client, or {@code null} if the embedded server keeps its data in memory
	 * and is not open yet, or if there is neither an embedded server nor an endpoint
	 */
	public @Nullable KvClient client() {
		return this.client;
	}

	/**
	 * The embedded server.
	 * @return the server, or {@code null} if it is external or not open
	 */
	public @Nullable BootstrapServer server() {
		return this.server;
	}

	/**
	 * The external servers.
	 * @return the endpoints, empty if the store of the application context is used
	 */
	public List<String> endpoints() {
		return this.endpoints;
	}

	/**
	 * Replaces the client with a client for the application's embedded server.
	 * @param store the store
	 */
	public void use(KvStore store) {
		close();
		this.client = this.source.client(store).build();
	}

	/**
	 * Applies changes of the application's SSL bundles.
	 * @param actual the bundles of the application
	 */
	public void follow(SslBundles actual) {
		this.bundles.getBundleNames()
			.stream()
			.filter(actual.getBundleNames()::contains)
			.forEach(
					(name) -> actual.addBundleUpdateHandler(name, (bundle) -> this.bundles.updateBundle(name, bundle)));
	}

	/**
	 * Closes the client, but not the embedded server.
	 */
	@Override
	public void close() {
		if (this.client != null) {
			this.client.close();
		}
	}

}

package dev.kvserver.spring.boot.server.internal.embedded;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * The properties of the server, as far as they are known while configuration is imported.
 * The files of profiles are read later. They can declare other users, so the users are
 * left out, and they can have the values of placeholders.
 */
final class EarlyProperties {

	private final Binder binder;

	private final BindHandler decryption;

	private final KvClusterProperties cluster;

	private final KvServerProperties server;

	private final KvBackupProperties backup;

	EarlyProperties(Binder binder, BindHandler decryption) {
		this.binder = binder;
		this.decryption = decryption;
		this.cluster = bind("kv.cluster", KvClusterProperties.class);
		this.server = this.cluster.hasAddresses() ? bindMember() : bind("kv.server", KvServerProperties.class);
		this.backup = bind("kv.backup", KvBackupProperties.class);
	}

	private <T> T bind(String name, Class<T> type) {
		return KvBindHandler.bindForImport(this.binder, this.decryption, name, type, Treatment.NEEDED_FOR_IMPORT);
	}

	/** The other members also know a member by its name, and use its TLS settings. */
	private KvServerProperties bindMember() {
		return KvBindHandler.bindForImport(this.binder, this.decryption, "kv.server", KvServerProperties.class,
				Treatment.NEEDED_FOR_IMPORT, Treatment.NEEDED_FOR_IMPORT_IN_CLUSTER);
	}

	KvServerProperties server() {
		return this.server;
	}

	KvClusterProperties cluster() {
		return this.cluster;
	}

	KvBackupProperties backup() {
		return this.backup;
	}

	/**
	 * Checks that the application will find the same store as a server with these
	 * options.
	 * @throws InvalidPropertiesException if a placeholder prevents that
	 */
	void requireUsableFor(KvServerOptions options) {
		if (options.cluster().peers() != null) {
			// The defaults of a pod can form a cluster without any property.
			bindMember();
		}
		if (options.store().dataDirectory() != null) {
			requireConstant("kv.server.store.data-dir");
		}
		if (options.store().backup() != null) {
			requireConstant("kv.backup.location");
		}
	}

	private void requireConstant(String name) {
		if (!this.binder.bind(name, String.class).equals(this.binder.bind(name, String.class))) {
			throw new InvalidPropertiesException(
					"The property '" + name + "' has a random part, which differs each time it is read. "
							+ "The import of configuration and the application would use different places.",
					"Choose the path before the application starts. In a test, use a temporary directory, or "
							+ "leave the store in memory and import 'optional:kv:'.");
		}
	}

}

package dev.kvserver.spring.boot.server.internal.options;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.springframework.context.ApplicationContext;

/**
 * Refuses a store in memory if the application has a starter for durable data, and has
 * not chosen memory itself.
 */
public final class MemoryFallback {

	/** A remedy that would lose the data if it stayed in for production. */
	public static final String ON_PURPOSE = "If you want the data in memory during development, set "
			+ "'kv.server.store.type=memory' in a profile that production does not use.";

	/** The only content of {@code kv-spring-boot-starter-rocksdb}. */
	private static final String ROCKSDB_STARTER = "META-INF/kv-spring-boot-starter-rocksdb";

	private MemoryFallback() {
	}

	/**
	 * Checks that a single server with the starter for RocksDB has a directory. An
	 * instance of a cluster may forward its calls, and then needs none.
	 */
	public static void requireDirectory(KvServerOptions options, StoreProperties configured,
			ApplicationContext context) {
		if (!options.store().isDurable() && options.cluster().peers() == null && configured.getType() == null
				&& context.getResource("classpath:" + ROCKSDB_STARTER).exists()) {
			throw refusal("the application has 'kv-spring-boot-starter-rocksdb', but no data directory",
					"Set 'kv.server.store.data-dir'.");
		}
	}

	/**
	 * Returns the exception that fails the start.
	 * @param cause why the data would be in memory, to follow the word "since"
	 * @param remedy how to keep the data, in complete sentences
	 */
	public static InvalidPropertiesException refusal(String cause, String remedy) {
		return new InvalidPropertiesException(
				"The KV store would be in memory, and lose its data at each restart, since " + cause + ".",
				remedy + " " + ON_PURPOSE);
	}

}

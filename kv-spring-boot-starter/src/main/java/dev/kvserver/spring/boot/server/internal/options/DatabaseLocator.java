package dev.kvserver.spring.boot.server.internal.options;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Finds the database of the store. {@code kv-spring-boot-starter-jdbc} lists the only
 * implementation in {@code META-INF/spring.factories}. It is not a bean, since an import
 * of configuration opens the server before there are any.
 */
public interface DatabaseLocator {

	/** Returns the locator, or {@code null} without that starter. */
	static @Nullable DatabaseLocator load() {
		return SpringFactoriesLoader.loadFactories(DatabaseLocator.class, DatabaseLocator.class.getClassLoader())
			.stream()
			.findFirst()
			.orElse(null);
	}

	/**
	 * Returns the database, without connecting to it.
	 * @param beans the application's beans, {@code null} during an import of
	 * configuration
	 * @return {@code null} if the database is embedded, or if only beans can still name
	 * it
	 */
	@Nullable KvDatabase find(JdbcStoreProperties own, Binder binder, @Nullable ConfigurableListableBeanFactory beans);

	/** Whether a server has already created a store in the database. Blocks. */
	boolean hasStore(KvDatabase database);

}

package dev.kvserver.spring.boot.jdbc.internal;

import java.util.Set;

import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.server.internal.lifecycle.ManagedServer;
import dev.kvserver.spring.boot.server.properties.StoreProperties.StoreType;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitializationDetector;
import org.springframework.core.env.Environment;

/**
 * Opens the server after Flyway, Liquibase and the application's scripts have run. They
 * may create the store's tables, and Flyway rejects a schema that has tables before its
 * first run.
 */
final class MigrationsFirst implements DependsOnDatabaseInitializationDetector {

	private final Environment environment;

	MigrationsFirst(Environment environment) {
		this.environment = environment;
	}

	@Override
	public Set<String> detect(ConfigurableListableBeanFactory beans) {
		Binder binder = Binder.get(this.environment);
		// Deferred scripts wait for JPA, which waits for the cache manager and thus for
		// the server. Waiting for them would be a circular dependency.
		boolean deferred = binder.bind("spring.jpa.defer-datasource-initialization", Boolean.class)
			.orElseGet(() -> false);
		boolean used = KvBindHandler.bind(binder, "kv.server.store.type", StoreType.class)
			.orElseGet(() -> StoreType.JDBC) == StoreType.JDBC;
		return (used && !deferred) ? Set.of(beans.getBeanNamesForType(ManagedServer.class, true, false)) : Set.of();
	}

}

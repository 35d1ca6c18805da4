package dev.kvserver.spring.boot.jdbc;

import javax.sql.DataSource;

import dev.kvserver.spring.boot.jdbc.internal.DataSourceBeans;
import dev.kvserver.spring.boot.jdbc.internal.DataSourceChoice;
import dev.kvserver.spring.boot.jdbc.internal.StoreConnections;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * Keeps the store in memory if a test has replaced the application's data source, even if
 * the store has a database of its own. Only {@code @AutoConfigureTestDatabase} imports
 * this class.
 */
@AutoConfiguration(before = KvJdbcAutoConfiguration.class)
final class ReplacedDatabaseAutoConfiguration {

	/** Lazy, since a test slice has no server. */
	@Bean
	@Lazy
	StoreConnections kvStoreConnections(KvServerProperties properties,
			@KvDataSource ObjectProvider<DataSource> qualified, ObjectProvider<DataSource> applicationSources,
			ApplicationContext context) {
		StoreProperties store = properties.getStore();
		return (store.excludesDatabase() || applicationSources.stream().anyMatch(DataSourceBeans::isEmbeddedDatabase))
				? StoreConnections.NONE
				: new DataSourceChoice(store.getJdbc(), context).choose(qualified, applicationSources);
	}

}

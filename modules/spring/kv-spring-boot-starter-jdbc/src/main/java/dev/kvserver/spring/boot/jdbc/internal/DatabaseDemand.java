package dev.kvserver.spring.boot.jdbc.internal;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.pool.JdbcUrls;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.spring.boot.server.internal.options.DatabaseStarter;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.StringUtils;

/**
 * Compares the database of an application's bean with the one that the properties name.
 */
public final class DatabaseDemand implements DatabaseStarter {

	private final JdbcStoreProperties properties;

	private final ObjectProvider<StoreConnections> connections;

	public DatabaseDemand(JdbcStoreProperties properties, ObjectProvider<StoreConnections> connections) {
		this.properties = properties;
		this.connections = connections;
	}

	@Override
	public @Nullable String contradiction(KvDatabase database) {
		JdbcDatabase used = (JdbcDatabase) database;
		String prefix = this.properties.getTablePrefix();
		if (!JdbcDatabase.TABLE_PREFIX_DEFAULT.equals(prefix) && !used.tablePrefix().equals(prefix)) {
			return "'kv.server.store.jdbc.table-prefix' is '" + prefix + "'";
		}
		String url = this.properties.getUrl();
		// The starter itself prefers a @KvDataSource bean to the URL.
		if (!StringUtils.hasText(url) || this.connections.stream().anyMatch((own) -> own.provide(used))) {
			return null;
		}
		// A driver may report the URL in another spelling than the configured one.
		String configured = DataSourceBeans.url(used.dataSource());
		String actual = (configured != null) ? JdbcUrls.address(configured) : used.address();
		String asked = JdbcUrls.address(url);
		// The address is unknown if the database is down, which the server reports.
		return (actual.startsWith("jdbc:") && !actual.equals(asked)) ? "'kv.server.store.jdbc.url' is '" + asked + "'"
				: null;
	}

}

package dev.kvserver.comparison;

import com.zaxxer.hikari.HikariDataSource;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.testing.DatabaseServer;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/**
 * Keeps the data of KV Server in PostgreSQL. The starter for that would also change the
 * defaults of the other set-ups.
 */
@Configuration(proxyBeanMethods = false)
@Profile("kv")
@ConditionalOnProperty("spring.datasource.url")
class DatabaseStore implements AutoCloseable {

	private final HikariDataSource pool = new HikariDataSource();

	@Bean
	StoreOptions storeOptions(@Value("${spring.datasource.url}") String url, KvServerProperties properties) {
		this.pool.setJdbcUrl(url);
		this.pool.setUsername(DatabaseServer.USER);
		this.pool.setPassword(DatabaseServer.PASSWORD);
		this.pool.setMaximumPoolSize(2);
		JdbcDatabase database = JdbcDatabase.builder(this.pool).build();
		return properties.getStore().options(database);
	}

	@Override
	public void close() {
		this.pool.close();
	}

}

package dev.kvserver.comparison;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.options.StoreOptions;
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
class DatabaseStore {

	@Bean
	StoreOptions storeOptions(@Value("${spring.datasource.url}") String url) {
		JdbcDatabase database = JdbcDatabase.builder(url)
			.username(DatabaseServer.USER)
			.password(DatabaseServer.PASSWORD)
			.build();
		return StoreOptions.builder().database(database).build();
	}

}

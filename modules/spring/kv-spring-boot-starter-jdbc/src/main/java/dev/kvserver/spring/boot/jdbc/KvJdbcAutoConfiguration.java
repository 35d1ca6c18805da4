package dev.kvserver.spring.boot.jdbc;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.jdbc.internal.DataSourceChoice;
import dev.kvserver.spring.boot.jdbc.internal.DatabaseDemand;
import dev.kvserver.spring.boot.jdbc.internal.StoreConnections;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.options.DatabaseStarter;
import dev.kvserver.spring.boot.server.internal.options.EmbeddedServerCondition;
import dev.kvserver.spring.boot.server.internal.options.StoreOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.boot.server.properties.StoreProperties;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for a store in a database. Its
 * connections come from the {@link KvDataSource} bean, from
 * {@code kv.server.store.jdbc.url}, or otherwise from a pool that copies the settings of
 * the application's data source. That pool is not a bean, so the application does not see
 * it.
 */
@AutoConfiguration(before = KvServerAutoConfiguration.class)
@Conditional(EmbeddedServerCondition.class)
@EnableConfigurationProperties(KvServerProperties.class)
@RegisterReflection(classes = { HikariConfig.class, HikariDataSource.class },
		memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
public final class KvJdbcAutoConfiguration {

	/**
	 * The store type is checked here rather than in a condition, so that it can change
	 * after AOT processing.
	 */
	@Bean
	@ConditionalOnMissingBean({ StoreConnections.class, StoreOptions.class, KvServerOptions.class })
	StoreConnections kvStoreConnections(KvServerProperties properties,
			@KvDataSource ObjectProvider<DataSource> qualified, ObjectProvider<DataSource> applicationSources,
			ApplicationContext context) {
		StoreProperties store = properties.getStore();
		return store.excludesDatabase() ? StoreConnections.NONE
				: new DataSourceChoice(store.getJdbc(), context).choose(qualified, applicationSources);
	}

	@Bean
	@ConditionalOnMissingBean({ StoreOptions.class, KvServerOptions.class })
	StoreOptions kvJdbcStoreOptions(KvServerProperties properties, StoreConnections connections) {
		StoreProperties store = properties.getStore();
		return StoreOptionsMapper.options(store, connections.database(store.getJdbc()));
	}

	@Bean
	@ConditionalOnMissingBean
	DatabaseStarter kvDatabaseStarter(KvServerProperties properties, ObjectProvider<StoreConnections> connections) {
		return new DatabaseDemand(properties.getStore().getJdbc(), connections);
	}

}

package dev.kvserver.spring.boot.jdbc.internal;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.MemoryFallback;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Chooses the data source of the store. The store cannot use an embedded database. With
 * one, the store of a test stays in memory, and any other start fails.
 */
public final class DataSourceChoice {

	static final String WITHOUT_DATABASE = "To run without a database, set 'kv.server.store.type=memory'.";

	private static final String DETAILS = "org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails";

	private static final Log logger = LogFactory.getLog(DataSourceChoice.class);

	private final JdbcStoreProperties properties;

	private final ApplicationContext context;

	public DataSourceChoice(JdbcStoreProperties properties, ApplicationContext context) {
		this.properties = properties;
		this.context = context;
	}

	/**
	 * Chooses the data source. This may create the {@code DataSource} bean, but does not
	 * open a connection.
	 * @throws InvalidPropertiesException if the database is not known
	 */
	public StoreConnections choose(ObjectProvider<DataSource> qualified,
			ObjectProvider<DataSource> applicationSources) {
		DataSource dedicated = qualified.getIfAvailable();
		if (dedicated != null) {
			return DataSourceBeans.isEmbedded(dedicated) ? inMemory() : new StoreConnections(dedicated);
		}
		if (!StringUtils.hasText(this.properties.getUrl())) {
			DataSource bean = applicationSources.getIfUnique();
			if (bean != null) {
				// A routing data source is rejected even if its current target is
				// embedded.
				DataSource origin = DataSourceBeans.origin(bean);
				return DataSourceBeans.isEmbedded(origin) ? inMemory()
						: new StoreConnections(new FollowingPool(bean, this.properties));
			}
			if (applicationSources.stream().findAny().isPresent()) {
				throw DataSourceBeans.cannotFollow("there are several, and none is primary");
			}
		}
		FollowingPool pool = DeclaredDataSource.pool(declared(), this.properties);
		return (pool != null) ? new StoreConnections(pool) : inMemory();
	}

	private StoreConnections inMemory() {
		if (!(this.context.getEnvironment() instanceof ConfigurableEnvironment environment
				&& IsolationDefaults.appliesTo(environment))) {
			throw MemoryFallback.refusal("it cannot use an embedded database",
					"Set 'spring.datasource.url' to a PostgreSQL, MySQL or MariaDB database. Or add "
							+ "'dev.kvserver:kv-spring-boot-starter-rocksdb', and set "
							+ "'kv.server.store.type=rocksdb' and 'kv.server.store.data-dir'.");
		}
		logger.info("The KV store is in memory, since the database is embedded");
		return StoreConnections.NONE;
	}

	/**
	 * Builds the data source from properties, since an application that runs no SQL, or
	 * only uses R2DBC, has no {@code DataSource} bean.
	 */
	private HikariDataSource declared() {
		HikariDataSource declared = DeclaredDataSource.bind(this.properties, Binder.get(this.context.getEnvironment()));
		if (!StringUtils.hasText(this.properties.getUrl())
				&& ClassUtils.isPresent(DETAILS, this.context.getClassLoader())) {
			ServiceConnections.apply(this.context, declared);
		}
		if (!StringUtils.hasText(declared.getJdbcUrl())) {
			throw new InvalidPropertiesException("The KV store needs a database, but no URL is set.",
					"Set 'spring.datasource.url', or 'kv.server.store.jdbc.url' for a database that only the store "
							+ "uses. If they are in the file of a profile, activate it. You can also define a "
							+ "@KvDataSource bean. " + WITHOUT_DATABASE);
		}
		return declared;
	}

	/** Only loaded if the application has Spring Boot's module for JDBC. */
	private static final class ServiceConnections {

		private ServiceConnections() {
		}

		static void apply(ApplicationContext context, HikariConfig declared) {
			context.getBeanProvider(JdbcConnectionDetails.class).ifAvailable((details) -> {
				declared.setJdbcUrl(details.getJdbcUrl());
				declared.setUsername(details.getUsername());
				declared.setPassword(details.getPassword());
				declared.setDriverClassName(details.getDriverClassName());
			});
		}

	}

}

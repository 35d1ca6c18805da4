package dev.kvserver.spring.boot.jdbc.internal;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.MemoryFallback;
import dev.kvserver.spring.boot.server.internal.options.PodDefaults;
import dev.kvserver.spring.boot.server.internal.testing.IsolationDefaults;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Chooses the data source of the store. The store cannot use an embedded database. If the
 * application keeps all of its rows in memory, the store is in memory, too. That takes no
 * setting, since a setting would also apply in production. Any other embedded database
 * fails the start, except in a test.
 */
public final class DataSourceChoice {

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
			return DataSourceBeans.isEmbedded(dedicated) ? embedded(false) : new StoreConnections(dedicated);
		}
		if (!StringUtils.hasText(this.properties.getUrl())) {
			DataSource bean = applicationSources.getIfUnique();
			if (bean != null) {
				// A routing data source is rejected even if its current target is
				// embedded.
				DataSource origin = DataSourceBeans.origin(bean);
				return DataSourceBeans.isEmbedded(origin) ? embedded(DataSourceBeans.isInMemory(origin))
						: new StoreConnections(new FollowingPool(bean, this.properties));
			}
			if (applicationSources.stream().findAny().isPresent()) {
				throw DataSourceBeans.cannotFollow("there are several, and none is primary");
			}
		}
		HikariDataSource declared = declared();
		FollowingPool pool = DeclaredDataSource.pool(declared, this.properties);
		return (pool != null) ? new StoreConnections(pool)
				: embedded(!StringUtils.hasText(this.properties.getUrl()) && DataSourceBeans.isInMemory(declared));
	}

	/**
	 * Decides about a store whose database is embedded.
	 * @param rowsInMemory whether that is the application's own database, and in memory
	 */
	private StoreConnections embedded(boolean rowsInMemory) {
		if (this.context.getEnvironment() instanceof ConfigurableEnvironment environment
				&& IsolationDefaults.appliesTo(environment)) {
			logger.info("The KV store is in memory, since the database is embedded");
			return StoreConnections.NONE;
		}
		// In a pod, the URL has probably been forgotten.
		if (!rowsInMemory || this.context.getEnvironment().containsProperty(PodDefaults.VARIABLE)) {
			throw MemoryFallback.refusal("it cannot use an embedded database",
					"Set 'spring.datasource.url' to a PostgreSQL, MySQL or MariaDB database. To keep the data in a "
							+ "directory instead, in production as well, add "
							+ "'dev.kvserver:kv-spring-boot-starter-rocksdb', and set "
							+ "'kv.server.store.type=rocksdb' and 'kv.server.store.data-dir'.");
		}
		BeanFactoryUtils.beansOfTypeIncludingAncestors(this.context, DataSource.class, false, true)
			.forEach(DataSourceChoice::requireInMemory);
		logger.warn("The KV store is in memory, like the application's database. Other instances do not share it, "
				+ "and it loses its data at each restart. It moves to the database as soon as "
				+ "'spring.datasource.url' names a PostgreSQL, MySQL or MariaDB");
		this.context.getBeanProvider(SharedStoreCheck.class).ifAvailable(SharedStoreCheck::allowPrivateStore);
		return StoreConnections.NONE;
	}

	/** Instances that share rows in another database must also share their locks. */
	private static void requireInMemory(String name, DataSource bean) {
		if (!DataSourceBeans.isInMemory(bean)) {
			throw MemoryFallback.refusal(
					"the default data source is in memory, while the DataSource '" + name
							+ "' may have rows that other instances share",
					"Set 'url', 'username' and 'password' in 'kv.server.store.jdbc' to a PostgreSQL, MySQL or "
							+ "MariaDB database that all instances use.");
		}
	}

	/**
	 * Builds the data source from properties, since an application that runs no SQL, or
	 * only uses R2DBC, has no {@code DataSource} bean.
	 */
	private HikariDataSource declared() {
		HikariDataSource declared = DeclaredDataSource.bind(this.properties, Binder.get(this.context.getEnvironment()),
				BindHandler.DEFAULT);
		if (!StringUtils.hasText(this.properties.getUrl())
				&& ClassUtils.isPresent(DETAILS, this.context.getClassLoader())) {
			ServiceConnections.apply(this.context, declared);
		}
		if (!StringUtils.hasText(declared.getJdbcUrl())) {
			throw new InvalidPropertiesException("The KV store needs a database, but no URL is set.",
					"Set 'spring.datasource.url', or 'kv.server.store.jdbc.url' for a database that only the store "
							+ "uses. If they are in the file of a profile, activate it. You can also define a "
							+ "@KvDataSource bean. " + MemoryFallback.ON_PURPOSE);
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

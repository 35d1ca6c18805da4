package dev.kvserver.spring.boot.jdbc.internal;

import java.util.Map;
import java.util.regex.Pattern;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.sql.StoreTable;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.OptionsMapper;
import dev.kvserver.spring.boot.server.internal.options.DatabaseLocator;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties.InitializeSchema;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.util.StringUtils;

/**
 * Finds the database of the store: the one in its own properties, or else that of the
 * application. The store only stays in memory if that database is known to be embedded.
 */
final class ApplicationDatabaseLocator implements DatabaseLocator {

	private static final String PREFIX = "kv.server.store.jdbc";

	private static final int TIMEOUT_SECONDS = 10;

	/** These databases also have URLs for their servers, which are not embedded. */
	private static final Pattern EMBEDDED = Pattern
		.compile("(?i)jdbc:([\\w-]+:)*(h2|hsqldb|derby):(?!(tcp|ssl|hsqls?|https?):|//).*");

	private static final Log logger = LogFactory.getLog(ApplicationDatabaseLocator.class);

	@Override
	public @Nullable KvDatabase find(JdbcStoreProperties properties, Binder binder,
			@Nullable ConfigurableListableBeanFactory beans) {
		ApplicationDataSource source = new ApplicationDataSource(binder, beans);
		boolean own = StringUtils.hasText(properties.getUrl());
		String url = source.isReplacedByTest() ? null : own ? properties.getUrl() : source.url();
		if (url == null || EMBEDDED.matcher(url).matches()) {
			if (beans != null) {
				logger.info("The KV store is in memory, since the database is embedded");
			}
			return null;
		}
		JdbcDatabase.Builder database = builder(url)
			.username(StringUtils.hasText(properties.getUsername()) ? properties.getUsername() : source.username())
			.password((properties.getPassword() != null) ? properties.getPassword() : source.password())
			.properties(own ? Map.of() : source.driverProperties())
			.initializeSchema(properties.getInitializeSchema() == InitializeSchema.ALWAYS);
		register(DatabaseDriver.fromJdbcUrl(url).getDriverClassName());
		register(source.driverClassName());
		String prefix = properties.getTablePrefix();
		return OptionsMapper.of(PREFIX, database)
			.set("table-prefix", (own || prefix.contains(".")) ? prefix : source.qualify(prefix, url),
					JdbcDatabase.Builder::tablePrefix)
			.set("min-revision", properties.getMinRevision(), JdbcDatabase.Builder::minRevision)
			.get()
			.build();
	}

	/** The failure must not be one that shows the URL, which can contain a password. */
	private static JdbcDatabase.Builder builder(String url) {
		try {
			JdbcDatabase.Builder builder = JdbcDatabase.builder(url);
			builder.build();
			return builder;
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidPropertiesException("The database cannot keep the KV store. " + ex.getMessage() + ".",
					"Set '" + PREFIX + ".url' to such a URL, and '" + PREFIX + ".username' and '" + PREFIX
							+ ".password' to its login. " + ApplicationDataSource.WITHOUT_DATABASE);
		}
	}

	/**
	 * A driver registers itself when its class is loaded. The JDK only looks for drivers
	 * once, which in a servlet container is before the application is deployed.
	 */
	private static void register(@Nullable String driver) {
		try {
			if (driver != null) {
				Class.forName(driver, true, ApplicationDatabaseLocator.class.getClassLoader());
			}
		}
		catch (ClassNotFoundException ex) {
			// Another driver may accept the URL. If none does, the server says so.
			logger.debug("The driver " + driver + " is not on the class path");
		}
	}

	@Override
	public boolean hasStore(KvDatabase database) {
		return StoreTable.hasStore((JdbcDatabase) database, TIMEOUT_SECONDS);
	}

}

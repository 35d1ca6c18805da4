package dev.kvserver.spring.boot.jdbc.internal;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.util.StringUtils;

/**
 * How the application connects to its database, with the precedence that Spring Boot
 * uses: a {@link JdbcConnectionDetails} bean, the properties of Hikari, and then those of
 * any data source. The data source itself is never created or used.
 *
 * @param binder provides the properties
 * @param beans the application's beans, {@code null} during an import of configuration
 */
record ApplicationDataSource(Binder binder, @Nullable ConfigurableListableBeanFactory beans) {

	static final String WITHOUT_DATABASE = "To run without a database, set 'kv.server.store.type=memory'.";

	private static final String PREFIX = "spring.datasource.";

	/**
	 * The details that Spring Boot derives from the properties, without those of Hikari.
	 */
	private static final String OF_PROPERTIES = "PropertiesJdbcConnectionDetails";

	/** Defines the embedded database of a test, whose type is not known before. */
	private static final String OF_TESTS = "TestDatabaseAutoConfiguration";

	/** With these, something other than the URL decides which database is used. */
	private static final List<String> INDIRECT = List.of("jndi-name", "hikari.data-source-j-n-d-i",
			"hikari.data-source-class-name", "xa.data-source-class-name");

	private static final Pattern CHOOSES_SCHEMA = Pattern.compile("(?i)search_path|\\bset\\s+schema\\b|\\buse\\s");

	/**
	 * Returns the URL.
	 * @return {@code null} for an embedded database, or if only beans can still name one
	 * @throws InvalidPropertiesException if the database is not known
	 */
	@Nullable String url() {
		JdbcConnectionDetails details = details();
		if (details != null) {
			return details.getJdbcUrl();
		}
		for (String name : INDIRECT) {
			if (property(name) != null) {
				throw unknown("'" + PREFIX + name + "' does not tell it");
			}
		}
		String url = property("hikari.jdbc-url", "url");
		if (url != null || this.beans == null) {
			return url;
		}
		// Spring Boot only defines details for a pool that it has configured itself.
		int described = names(this.beans, JdbcConnectionDetails.class).size()
				+ names(this.beans, EmbeddedDatabase.class).size();
		if (names(this.beans, DataSource.class).size() > described) {
			throw unknown("a DataSource bean does not tell it");
		}
		EmbeddedDatabaseConnection embedded = this.binder
			.bind(PREFIX + "embedded-database-connection", EmbeddedDatabaseConnection.class)
			.orElseGet(() -> EmbeddedDatabaseConnection.get(this.beans.getBeanClassLoader()));
		if (embedded == EmbeddedDatabaseConnection.NONE) {
			throw new InvalidPropertiesException("The KV store needs a database, but no URL is set.",
					"Set 'spring.datasource.url', or 'kv.server.store.jdbc.url' for a database that only the store "
							+ "uses. If they are in the file of a profile, activate it. " + WITHOUT_DATABASE);
		}
		return null;
	}

	/**
	 * Whether {@code @AutoConfigureTestDatabase} keeps the test away from real databases.
	 */
	boolean isReplacedByTest() {
		ConfigurableListableBeanFactory factory = this.beans;
		return factory != null && names(factory, DataSource.class).stream()
			.filter(factory::containsBeanDefinition)
			.anyMatch((name) -> String.valueOf(factory.getBeanDefinition(name).getBeanClassName()).contains(OF_TESTS));
	}

	private static List<String> names(ConfigurableListableBeanFactory beans, Class<?> type) {
		return List.of(beans.getBeanNamesForType(type));
	}

	private static InvalidPropertiesException unknown(String reason) {
		return new InvalidPropertiesException(
				"The KV store opens its own connections, so it needs the URL of its database, and " + reason + ".",
				"Set 'kv.server.store.jdbc.url', 'kv.server.store.jdbc.username' and 'kv.server.store.jdbc.password'. "
						+ WITHOUT_DATABASE);
	}

	@Nullable String username() {
		JdbcConnectionDetails details = details();
		return (details != null) ? details.getUsername() : property("hikari.username", "username");
	}

	@Nullable String password() {
		JdbcConnectionDetails details = details();
		return (details != null) ? details.getPassword() : property("hikari.password", "password");
	}

	@Nullable String driverClassName() {
		return property("hikari.driver-class-name", "driver-class-name");
	}

	Map<String, String> driverProperties() {
		return this.binder.bind(PREFIX + "hikari.data-source-properties", Bindable.mapOf(String.class, String.class))
			.orElseGet(Map::of);
	}

	/**
	 * Returns a table prefix with the schema that the pool chooses, if it does. Otherwise
	 * applications that only differ in their schemas would meet in the default one.
	 */
	String qualify(String prefix, String url) {
		boolean postgres = url.contains(":postgresql:");
		String schema = property(postgres ? "hikari.schema" : "hikari.catalog");
		String sql = property("hikari.connection-init-sql");
		if (sql != null && CHOOSES_SCHEMA.matcher(sql).find()) {
			throw new InvalidPropertiesException(
					"'" + PREFIX + "hikari.connection-init-sql' chooses a schema, but the KV store does not run it.",
					"Name the schema in 'kv.server.store.jdbc.table-prefix', as in 'myschema." + prefix + "'.");
		}
		if (schema == null) {
			return prefix;
		}
		// The pool takes the name as it is, with its case and its hyphens.
		String quote = schema.matches("[a-z_][a-z_\\d]*") ? "" : postgres ? "\"" : "`";
		return quote + schema + quote + "." + prefix;
	}

	private @Nullable JdbcConnectionDetails details() {
		JdbcConnectionDetails details = (this.beans != null)
				? this.beans.getBeanProvider(JdbcConnectionDetails.class).getIfAvailable() : null;
		return (details == null || details.getClass().getSimpleName().equals(OF_PROPERTIES)) ? null : details;
	}

	/** Returns the first of the properties that is not empty. */
	private @Nullable String property(String... names) {
		return Stream.of(names)
			.map((name) -> this.binder.bind(PREFIX + name, String.class).orElseGet(() -> ""))
			.filter(StringUtils::hasLength)
			.findFirst()
			.orElse(null);
	}

}

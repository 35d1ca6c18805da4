package dev.kvserver.spring.boot.jdbc.internal;

import java.sql.Driver;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Consumer;

import com.zaxxer.hikari.HikariDataSource;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.jdbc.internal.pool.JdbcUrls;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/**
 * The data source that the properties describe, used when the store does not follow a
 * {@code DataSource} bean.
 */
final class DeclaredDataSource {

	private static final Log logger = LogFactory.getLog(DeclaredDataSource.class);

	private DeclaredDataSource() {
	}

	/**
	 * Returns a pool that is never started, and may have no URL. The pool gets the
	 * store's own URL if that is set. Otherwise, it is bound from {@code
	 * spring.datasource}, as in Spring Boot.
	 */
	static HikariDataSource bind(JdbcStoreProperties properties, Binder binder, BindHandler decryption) {
		HikariDataSource declared = new HikariDataSource();
		if (StringUtils.hasText(properties.getUrl())) {
			declared.setJdbcUrl(properties.getUrl());
			return declared;
		}
		bind(binder, decryption, "url", declared::setJdbcUrl);
		bind(binder, decryption, "username", declared::setUsername);
		bind(binder, decryption, "password", declared::setPassword);
		bind(binder, decryption, "driver-class-name", declared::setDriverClassName);
		binder.bind("spring.datasource.hikari", Bindable.ofInstance(declared), decryption);
		return declared;
	}

	private static void bind(Binder binder, BindHandler decryption, String name, Consumer<String> setter) {
		String value = binder.bind("spring.datasource." + name, Bindable.of(String.class), decryption)
			.orElseGet(() -> "");
		if (!value.isEmpty()) {
			setter.accept(value);
		}
	}

	/** Returns the pool of the store, or {@code null} for an embedded database. */
	static @Nullable FollowingPool pool(HikariDataSource declared, JdbcStoreProperties properties) {
		if (DataSourceBeans.isEmbedded(declared)) {
			return null;
		}
		try {
			JdbcUrls.check(declared.getJdbcUrl());
		}
		catch (IllegalArgumentException ex) {
			throw FollowingPool.unusable(ex);
		}
		registerDrivers();
		return new FollowingPool(declared, properties);
	}

	/**
	 * Loads the JDBC drivers, so that they register themselves. The JDK only looks for
	 * drivers once, which in a servlet container is before the application is deployed.
	 */
	private static void registerDrivers() {
		try {
			ServiceLoader.load(Driver.class).forEach((driver) -> logger.debug("Found " + driver.getClass()));
		}
		catch (ServiceConfigurationError ex) {
			// The driver may be for another database. If the store needs it, the pool
			// reports the error.
			logger.debug("A JDBC driver cannot be loaded", ex);
		}
	}

}

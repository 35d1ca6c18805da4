package dev.kvserver.spring.boot.jdbc.internal;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import java.util.stream.Stream;
import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.MemoryFallback;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import static java.util.Objects.requireNonNull;

/**
 * Unwraps a data source without asking it for a connection. Spring Boot's {@code
 * DataSourceUnwrapper} would unwrap a routing data source to whichever database is its
 * current target.
 */
public final class DataSourceBeans {

	/**
	 * Matches the URLs of embedded H2, HSQLDB and Derby databases, but not their server
	 * URLs.
	 */
	private static final Pattern EMBEDDED = Pattern
		.compile("(?i)jdbc:([\\w-]+:)*(h2|hsqldb|derby):(?!(tcp|ssl|hsqls?|https?):|//).*");

	private static final Pattern IN_MEMORY = Pattern.compile("(?i)jdbc:([\\w-]+:)*(h2|hsqldb|derby):mem(ory)?:.*");

	/**
	 * Wrappers that do not change their connections. The last entry belongs to the p6spy
	 * starter. Other {@code DelegatingDataSource} subclasses usually change the login,
	 * the schema or the role.
	 */
	private static final Set<String> NEUTRAL = Set.of(DelegatingDataSource.class.getName(),
			LazyConnectionDataSourceProxy.class.getName(), TransactionAwareDataSourceProxy.class.getName(),
			"com.github.gavlyukovskiy.boot.jdbc.decorator.DecoratedDataSource");

	/**
	 * The types to try when unwrapping another library's proxy, from outermost to
	 * innermost.
	 */
	private static final List<Class<? extends DataSource>> WRAPPED = List.of(AbstractRoutingDataSource.class,
			DelegatingDataSource.class, HikariDataSource.class, EmbeddedDatabase.class,
			AbstractDriverBasedDataSource.class);

	private DataSourceBeans() {
	}

	/**
	 * Returns the data source from which a bean currently gets its connections: a
	 * HikariCP pool, or a data source that opens a new connection for each call.
	 * @throws InvalidPropertiesException if it is neither
	 */
	static DataSource origin(DataSource source) {
		if (source instanceof Advised proxy) {
			return origin(target(proxy));
		}
		if (source instanceof AbstractRoutingDataSource) {
			throw cannotFollow("it routes between databases");
		}
		if (source instanceof HikariDataSource pool) {
			if (StringUtils.hasText(pool.getDataSourceJNDI()) || (pool.getDataSource() != null
					&& unwrap(pool.getDataSource(), AbstractRoutingDataSource.class) != null)) {
				throw cannotFollow("its pool takes them from JNDI or from a router");
			}
			if (ClassUtils.getMethod(pool.getClass(), "getConnection", new Class<?>[0])
				.getDeclaringClass() != HikariDataSource.class) {
				throw cannotFollow(pool.getClass().getName() + " can change those of its pool");
			}
			return pool;
		}
		if (source instanceof DelegatingDataSource wrapper) {
			DataSource target = origin(requireNonNull(wrapper.getTargetDataSource()));
			if (NEUTRAL.contains(wrapper.getClass().getName()) || isEmbedded(target)) {
				return target;
			}
			if (target instanceof HikariDataSource) {
				throw cannotFollow(wrapper.getClass().getName() + " can change those of its pool");
			}
			return wrapper;
		}
		if (source instanceof EmbeddedDatabase
				|| (source instanceof AbstractDriverBasedDataSource && !(source instanceof SmartDataSource))) {
			return source;
		}
		return origin(wrapped(source));
	}

	private static DataSource target(Advised proxy) {
		Object target = (proxy instanceof ScopedObject scoped) ? scoped.getTargetObject()
				: AopProxyUtils.getSingletonTarget(proxy);
		if (target instanceof DataSource source) {
			return source;
		}
		throw cannotFollow("it is a proxy that chooses its target for each call");
	}

	private static DataSource wrapped(DataSource source) {
		DataSource pool = unwrap(source, HikariDataSource.class);
		for (Class<? extends DataSource> type : WRAPPED) {
			DataSource inner = type.isInstance(source) ? null : unwrap(source, type);
			// Do not unwrap past the pool: a running pool also exposes the data source
			// that it wraps.
			if (inner != null && (pool == null || unwrap(inner, HikariDataSource.class) != null)) {
				return inner;
			}
		}
		throw cannotFollow(source.getClass().getName() + " is not a pool of HikariCP");
	}

	/** Whether Spring has created the database, as it does for a test. */
	public static boolean isEmbeddedDatabase(DataSource source) {
		return unwrap(source, EmbeddedDatabase.class) != null;
	}

	/** Whether the database is known to be in this JVM. */
	static boolean isEmbedded(DataSource source) {
		String url = url(source);
		return isEmbeddedDatabase(source) || (url != null && EMBEDDED.matcher(url).matches());
	}

	/** Whether the database is known to be in this JVM, and to have no files. */
	static boolean isInMemory(DataSource source) {
		AbstractRoutingDataSource router = unwrap(source, AbstractRoutingDataSource.class);
		if (router != null) {
			List<DataSource> targets = Stream
				.concat(router.getResolvedDataSources().values().stream(),
						Stream.ofNullable(router.getResolvedDefaultDataSource()))
				.toList();
			return !targets.isEmpty() && targets.stream().allMatch(DataSourceBeans::isInMemory);
		}
		String url = url(source);
		return (url != null) ? IN_MEMORY.matcher(url).matches() : isEmbeddedDatabase(source);
	}

	/** Returns the configured URL, or {@code null} if it is not known. */
	static @Nullable String url(DataSource source) {
		HikariDataSource pool = unwrap(source, HikariDataSource.class);
		AbstractDriverBasedDataSource driver = unwrap(source, AbstractDriverBasedDataSource.class);
		String driverUrl = (driver != null) ? driver.getUrl() : null;
		return (pool != null) ? pool.getJdbcUrl() : driverUrl;
	}

	private static <T> @Nullable T unwrap(DataSource source, Class<T> type) {
		if (type.isInstance(source)) {
			return type.cast(source);
		}
		if (source instanceof DelegatingDataSource wrapper && wrapper.getTargetDataSource() != null) {
			return unwrap(wrapper.getTargetDataSource(), type);
		}
		try {
			return source.isWrapperFor(type) ? source.unwrap(type) : null;
		}
		catch (SQLException | RuntimeException ex) {
			// The data source cannot be unwrapped, or is a router without a current
			// target.
			return null;
		}
	}

	static InvalidPropertiesException cannotFollow(String reason) {
		return new InvalidPropertiesException(
				"The KV store cannot open connections like those of the application's DataSource, since " + reason
						+ ".",
				"Define a pool with two connections for the store, with @KvDataSource and "
						+ "@Bean(defaultCandidate = false). Or set 'url', 'username' and 'password' in "
						+ "'kv.server.store.jdbc'. " + MemoryFallback.ON_PURPOSE);
	}

}

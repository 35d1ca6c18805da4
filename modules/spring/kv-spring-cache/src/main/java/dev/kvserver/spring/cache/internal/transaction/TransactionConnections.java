package dev.kvserver.spring.cache.internal.transaction;

import java.sql.Connection;
import java.sql.SQLException;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.hibernate.engine.spi.SessionImplementor;

import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Gives access to the JDBC connection that a transaction has, and never opens one. Only
 * loaded if {@code spring-jdbc} is on the class path.
 */
final class TransactionConnections {

	private static final Log logger = LogFactory.getLog(TransactionConnections.class);

	private static final ClassLoader LOADER = TransactionConnections.class.getClassLoader();

	private static final boolean HIBERNATE = ClassUtils.isPresent("org.hibernate.engine.spi.SessionImplementor", LOADER)
			&& ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", LOADER);

	private TransactionConnections() {
	}

	/**
	 * Runs a test on the connection of the thread's transaction.
	 * @return the result, or {@code false} if there is no connection or the test fails
	 */
	static boolean test(TransactionManager manager, TransactionExecution transaction, ConnectionTest test) {
		if (!(transaction instanceof DefaultTransactionStatus status
				&& status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
				&& jdbc.hasConnectionHolder())) {
			return false;
		}
		try {
			// Unlike its handle, the holder would remember the connection.
			ConnectionHandle handle = jdbc.getConnectionHolder().getConnectionHandle();
			if (handle == null || (HIBERNATE && Sessions.isUnconnected(manager))) {
				return false;
			}
			Connection connection = handle.getConnection();
			try {
				return !isUnconnected(connection) && test.test(connection);
			}
			finally {
				handle.releaseConnection(connection);
			}
		}
		catch (SQLException | RuntimeException ex) {
			// If the connection is broken, the application's next statement reports it.
			logger.debug("The caches cannot check whether a transaction is rolled back", ex);
			return false;
		}
	}

	/**
	 * Only the text of Spring's lazy connection tells that it has no target yet. Any
	 * other question would fetch one.
	 */
	private static boolean isUnconnected(Connection connection) {
		return connection.toString().startsWith("Lazy Connection proxy");
	}

	@FunctionalInterface
	interface ConnectionTest {

		boolean test(Connection connection) throws SQLException;

	}

	/** A separate class, so that the outer one can be loaded without Hibernate. */
	private static final class Sessions {

		/** With {@code provider_disables_autocommit}, only a statement connects. */
		static boolean isUnconnected(TransactionManager manager) {
			return manager instanceof ResourceTransactionManager resources
					&& TransactionSynchronizationManager
						.getResource(resources.getResourceFactory()) instanceof EntityManagerHolder holder
					&& holder.getEntityManager().getDelegate() instanceof SessionImplementor session
					&& !session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected();
		}

	}

}

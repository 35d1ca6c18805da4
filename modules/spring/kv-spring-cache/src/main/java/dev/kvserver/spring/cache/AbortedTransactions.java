package dev.kvserver.spring.cache;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.hibernate.engine.spi.SessionImplementor;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Finds out whether a commit will be a rollback. After an error that the application has
 * caught, PostgreSQL refuses all statements, but reports success for the commit. Setting
 * a savepoint is a statement that every other database accepts without an effect.
 * <p>
 * After a deadlock, MariaDB and MySQL roll back and go on with a new transaction. They
 * only show that until the next statement. Only loaded if {@code spring-jdbc} is on the
 * class path.
 */
final class AbortedTransactions {

	private static final Log logger = LogFactory.getLog(AbortedTransactions.class);

	private static final String IN_FAILED_TRANSACTION = "25P02";

	private static final Set<String> MYSQL_PRODUCTS = Set.of("MariaDB", "MySQL");

	private static final int MYSQL_DEADLOCK = 1213;

	private static final ClassLoader LOADER = AbortedTransactions.class.getClassLoader();

	private static final boolean HIBERNATE = ClassUtils.isPresent("org.hibernate.engine.spi.SessionImplementor", LOADER)
			&& ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", LOADER);

	private AbortedTransactions() {
	}

	/** Takes a round trip if the transaction has a connection, and never opens one. */
	static boolean isAborted(TransactionManager manager, TransactionExecution transaction) {
		if (!(transaction instanceof DefaultTransactionStatus status
				&& status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
				&& jdbc.hasConnectionHolder())) {
			return false;
		}
		try {
			ConnectionHolder holder = jdbc.getConnectionHolder();
			if ((HIBERNATE && Sessions.isUnconnected(manager)) || isUnconnected(holder.getConnection())) {
				return false;
			}
			Connection connection = holder.getConnection();
			if (MYSQL_PRODUCTS.contains(connection.getMetaData().getDatabaseProductName())) {
				return lastErrorIsADeadlock(connection);
			}
			// A pool discards a connection that has refused an unsupported feature.
			if (holder.supportsSavepoints()) {
				connection.setSavepoint();
			}
			return false;
		}
		catch (SQLException | RuntimeException ex) {
			// If anything else is wrong with the connection, the commit reports it.
			logger.debug("The check before a commit has failed", ex);
			return ex instanceof SQLException failure && IN_FAILED_TRANSACTION.equals(failure.getSQLState());
		}
	}

	private static boolean lastErrorIsADeadlock(Connection connection) throws SQLException {
		try (Statement statement = connection.createStatement();
				ResultSet errors = statement.executeQuery("SHOW ERRORS")) {
			return errors.next() && errors.getInt("Code") == MYSQL_DEADLOCK;
		}
	}

	/**
	 * Only the text of Spring's lazy connection tells that it has no target yet. Any
	 * other question would fetch one.
	 */
	private static boolean isUnconnected(Connection connection) {
		return connection.toString().startsWith("Lazy Connection proxy");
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

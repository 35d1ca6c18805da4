package dev.kvserver.spring.cache.internal.transaction;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.function.BooleanSupplier;

import dev.kvserver.spring.boot.internal.support.InternalSynchronization;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Finds out whether a database has rolled back a transaction whose commit it is going to
 * accept. That happens if the application catches an error and goes on.
 * <p>
 * PostgreSQL aborts the transaction after any error. Its driver knows that, so no
 * statement is needed.
 * <p>
 * MariaDB and MySQL roll back after some errors, such as a deadlock, and continue with a
 * new transaction. The only lasting trace is that the savepoints are gone, so each
 * writing transaction begins with one. A statement that commits implicitly, as DDL does,
 * also removes it, and thus counts as a rollback.
 * <p>
 * Other databases get no statement. Only loaded if {@code spring-jdbc} is on the class
 * path.
 */
final class SilentRollbacks {

	private static final boolean POSTGRES = ClassUtils.isPresent("org.postgresql.core.TransactionState",
			SilentRollbacks.class.getClassLoader());

	private static final Set<String> MYSQL_PRODUCTS = Set.of("MariaDB", "MySQL");

	private static final String SAVEPOINT = "SAVEPOINT kv_caches";

	private static final int NO_SUCH_SAVEPOINT = 1305;

	private SilentRollbacks() {
	}

	/** Sets the savepoint if the thread's new, writing transaction needs one. */
	static void prepare(TransactionManager manager, TransactionExecution transaction) {
		if (Savepoint.current() == null
				&& TransactionConnections.test(manager, transaction, SilentRollbacks::setSavepoint)) {
			TransactionSynchronizationManager.registerSynchronization(new Savepoint());
		}
	}

	private static boolean setSavepoint(Connection connection) throws SQLException {
		DatabaseMetaData database = connection.getMetaData();
		// A pool discards a connection that has refused an unsupported feature.
		if (!MYSQL_PRODUCTS.contains(database.getDatabaseProductName()) || !database.supportsSavepoints()
				|| connection.getAutoCommit()) {
			return false;
		}
		execute(connection, SAVEPOINT);
		return true;
	}

	/**
	 * Checks the thread's transaction, which is about to be committed.
	 * @param worthAStatement whether the answer can matter to a cache
	 * @return whether the transaction is known to be rolled back
	 */
	static boolean detect(TransactionManager manager, TransactionExecution transaction,
			BooleanSupplier worthAStatement) {
		Savepoint savepoint = Savepoint.current();
		if (savepoint == null) {
			return POSTGRES && TransactionConnections.test(manager, transaction, Postgres::isAborted);
		}
		if (!savepoint.released && worthAStatement.getAsBoolean()) {
			savepoint.released = true;
			savepoint.lost = TransactionConnections.test(manager, transaction, SilentRollbacks::failsToRelease);
		}
		return savepoint.lost;
	}

	private static boolean failsToRelease(Connection connection) throws SQLException {
		try {
			execute(connection, "RELEASE " + SAVEPOINT);
			return false;
		}
		catch (SQLException ex) {
			if (ex.getErrorCode() != NO_SUCH_SAVEPOINT) {
				throw ex;
			}
			return true;
		}
	}

	private static void execute(Connection connection, String sql) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			statement.execute(sql);
		}
	}

	/**
	 * Kept among the callbacks of its transaction, where all cache managers find it. They
	 * must share one savepoint, since releasing one also removes all later ones.
	 */
	private static final class Savepoint implements InternalSynchronization {

		private boolean released;

		private boolean lost;

		static @Nullable Savepoint current() {
			for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
				if (callback instanceof Savepoint savepoint) {
					return savepoint;
				}
			}
			return null;
		}

	}

	/** A separate class, so that the outer one can be loaded without the driver. */
	private static final class Postgres {

		static boolean isAborted(Connection connection) throws SQLException {
			return connection.isWrapperFor(BaseConnection.class)
					&& connection.unwrap(BaseConnection.class).getTransactionState() == TransactionState.FAILED;
		}

	}

}

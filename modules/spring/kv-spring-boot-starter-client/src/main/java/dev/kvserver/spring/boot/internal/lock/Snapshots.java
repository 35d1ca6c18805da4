package dev.kvserver.spring.boot.internal.lock;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;

import dev.kvserver.api.internal.Text;
import javax.sql.DataSource;

import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Recognizes a transaction that would silently overwrite what others commit from now on.
 * With {@code REPEATABLE READ}, MySQL and MariaDB keep the snapshot of a transaction's
 * first read, but let it update rows that have changed since then. PostgreSQL rejects
 * such an update.
 */
final class Snapshots {

	private static final Set<String> PRODUCTS = Set.of("MySQL", "MariaDB");

	/** Changes nothing, and fails once the transaction has touched a table. */
	private static final String PROBE = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ";

	private static final int TRANSACTION_IN_PROGRESS = 1568;

	private static final boolean TESTS = CurrentRows
		.isPresent("org.springframework.test.context.transaction.TestTransaction");

	private Snapshots() {
	}

	/**
	 * Whether the thread's transaction has such a snapshot. That of a test does not
	 * count, since it is rolled back.
	 * @param lazy whether to check the data sources that connect on first use, or all
	 * others. The check connects, so a waiting thread should not check the former
	 */
	static boolean hasBegun(boolean lazy) {
		if (!Transactions.isActive() || (TESTS && TestTransaction.isActive())) {
			return false;
		}
		for (Object key : List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())) {
			if (key instanceof DataSource source && (source instanceof LazyConnectionDataSourceProxy) == lazy
					&& hasBegun(source)) {
				return true;
			}
		}
		return false;
	}

	private static boolean hasBegun(DataSource source) {
		Connection connection = DataSourceUtils.getConnection(source);
		try {
			if (PRODUCTS.contains(connection.getMetaData().getDatabaseProductName()) && !connection.getAutoCommit()
					&& connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
				try (Statement statement = connection.createStatement()) {
					statement.execute(PROBE);
				}
			}
			return false;
		}
		catch (SQLException ex) {
			if (ex.getErrorCode() == TRANSACTION_IN_PROGRESS) {
				return true;
			}
			throw new UncategorizedSQLException("Checking the snapshot for a lock", PROBE, ex);
		}
		finally {
			DataSourceUtils.releaseConnection(connection, source);
		}
	}

	static RuntimeException refusal(String name) {
		return new IllegalTransactionStateException("The lock " + Text.quote(name)
				+ " cannot protect this transaction, which has already used the database. "
				+ "With REPEATABLE READ, it would not see what the previous holder has "
				+ "written. Take all locks at the method that begins the transaction, with a collection of names in "
				+ "@KvLocked, or annotate that method with @Transactional(isolation = Isolation.READ_COMMITTED)");
	}

}

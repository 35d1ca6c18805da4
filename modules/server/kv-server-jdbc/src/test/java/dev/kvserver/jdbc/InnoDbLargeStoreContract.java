package dev.kvserver.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** With the counters of InnoDB, and a binary log of rows. */
abstract class InnoDbLargeStoreContract extends LargeStoreContract {

	private static final int PAGE_BYTES = 16 << 10;

	/** Returns the name of the table with the status variables. */
	abstract String statusTable();

	@Override
	String now() {
		return "UTC_TIMESTAMP()";
	}

	@Override
	long readBytes() {
		return PAGE_BYTES * this.database.number("SELECT variable_value FROM " + statusTable()
				+ " WHERE variable_name = 'Innodb_buffer_pool_read_requests'");
	}

	/** This is the size that Group Replication limits. */
	@Override
	long largestTransactionBytes() throws SQLException {
		long largest = 0;
		try (Connection connection = this.server.connect(this.database.name());
				Statement statement = connection.createStatement();
				ResultSet files = statement.executeQuery("SHOW BINARY LOGS")) {
			while (files.next()) {
				largest = Math.max(largest, largestTransactionIn(files.getString("Log_name"), connection));
			}
		}
		return largest;
	}

	private static long largestTransactionIn(String file, Connection connection) throws SQLException {
		long largest = 0;
		long begin = 0;
		try (Statement statement = connection.createStatement();
				ResultSet events = statement.executeQuery("SHOW BINLOG EVENTS IN '" + file + "'")) {
			while (events.next()) {
				if (events.getString("Event_type").equals("Xid")) {
					largest = Math.max(largest, events.getLong("Pos") - begin);
					begin = events.getLong("Pos");
				}
			}
		}
		return largest;
	}

}

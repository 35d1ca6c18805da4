package dev.kvserver.server.options;

/**
 * A database that stores the data shared by all servers that use it. The module
 * {@code kv-server-jdbc} provides the implementation; applications do not implement this
 * interface. A {@code KvDatabase} is part of the server's options, so it is immutable and
 * compared by value.
 */
public interface KvDatabase {

	/**
	 * Describes the database for logs and reports.
	 * @return the database's address and table names, without the user, the password or
	 * any other connection parameter
	 */
	String location();

}

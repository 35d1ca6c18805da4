package dev.kvserver.server.options;

/**
 * A database that has the data of all servers that use it. The module
 * {@code kv-server-jdbc} has the implementation; applications do not write their own.
 * Instances are a part of the options, so they are immutable and compare by value.
 */
public interface KvDatabase {

	/**
	 * Describes the database for logs and reports.
	 * @return its address and the names of the tables, without a user, a password or any
	 * other parameter
	 */
	String location();

}

package dev.kvserver.server.report;

import java.util.List;

/**
 * A user of the store, and the keys that its roles let it use. In the prefixes, {@code *}
 * stands for all keys. A permission for a single key or for another range, which
 * {@code etcdctl} can grant, is not listed.
 */
public interface KvUser {

	/** The name with which the user logs in. */
	String name();

	/** The prefixes of the keys that the user can read and watch, in order. */
	List<String> read();

	/** The prefixes of the keys that the user can put and delete, in order. */
	List<String> write();

	/**
	 * Whether {@code KvAdmin.putUser} has set up this user. This is {@code false} for
	 * {@code root}, for declared users, and for those that were added with
	 * {@code etcdctl}.
	 */
	boolean managed();

}

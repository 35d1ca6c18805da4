package dev.kvserver.test.internal;

import java.util.List;

/**
 * The values of a builder.
 *
 * @param port the port, 0 for a free one
 * @param selfSigned whether to generate a certificate
 * @param virtualClock whether the time stands still unless it is advanced
 * @param users the users, none to leave authentication disabled
 * @param flags etcd's flags, as on a command line
 */
public record TestServerSettings(int port, boolean selfSigned, boolean virtualClock, List<User> users,
		List<String> flags) {

	/**
	 * A user.
	 *
	 * @param name its name
	 * @param password its password
	 * @param prefixes the keys that it may read and write, none for all keys
	 */
	public record User(String name, String password, List<String> prefixes) {
	}

}

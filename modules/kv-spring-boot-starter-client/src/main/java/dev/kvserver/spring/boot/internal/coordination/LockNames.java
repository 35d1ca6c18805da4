package dev.kvserver.spring.boot.internal.coordination;

/**
 * Escapes slashes in the names that libraries choose for locks. Otherwise, the lock 'a'
 * would also wait for the holder of 'a/b'.
 */
final class LockNames {

	private LockNames() {
	}

	static String escape(String name) {
		return name.replace("%", "%25").replace("/", "%2F");
	}

}

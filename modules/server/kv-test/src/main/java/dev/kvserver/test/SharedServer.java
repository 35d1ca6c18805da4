package dev.kvserver.test;

import java.util.HashSet;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import dev.kvserver.test.internal.TestServerSettings;

/**
 * The server of a JUnit extension or rule. It is closed when the last test or class that
 * uses it has ended, even if tests are nested or run in parallel. Thread-safe.
 */
final class SharedServer {

	private final TestServerSettings settings;

	private final Set<Object> users = new HashSet<>();

	private @Nullable KvTestServer server;

	SharedServer(TestServerSettings settings) {
		this.settings = settings;
	}

	/**
	 * Starts the server if needed, since a test's field initializers run before JUnit's
	 * callbacks.
	 */
	synchronized KvTestServer get() {
		if (this.server == null) {
			this.server = new KvTestServer(this.settings);
		}
		return this.server;
	}

	synchronized void acquire(Object user) {
		this.users.add(user);
		get();
	}

	synchronized void release(Object user) {
		this.users.remove(user);
		if (this.users.isEmpty() && this.server != null) {
			this.server.close();
			this.server = null;
		}
	}

}

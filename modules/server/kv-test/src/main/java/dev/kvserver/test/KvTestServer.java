package dev.kvserver.test;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.test.internal.ServerClassLoader;
import dev.kvserver.test.internal.ServerControls;
import dev.kvserver.test.internal.TestServerSettings;

/**
 * An etcd-compatible server in the JVM of a test, with its data in memory: <pre>{@code
 * try (KvTestServer etcd = KvTestServer.start()) {
 *     Client client = Client.builder().endpoints(etcd.endpoint()).build();
 * }
 * }</pre>
 *
 * The server has a class loader of its own, so it uses none of the libraries of the test.
 * Any number of servers can run at the same time. {@link KvServerExtension} and
 * {@link KvServerRule} let JUnit start and close one.
 * <p>
 * Thread-safe. The methods need no login, and are not affected by injected failures. They
 * may block. After {@link #close()}, methods that use the server throw an
 * {@link IllegalStateException}.
 */
public final class KvTestServer implements AutoCloseable {

	private final ServerControls controls;

	KvTestServer(TestServerSettings settings) {
		this.controls = ServerClassLoader.start(settings);
	}

	/**
	 * Starts a server on a free port of the loopback interface, without TLS and users.
	 * @return the server, which accepts calls
	 */
	public static KvTestServer start() {
		return builder().start();
	}

	/**
	 * Prepares a server with other settings.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * Returns the URL for clients, such as {@code http://127.0.0.1:41237}. With TLS, it
	 * begins with {@code https://localhost}.
	 * @return the URL, which never changes
	 */
	public String endpoint() {
		return this.controls.endpoint();
	}

	/**
	 * Returns the port of the {@link #endpoint()}.
	 * @return from 1 to 65,535
	 */
	public int port() {
		return URI.create(endpoint()).getPort();
	}

	/**
	 * Returns the certificate that {@link Builder#tls()} has generated, which clients
	 * must trust.
	 * @return a PEM file, which is deleted when the server is closed
	 * @throws IllegalStateException if no certificate was generated
	 */
	public Path certificateFile() {
		return this.controls.certificateFile();
	}

	/**
	 * Deletes all keys and leases, disarms the alarms, removes injected failures, and
	 * resumes a paused server. Calls that wait for a lock or a leadership are cancelled.
	 * Clients stay connected, and their watches receive the delete events. Revisions
	 * continue to increase, and users and roles remain.
	 */
	public void reset() {
		this.controls.reset();
	}

	/**
	 * Sets a key.
	 * @param key the key in UTF-8, not empty
	 * @param value its new value in UTF-8
	 * @return the revision of the change
	 */
	public long put(String key, String value) {
		return this.controls.put(key, value);
	}

	/**
	 * Reads a key.
	 * @param key the key in UTF-8, not empty
	 * @return its value, or {@code null} if there is no such key
	 */
	public @Nullable String get(String key) {
		return this.controls.get(key);
	}

	/**
	 * Returns the current revision of the store.
	 * @return the revision, at least 1
	 */
	public long revision() {
		return this.controls.revision();
	}

	/**
	 * Moves the server's clock ahead, and waits until the leases and tokens that were due
	 * have expired. The clients' clocks do not move, so clients do not renew their leases
	 * during the skipped time.
	 * @param time how far to move the clock, 0 or more
	 * @throws IllegalArgumentException if the time is negative
	 */
	public void advance(Duration time) {
		this.controls.advance(time);
	}

	/**
	 * Makes the next call of a method fail without being executed. Can be called several
	 * times for several calls. A stream fails when it is opened. Clients may retry a call
	 * after some errors, such as {@code UNAVAILABLE}.
	 * @param method a method of etcd's API, such as {@code Put} or {@code LeaseGrant};
	 * case and underscores do not matter
	 * @param error a status code of gRPC, such as {@code UNAVAILABLE}, or one of etcd's
	 * errors, such as {@code NO_LEADER} or {@code NO_SPACE}
	 * @throws IllegalArgumentException if the method or the error is unknown; the message
	 * lists the valid names
	 */
	public void failNext(String method, String error) {
		this.controls.failNext(method, error);
	}

	/**
	 * Closes all connections abruptly, as a network failure does. Does not wait for
	 * clients to reconnect.
	 */
	public void dropConnections() {
		this.controls.dropConnections();
	}

	/**
	 * Compacts the whole history. Reads and watches of earlier revisions fail after that.
	 * @return the compacted revision
	 */
	public long compactNow() {
		return this.controls.compactNow();
	}

	/**
	 * Closes the port and all connections until {@link #resume()}. The data stays, leases
	 * still expire, and the other methods of this class still work. Has no effect on a
	 * paused server.
	 */
	public void pause() {
		this.controls.pause();
	}

	/**
	 * Opens the same port again. Has no effect unless the server is paused.
	 * @throws IllegalStateException if another program has taken the port
	 */
	public void resume() {
		this.controls.resume();
	}

	/**
	 * Closes the port, stops the threads and discards the data. Closing again has no
	 * effect.
	 */
	@Override
	public void close() {
		this.controls.close();
	}

	/** Builder for a server. One builder can start several servers. Not thread-safe. */
	public static final class Builder {

		private static final int MAX_PORT = 65_535;

		private final List<TestServerSettings.User> users = new ArrayList<>();

		private final List<String> flags = new ArrayList<>();

		private int port;

		private boolean selfSigned;

		private boolean virtualClock;

		private Builder() {
		}

		/**
		 * Sets the port on the loopback interface.
		 * @param value from 1 to 65,535, or 0 for a free one, which is the default
		 * @return this
		 * @throws IllegalArgumentException if the value is out of range
		 */
		public Builder port(int value) {
			if (value < 0 || value > MAX_PORT) {
				throw new IllegalArgumentException("port: " + value + " (expected: 0 to 65535)");
			}
			this.port = value;
			return this;
		}

		/**
		 * Enables TLS with a generated certificate for {@code localhost} and
		 * {@code 127.0.0.1}.
		 * @return this
		 * @see KvTestServer#certificateFile()
		 */
		public Builder tls() {
			this.selfSigned = true;
			return this;
		}

		/**
		 * Enables TLS with your certificate (etcd: {@code --cert-file},
		 * {@code --key-file}).
		 * @param certificate a PEM file with the certificate chain
		 * @param key a PEM file with its private key
		 * @return this
		 */
		public Builder tls(Path certificate, Path key) {
			this.selfSigned = false;
			return flags("--cert-file=" + certificate, "--key-file=" + key);
		}

		/**
		 * Requires each client to present a certificate (etcd: {@code
		 * --trusted-ca-file}). Needs TLS.
		 * @param authorities a PEM file with the certificates of the trusted issuers
		 * @return this
		 */
		public Builder clientCertificates(Path authorities) {
			return flags("--trusted-ca-file=" + authorities);
		}

		/**
		 * Adds a user, and enables authentication. Clients can neither change that user
		 * nor disable authentication.
		 * @param name the name; {@code root} may do everything, and takes no prefixes
		 * @param password 1 to 72 bytes in UTF-8
		 * @param prefixes the prefixes of the keys that the user may read and write; none
		 * for all keys
		 * @return this
		 */
		public Builder user(String name, String password, String... prefixes) {
			this.users.add(new TestServerSettings.User(name, password, List.of(prefixes)));
			return this;
		}

		/**
		 * Stops the server's clock, so that only {@link KvTestServer#advance} moves it.
		 * By default, the clock also follows real time.
		 * @return this
		 */
		public Builder virtualClock() {
			this.virtualClock = true;
			return this;
		}

		/**
		 * Adds etcd 3.7 flags. Directory and cluster flags cause startup to fail. Logging
		 * flags apply to all servers in the JVM.
		 * @param arguments as on a command line, such as {@code --max-txn-ops=500}
		 * @return this
		 */
		public Builder flags(String... arguments) {
			this.flags.addAll(List.of(arguments));
			return this;
		}

		/**
		 * Starts a server.
		 * @return the server, which accepts calls
		 * @throws IllegalArgumentException if a setting is wrong; the message names it
		 * @throws IllegalStateException if the port is in use
		 */
		public KvTestServer start() {
			return new KvTestServer(settings());
		}

		TestServerSettings settings() {
			return new TestServerSettings(this.port, this.selfSigned, this.virtualClock, List.copyOf(this.users),
					List.copyOf(this.flags));
		}

	}

}

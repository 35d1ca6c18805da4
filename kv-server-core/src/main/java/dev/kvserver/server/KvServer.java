package dev.kvserver.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.SnapshotSave;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.runtime.ServerRuntime;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvBackupStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import dev.kvserver.server.report.KvServerStatus;
import org.jspecify.annotations.Nullable;

/**
 * An etcd server in this JVM. {@link #open} starts the server, which can then be used
 * through {@link #store()}. {@link #listen()} opens the port. {@link #drain()} and
 * {@link #stopListening()} close it, and it can be opened again. {@link #close()} stops
 * the server.
 * <p>
 * Thread-safe. Methods other than accessors block. They must not be called on threads of
 * the server.
 */
public final class KvServer implements AutoCloseable {

	private final ServerRuntime runtime;

	private KvServer(KvServerOptions options, DiskOptions disk) {
		this.runtime = new ServerRuntime(options, disk);
	}

	/**
	 * Opens the data, replays the log and starts the server without opening the port.
	 * @param options the options
	 * @return the server
	 * @throws dev.kvserver.server.failure.StorageException if the data directory cannot
	 * be used; the message contains the reason and what to do
	 * @throws IllegalArgumentException if the {@link MemoryPlan} does not fit
	 */
	public static KvServer open(KvServerOptions options) {
		ServerLibraries.require(options);
		return open(options, DiskOptions.DEFAULT);
	}

	static KvServer open(KvServerOptions options, DiskOptions disk) {
		MemoryPlan.check(options, "memoryBytes", "maxRequestBytes", "maxBufferedBytes");
		return new KvServer(options, disk.withBuild(disk.build().limitedTo(options.maxFormatLevel())));
	}

	/**
	 * Returns the options.
	 * @return the options
	 */
	public KvServerOptions options() {
		return this.runtime.engine().options();
	}

	/**
	 * Returns the store, which does not use the network. With an autopilot, it passes
	 * calls to other members while this server has none that can serve them.
	 * @return the store; fails all calls after {@link #close()}
	 */
	public KvStore store() {
		return this.runtime.store();
	}

	/**
	 * Opens the port. If it was open before, the same port number is used again.
	 * @throws dev.kvserver.server.failure.PortException if the port cannot be opened; the
	 * message contains the address
	 * @throws IllegalStateException if the port is open or the server is closed
	 */
	public void listen() {
		listen(KvServerExtensions.NONE);
	}

	/**
	 * Opens the port like {@link #listen()}, with extensions of the application. If the
	 * application was still {@linkplain KvServerExtensions#starting() starting}, this has
	 * to be called again with all handlers and services.
	 * @param added the extensions
	 * @throws IllegalArgumentException if two services have the same name or two handlers
	 * the same path
	 */
	public void listen(KvServerExtensions added) {
		this.runtime.ports().listen(added);
	}

	/**
	 * Returns the addresses for gRPC.
	 * @return the addresses as configured, with real port numbers; unresolved
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> addresses() {
		return this.runtime.ports().bound().all();
	}

	/**
	 * Returns the addresses that only serve HTTP/1.
	 * @return the addresses as configured, with real port numbers; unresolved
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> httpAddresses() {
		return this.runtime.ports().bound().http();
	}

	/**
	 * Returns the addresses that only serve metrics and health.
	 * @return the addresses as configured, with real port numbers; unresolved
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> metricsAddresses() {
		return this.runtime.ports().bound().metrics();
	}

	/**
	 * Returns the addresses for other members.
	 * @return the addresses in the order of the options, with real port numbers
	 * @throws IllegalStateException if there is no port for other members
	 */
	public List<SocketAddress> peerAddresses() {
		return this.runtime.ports().peerAddresses();
	}

	/**
	 * Returns the port number of the first address.
	 * @return from 1 to 65,535
	 * @throws IllegalStateException if the port is not open
	 */
	public int port() {
		return addresses().get(0).getPort();
	}

	/**
	 * Returns the operations on the cluster and its members.
	 * @return the operations, which fail after {@link #close()}
	 */
	public KvAdmin admin() {
		return new KvAdmin(this.runtime.admin());
	}

	/**
	 * Returns the health of the server.
	 * @return the health
	 */
	public KvServerHealth health() {
		return this.runtime.status().health();
	}

	/**
	 * Adds a listener for changes of the leader of the cluster
	 * ({@link KvServerStatus#leaderId()}, or {@link KvClusterStatus#leaderId()} on a
	 * replica that is not a member). The leader of a single server only changes while it
	 * is reopened.
	 * @param listener called after a change, on a thread that applies writes; must not
	 * block or read the status
	 * @return removes the listener
	 */
	public Runnable onLeaderChange(Runnable listener) {
		return this.runtime.engine().onLeaderChange(listener);
	}

	/**
	 * Reloads keys and certificates for new connections. Existing connections are not
	 * affected. Has no effect if the port is closed, since they are loaded when it is
	 * opened, or if it does not use TLS.
	 * @throws dev.kvserver.server.failure.TlsException if they cannot be used; the
	 * current ones stay in use
	 */
	public void reloadTls() {
		this.runtime.ports().reloadTls();
	}

	/**
	 * Returns the current status. Any thread; can block on the disk.
	 * @return the status
	 * @throws IllegalStateException if the server is closed or being reopened, or is a
	 * replica that is not a member, see {@link #cluster()}
	 */
	public KvServerStatus status() {
		return this.runtime.engine()
			.read((current) -> StatusReader.read(current, options(), this.runtime.ports().clientUrls()));
	}

	/**
	 * Returns the cluster as the autopilot sees it, also on a replica that is not a
	 * member. Any thread; does not block.
	 * @return the status, {@code null} without autopilot
	 */
	public @Nullable KvClusterStatus cluster() {
		return this.runtime.status().cluster();
	}

	/**
	 * Returns the state of the backups. Any thread; does not block.
	 * @return the state; {@code null} without backups, and while the server is closed,
	 * being reopened or not a member
	 */
	public @Nullable KvBackupStatus backupStatus() {
		Engine current = this.runtime.engine().get();
		return (current != null) ? current.backupStatus() : null;
	}

	/**
	 * Saves a snapshot of the current data to a file, as {@code etcdctl snapshot save}
	 * does, and verifies the file. Writes continue meanwhile. Blocks until the file is
	 * complete.
	 * @param target the file, which must not exist; it is not created if saving fails
	 * @return the snapshot
	 * @throws IOException if the file cannot be written
	 * @throws dev.kvserver.server.failure.RestoreException if the verification fails
	 * @throws IllegalStateException if the server is closed or being reopened, or is a
	 * member that has not caught up with a leader since its start, and does not within
	 * the timeout of a request
	 * @throws java.util.concurrent.CancellationException if the server is closed
	 * meanwhile
	 */
	public KvSnapshot saveSnapshot(Path target) throws IOException {
		Engine current = this.runtime.engine().require();
		awaitCatchUp(current);
		SnapshotMember member = current.snapshotMember(options(), this.runtime.ports().clientUrls());
		long revision = current.store().view().revision();
		SnapshotSave.save(current.data().storage(), member, target, () -> this.runtime.engine().get() != current);
		return new FileRecords.KvSnapshot(target, Files.size(target), revision);
	}

	private static void awaitCatchUp(Engine engine) {
		CompletableFuture<Boolean> open = new CompletableFuture<>();
		engine.gate().await(ReadBarrier.Reader.of(() -> open.complete(true), (failure) -> open.complete(false)));
		if (!open.join()) {
			throw new IllegalStateException("This member has not caught up with a leader since its start");
		}
	}

	/**
	 * Prepares to close the port. Clients receive a GOAWAY, new calls are rejected,
	 * streams end with {@code etcdserver: server stopped}, and active unary calls can
	 * finish within the grace period. Has no effect if the port is closed.
	 * @throws InterruptedException if interrupted while waiting
	 */
	public void drain() throws InterruptedException {
		this.runtime.ports().drain();
	}

	/**
	 * Closes the port and all its connections. Has no effect if it is closed.
	 */
	public void stopListening() {
		this.runtime.ports().stopListening();
	}

	/**
	 * Returns the implementation behind this server, for the other modules of this
	 * project. Its type is internal, and can change in every release.
	 * @param <T> the type of the implementation
	 * @param type its class
	 * @return the implementation
	 * @throws ClassCastException if it has another type
	 */
	public <T> T unwrap(Class<T> type) {
		return type.cast(this.runtime);
	}

	/**
	 * Closes the port and stops the server. Closing again has no effect.
	 */
	@Override
	public void close() {
		this.runtime.close();
	}

}

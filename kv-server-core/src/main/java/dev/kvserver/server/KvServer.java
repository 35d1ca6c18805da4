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
 * {@link #stopListening()} close the port, which can be reopened later. {@link #close()}
 * stops the server.
 * <p>
 * Thread-safe. Methods other than accessors block. These blocking methods must not be
 * called on the server's own threads.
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
		MemoryPlan.check(options, "memoryBytes", "maxRequestBytes");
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
	 * Returns the embedded store, which is accessed without the network. If the autopilot
	 * is used and this server has no local member that can serve a call, the store
	 * forwards the call to another member.
	 * @return the store; all calls to it fail after {@link #close()}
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
	 * Opens the port like {@link #listen()}, with the application's extensions. If the
	 * extensions are marked as {@linkplain KvServerExtensions#starting() starting}, call
	 * this method again with all handlers and services once the application has started.
	 * @param added the extensions
	 * @throws IllegalArgumentException if two services have the same name or two handlers
	 * have the same path
	 */
	public void listen(KvServerExtensions added) {
		this.runtime.ports().listen(added);
	}

	/**
	 * Returns the addresses for gRPC.
	 * @return the configured addresses, unresolved and with the actual port numbers
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> addresses() {
		return this.runtime.ports().bound().all();
	}

	/**
	 * Returns the addresses that only serve HTTP/1.
	 * @return the configured addresses, unresolved and with the actual port numbers
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> httpAddresses() {
		return this.runtime.ports().bound().http();
	}

	/**
	 * Returns the addresses that only serve metrics and health.
	 * @return the configured addresses, unresolved and with the actual port numbers
	 * @throws IllegalStateException if the port is not open
	 */
	public List<InetSocketAddress> metricsAddresses() {
		return this.runtime.ports().bound().metrics();
	}

	/**
	 * Returns the addresses to which other members connect.
	 * @return the addresses in the configured order, with the actual port numbers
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
	 * Returns the operations on the cluster, its members and its users.
	 * @return the operations, which fail after {@link #close()}
	 */
	public KvAdmin admin() {
		return new KvAdmin(this.runtime.admin(), options().auth());
	}

	/**
	 * Returns the health of the server.
	 * @return the health
	 */
	public KvServerHealth health() {
		return this.runtime.status().health();
	}

	/**
	 * Adds a listener that is called when the cluster's leader changes. The leader is
	 * reported by {@link KvServerStatus#leaderId()}, or by
	 * {@link KvClusterStatus#leaderId()} on an instance that is not a member. On a single
	 * server, the leader changes only while the server is being reopened.
	 * @param listener called after a change, on a thread that applies writes; must not
	 * block or read the status
	 * @return a callback that removes the listener
	 */
	public Runnable onLeaderChange(Runnable listener) {
		return this.runtime.engine().onLeaderChange(listener);
	}

	/**
	 * Reloads keys and certificates for new connections. Existing connections are not
	 * affected. Has no effect if the port does not use TLS or is closed. A closed port
	 * loads its keys and certificates when it is opened.
	 * @throws dev.kvserver.server.failure.TlsException if the new keys or certificates
	 * cannot be used; the current ones stay in use
	 */
	public void reloadTls() {
		this.runtime.ports().reloadTls();
	}

	/**
	 * Returns the current status. Can be called from any thread, and may block on disk
	 * I/O.
	 * @return the status
	 * @throws IllegalStateException if the server is closed or being reopened, or if this
	 * instance is not a member (see {@link #cluster()})
	 */
	public KvServerStatus status() {
		return this.runtime.engine()
			.read((current) -> StatusReader.read(current, options(), this.runtime.ports().clientUrls()));
	}

	/**
	 * Returns the cluster as the autopilot sees it, even on an instance that is not a
	 * member. Can be called from any thread, and does not block.
	 * @return the status, {@code null} if the autopilot is not used
	 */
	public @Nullable KvClusterStatus cluster() {
		return this.runtime.status().cluster();
	}

	/**
	 * Returns the state of the backups. Can be called from any thread, and does not
	 * block.
	 * @return the state; {@code null} if backups are not configured, or if the server is
	 * closed, is being reopened or is not a member
	 */
	public @Nullable KvBackupStatus backupStatus() {
		Engine current = this.runtime.engine().get();
		return (current != null) ? current.backupStatus() : null;
	}

	/**
	 * Saves a snapshot of the current data to a file, as {@code etcdctl snapshot save}
	 * does, and verifies the file. The server keeps accepting writes. Blocks until the
	 * file is complete.
	 * @param target the file, which must not exist; it is not created if saving fails
	 * @return the snapshot
	 * @throws IOException if the file cannot be written
	 * @throws dev.kvserver.server.failure.RestoreException if the verification fails
	 * @throws IllegalStateException if the server is closed or being reopened, or if the
	 * request timeout expires while this member is waiting to catch up with a leader for
	 * the first time since startup
	 * @throws java.util.concurrent.CancellationException if the server is closed while
	 * the snapshot is being saved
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
	 * Closes the port and all its connections. Has no effect if the port is already
	 * closed.
	 */
	public void stopListening() {
		this.runtime.ports().stopListening();
	}

	/**
	 * Returns the implementation behind this server, for the other modules of this
	 * project. Its type is internal, and can change in any release.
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

package dev.kvserver.server.internal.access;

import java.util.List;

import dev.kvserver.server.internal.engine.serving.AttachedServices;
import io.grpc.ServerServiceDefinition;

/**
 * etcd's services for a gRPC server of the application, in addition to the client port.
 * They share users, permissions and metrics with the client port, but use the limits and
 * keepalive settings of the application's server. Does not contain the services for
 * health and reflection.
 * <p>
 * Call {@link #resume()} when that server has started, and {@link #drain()} before it
 * stops, since watches and other streams do not end by themselves. Thread-safe.
 */
public final class ServiceDefinitions implements AutoCloseable {

	private final AttachedServices services;

	private final Runnable onClose;

	ServiceDefinitions(AttachedServices services, Runnable onClose) {
		this.services = services;
		this.onClose = onClose;
	}

	/**
	 * Returns the services, which have to be added to a server.
	 * @return one definition for each service; the same for each call
	 */
	public List<ServerServiceDefinition> definitions() {
		return this.services.definitions();
	}

	/**
	 * Ends all streams with {@code etcdserver: server stopped}, including streams that
	 * are opened later. Does not wait.
	 */
	public void drain() {
		this.services.drain();
	}

	/**
	 * Accepts streams again after {@link #drain()}. Call it when the client port is open,
	 * since its URLs are then advertised in the list of members.
	 */
	public void resume() {
		this.services.resume();
	}

	/**
	 * Ends all streams and rejects later calls with {@code etcdserver: server stopped}.
	 * Closing again has no effect.
	 */
	@Override
	public void close() {
		this.onClose.run();
	}

}

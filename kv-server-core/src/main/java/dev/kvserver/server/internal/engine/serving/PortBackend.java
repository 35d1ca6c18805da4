package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.function.BooleanSupplier;

import dev.kvserver.server.internal.engine.Workers;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/** What a {@link ClientPort} serves: an engine, or other servers. */
public interface PortBackend extends AutoCloseable {

	/** Returns etcd's services, without interceptors. */
	List<ServerServiceDefinition> services();

	/**
	 * Returns the Inspect service, without interceptors. It is not one of the
	 * {@link #services()}, and the first call of this method loads its classes.
	 */
	ServerServiceDefinition inspect();

	/**
	 * Returns the interceptors of all services, in the order in which a call passes them.
	 * @param more additional interceptors, which run after the application's interceptors
	 * regardless of which server handles the call
	 */
	List<ServerInterceptor> interceptors(List<ServerInterceptor> more);

	/** Returns the HTTP routes besides the gateway. */
	List<HttpRoute> routes(BooleanSupplier starting);

	CallMetrics calls();

	/**
	 * Returns the backend's own metrics, or {@code null} if it uses an engine's metrics.
	 */
	default @Nullable MetricRegistry ownMetrics() {
		return null;
	}

	MemoryBudget memory();

	Workers workers();

	boolean requiresLogin();

	/**
	 * Marks an account as authenticated if a token is valid, now or soon. Does not block.
	 */
	void noteLogin(String token, MemoryAccount account);

	/** Whether gRPC's health check has to fail for now. */
	boolean isStalled();

	/** Reports the failure of a thread of the port. Must not allocate memory. */
	void fail(Throwable failure);

	/** Called before the port opens, with the callback to run if the engine fails. */
	default void begin(Runnable onDown) {
	}

	/** Called when the port is open. */
	default void advertise() {
	}

	/** Ends all streams. Streams that are opened later end immediately. */
	void endStreams();

	@Override
	void close();

}

package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.function.BooleanSupplier;

import dev.kvserver.server.internal.engine.Workers;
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
	 * Returns the service Inspect, without interceptors. It is not one of the
	 * {@link #services()}, and the first call of this method loads its classes.
	 */
	ServerServiceDefinition inspect();

	/**
	 * Returns the interceptors of all services, in the order in which they are passed.
	 * @param more follow those of the application, whoever serves a call
	 */
	List<ServerInterceptor> interceptors(List<ServerInterceptor> more);

	/** Returns the HTTP routes besides the gateway. */
	List<HttpRoute> routes(BooleanSupplier starting);

	CallMetrics calls();

	/** Returns the metrics, or {@code null} if they are those of an engine. */
	default @Nullable MetricRegistry ownMetrics() {
		return null;
	}

	MemoryBudget memory();

	Workers workers();

	boolean requiresLogin();

	/** Whether gRPC's health check has to fail for now. */
	boolean isStalled();

	/** Reports the failure of a thread of the port. Must not allocate memory. */
	void fail(Throwable failure);

	/** Called before the port opens, with what to run after a failure of the engine. */
	default void begin(Runnable onDown) {
	}

	/** Called when the port is open. */
	default void advertise() {
	}

	/** Ends all streams, and all later ones when they begin. */
	void endStreams();

	@Override
	void close();

}

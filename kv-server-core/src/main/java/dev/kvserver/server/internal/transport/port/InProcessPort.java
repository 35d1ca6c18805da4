package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Empty;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.failure.NameInUseException;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Serves gRPC stubs in the same JVM. The stubs connect by name, without a network. There
 * are no connections, so the connection limits of {@link KvPort} do not apply. Calls run
 * on the server's threads. By default, a channel delivers responses on its own executor.
 * Thread-safe.
 */
public final class InProcessPort implements AutoCloseable {

	private final String name;

	private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();

	private final KnownServices known = new KnownServices();

	private final Server server;

	/**
	 * Creates the port without opening it.
	 * @param name a name that is unique in the JVM while the port is open
	 * @param services the services, as returned by {@link #guard}; calls to any other
	 * service fail with UNIMPLEMENTED
	 */
	public InProcessPort(String name, List<ServerServiceDefinition> services) {
		this.name = name;
		complete(services);
		this.server = InProcessServerBuilder.forName(name)
			.directExecutor()
			.fallbackHandlerRegistry(new Registry())
			.build();
	}

	/**
	 * Reports unknown methods as unavailable until {@link #complete} is called.
	 */
	public void expectMore() {
		this.known.expectMore();
	}

	/**
	 * Adds the remaining services.
	 * @param services the services, as returned by {@link #guard}
	 * @throws IllegalArgumentException if a service with the same name exists
	 */
	public void complete(List<ServerServiceDefinition> services) {
		this.known.complete(services,
				(method) -> this.methods.put(method.getMethodDescriptor().getFullMethodName(), method));
	}

	/**
	 * Prepares services for this port.
	 * @param services the services
	 * @param interceptors invoked in this order for every call to a known method
	 * @param calls the metrics of all calls
	 * @return the services with their interceptors
	 */
	public static List<ServerServiceDefinition> guard(List<ServerServiceDefinition> services,
			List<? extends ServerInterceptor> interceptors, CallMetrics calls) {
		List<ServerInterceptor> all = new ArrayList<>(interceptors);
		all.add(0, new CallMetricsInterceptor(calls));
		return KvPort.intercept(services, all);
	}

	/**
	 * Opens the port.
	 * @throws NameInUseException if the name is in use
	 */
	public void start() {
		try {
			this.server.start();
		}
		catch (IOException ex) {
			throw new NameInUseException(this.name, ex);
		}
	}

	/**
	 * Accepts no further calls, and releases the name. Running calls continue.
	 */
	public void shutdown() {
		this.server.shutdown();
	}

	/**
	 * Waits after {@link #shutdown()} until all calls have ended.
	 * @param timeout the maximum time to wait
	 * @return {@code false} if some calls are still running
	 * @throws InterruptedException if interrupted
	 */
	public boolean awaitDrained(Duration timeout) throws InterruptedException {
		return this.server.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Cancels all calls, and releases the name. Has no effect if called again.
	 */
	@Override
	public void close() {
		this.server.shutdownNow();
	}

	/** Unknown methods fail with the same errors as on a {@link KvPort}. */
	private final class Registry extends HandlerRegistry {

		@Override
		public ServerMethodDefinition<?, ?> lookupMethod(String path, @Nullable String authority) {
			ServerMethodDefinition<?, ?> method = InProcessPort.this.methods.get(path);
			if (method != null) {
				return method;
			}
			Status status = InProcessPort.this.known.missing(path);
			// The call ends before it asks for a request, so its types do not matter.
			MethodDescriptor.Marshaller<Empty> unused = ProtoUtils.marshaller(Empty.getDefaultInstance());
			MethodDescriptor<Empty, Empty> descriptor = MethodDescriptor.newBuilder(unused, unused)
				.setType(MethodDescriptor.MethodType.UNKNOWN)
				.setFullMethodName(path)
				.build();
			return ServerMethodDefinition.create(descriptor, (call, headers) -> Statuses.refuse(call, status));
		}

	}

}

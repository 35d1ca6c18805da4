package dev.kvserver.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.serving.FailureInterceptor;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.transport.port.CallCounting;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * etcd's services for a gRPC server of the application, in addition to the client port.
 * Users, permissions and metrics are the same. Limits and keepalive are those of the
 * other server. Does not contain the services for health and reflection.
 * <p>
 * Call {@link #resume()} when that server has started, and {@link #drain()} before it
 * stops, since watches and other streams do not end by themselves. Thread-safe.
 */
public final class KvGrpcServices implements AutoCloseable {

	private final Function<Engine, Services> source;

	private final Function<Engine, List<ServerInterceptor>> interceptors;

	private final Consumer<KvGrpcServices> onClose;

	private final List<ServerServiceDefinition> definitions;

	/** Removes the listener for failures of the engine. Guarded by this. */
	private Runnable unregister = () -> {
	};

	/** None while there is no engine. Guarded by this. */
	private @Nullable Engine engine;

	/** None while there is no engine. */
	private volatile @Nullable Running running;

	/** Guarded by this. */
	private boolean drained;

	/** Whether the client URLs are advertised. Guarded by this. */
	private boolean advertised;

	/**
	 * Creates the services.
	 * @param engine the current engine
	 * @param source creates the services of an engine
	 * @param interceptors creates the interceptors of an engine
	 * @param onClose removes the services from their server, and detaches them
	 */
	KvGrpcServices(Engine engine, Function<Engine, Services> source,
			Function<Engine, List<ServerInterceptor>> interceptors, Consumer<KvGrpcServices> onClose) {
		this.onClose = onClose;
		this.source = source;
		this.interceptors = interceptors;
		attach(engine);
		this.definitions = requireNonNull(this.running).definitions.stream().map(this::delegating).toList();
	}

	/** Uses a new engine. */
	final synchronized void attach(Engine next) {
		this.engine = next;
		this.running = run(next);
		if (this.drained) {
			endStreams();
		}
		advertise();
		this.unregister = next.failure().onDown(() -> down(next));
	}

	private Running run(Engine on) {
		List<ServerInterceptor> interceptors = new ArrayList<>(this.interceptors.apply(on));
		interceptors.add(0, new CallCounting(on.metrics().calls()));
		Services services = this.source.apply(on);
		return new Running(services,
				services.bind()
					.stream()
					.map((service) -> ServerInterceptors.interceptForward(service, interceptors))
					.toList());
	}

	private void down(Engine failed) {
		if (failed.failure().isBroken()) {
			endStreams();
		}
	}

	private ServerServiceDefinition delegating(ServerServiceDefinition service) {
		ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(service.getServiceDescriptor());
		service.getMethods().forEach((method) -> add(builder, method));
		return builder.build();
	}

	private <Q, A> void add(ServerServiceDefinition.Builder builder, ServerMethodDefinition<Q, A> method) {
		String name = method.getMethodDescriptor().getFullMethodName();
		builder.addMethod(method.getMethodDescriptor(), (call, headers) -> start(name, call, headers));
	}

	private <Q, A> ServerCall.Listener<Q> start(String method, ServerCall<Q, A> call, Metadata headers) {
		Running now = this.running;
		return (now != null) ? now.<Q, A>handler(method).startCall(call, headers) : FailureInterceptor.reject(call);
	}

	/**
	 * Returns the services, which have to be added to a server.
	 * @return one definition for each service; the same for each call
	 */
	public List<ServerServiceDefinition> definitions() {
		return this.definitions;
	}

	/**
	 * Ends all streams with {@code etcdserver: server stopped}, including later ones.
	 * Does not wait.
	 */
	public synchronized void drain() {
		this.drained = true;
		endStreams();
	}

	private void endStreams() {
		Running now = this.running;
		if (now != null) {
			now.services.endStreams();
		}
	}

	/**
	 * Accepts streams again after {@link #drain()}. Call it when the client port is open,
	 * since its URLs are then advertised in the list of members.
	 */
	public synchronized void resume() {
		if (this.drained && this.engine != null) {
			this.running = run(this.engine);
		}
		this.drained = false;
		this.advertised = true;
		advertise();
	}

	private void advertise() {
		Running now = this.running;
		if (this.advertised && now != null) {
			now.services.advertise();
		}
	}

	/** Rejects all calls until there is a new engine. */
	synchronized void detach() {
		endStreams();
		this.unregister.run();
		this.engine = null;
		this.running = null;
	}

	/**
	 * Ends all streams and rejects later calls with {@code etcdserver: server stopped}.
	 * Closing again has no effect.
	 */
	@Override
	public void close() {
		this.onClose.accept(this);
	}

	/** The services of an engine and the handlers of their methods. */
	private static final class Running {

		private final Services services;

		private final List<ServerServiceDefinition> definitions;

		private final Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();

		Running(Services services, List<ServerServiceDefinition> definitions) {
			this.services = services;
			this.definitions = definitions;
			for (ServerServiceDefinition service : definitions) {
				service.getMethods()
					.forEach((method) -> this.handlers.put(method.getMethodDescriptor().getFullMethodName(),
							method.getServerCallHandler()));
			}
		}

		@SuppressWarnings("unchecked")
		<Q, A> ServerCallHandler<Q, A> handler(String method) {
			ServerCallHandler<?, ?> handler = this.handlers.get(method);
			if (handler == null) {
				throw new IllegalStateException("no handler of " + method);
			}
			return (ServerCallHandler<Q, A>) handler;
		}

	}

}

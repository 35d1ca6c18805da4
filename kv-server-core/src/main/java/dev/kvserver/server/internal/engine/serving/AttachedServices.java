package dev.kvserver.server.internal.engine.serving;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineListener;
import dev.kvserver.server.internal.transport.port.InProcessPort;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * etcd's services for a gRPC server that outlives engines. Calls go to the engine that is
 * attached. While there is none, they are rejected, unless a subclass can serve them.
 * Thread-safe.
 */
public class AttachedServices implements EngineListener {

	private final Function<Engine, Services> source;

	private final Function<Engine, List<ServerInterceptor>> interceptors;

	private final List<ServerServiceDefinition> definitions;

	/** Removes the listener for failures of the engine. Guarded by this. */
	private Runnable unregister = () -> {
	};

	/** The attached engine, or {@code null} while there is none. Guarded by this. */
	private @Nullable Engine engine;

	/** The attached engine's services, or {@code null} while there is no engine. */
	private volatile @Nullable Running running;

	/** Guarded by this. */
	private boolean drained;

	/** Whether the client URLs are advertised. Guarded by this. */
	private boolean advertised;

	/**
	 * Creates etcd's services for a gRPC server of the application, without an engine.
	 */
	public AttachedServices(KvServerOptions options, Function<Engine, Services> source,
			Function<Engine, List<ServerInterceptor>> interceptors) {
		this(Services.descriptors(options), source, interceptors, OtherServerInterceptor.adapter(options));
	}

	/**
	 * Creates services for a port of this server, without an engine.
	 * @param descriptors the services to offer
	 * @param source creates the services of an engine
	 * @param interceptors creates the interceptors of an engine
	 */
	public AttachedServices(List<ServiceDescriptor> descriptors, Function<Engine, Services> source,
			Function<Engine, List<ServerInterceptor>> interceptors) {
		this(descriptors, source, interceptors, UnaryOperator.identity());
	}

	@SuppressWarnings("this-escape") // the handlers are only called later
	private AttachedServices(List<ServiceDescriptor> descriptors, Function<Engine, Services> source,
			Function<Engine, List<ServerInterceptor>> interceptors, UnaryOperator<ServerServiceDefinition> adapter) {
		this.source = source;
		this.interceptors = interceptors;
		this.definitions = descriptors.stream().map(this::delegating).map(adapter).toList();
	}

	/** Uses a new engine. */
	@Override
	public synchronized void attach(Engine next) {
		this.engine = next;
		this.running = run(next);
		if (this.drained) {
			endStreams();
		}
		advertise();
		this.unregister = next.failure().onDown(() -> down(next));
	}

	private Running run(Engine on) {
		Services services = this.source.apply(on);
		Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();
		for (ServerServiceDefinition service : InProcessPort.guard(services.bind(), this.interceptors.apply(on),
				on.metrics().calls())) {
			service.getMethods()
				.forEach((method) -> handlers.put(method.getMethodDescriptor().getFullMethodName(),
						method.getServerCallHandler()));
		}
		return new Running(services, handlers);
	}

	private void down(Engine failed) {
		if (failed.failure().isBroken()) {
			endStreams();
		}
	}

	private ServerServiceDefinition delegating(ServiceDescriptor service) {
		ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(service);
		service.getMethods()
			.forEach((method) -> builder.addMethod(method,
					(call, headers) -> start(method.getFullMethodName(), call, headers)));
		return builder.build();
	}

	private <Q, A> ServerCall.Listener<Q> start(String method, ServerCall<Q, A> call, Metadata headers) {
		Running now = this.running;
		return (now != null) ? now.<Q, A>handler(method).startCall(call, headers) : startWithoutEngine(call, headers);
	}

	/** Starts a call while there is no engine. */
	protected <Q, A> ServerCall.Listener<Q> startWithoutEngine(ServerCall<Q, A> call, Metadata headers) {
		return FailureInterceptor.reject(call);
	}

	public List<ServerServiceDefinition> definitions() {
		return this.definitions;
	}

	/** Ends all streams, including streams that are opened later. */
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

	/** Accepts streams again, and advertises the client URLs from now on. */
	public synchronized void resume() {
		if (this.drained && this.engine != null) {
			this.running = run(this.engine);
		}
		this.drained = false;
		this.advertised = true;
		advertise();
	}

	/**
	 * Updates the client URLs in the list of members, unless advertising has not begun
	 * yet.
	 */
	public synchronized void advertise() {
		Running now = this.running;
		if (this.advertised && now != null) {
			now.services.advertise();
		}
	}

	/** Ends the streams of the engine, and continues without it. */
	@Override
	public synchronized void detach() {
		endStreams();
		this.unregister.run();
		this.engine = null;
		this.running = null;
	}

	/** Ends all streams, and rejects later calls. */
	public synchronized void close() {
		detach();
	}

	/** The services of an engine and the handlers of their methods. */
	private record Running(Services services, Map<String, ServerCallHandler<?, ?>> handlers) {

		@SuppressWarnings("unchecked")
		<Q, A> ServerCallHandler<Q, A> handler(String method) {
			return (ServerCallHandler<Q, A>) requireNonNull(this.handlers.get(method), method);
		}

	}

}

package dev.kvserver.server.internal.service.watch.grpc;

import java.io.InputStream;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;

/**
 * {@code etcdserverpb.Watch}. The watch loop encodes the responses, so the response type
 * of the method is {@code InputStream}. {@link WatchMessages} hides that from the
 * application.
 */
public final class WatchService implements BindableService {

	static final MethodDescriptor<WatchRequest, InputStream> WATCH = MethodDescriptor
		.<WatchRequest, InputStream>newBuilder()
		.setType(MethodDescriptor.MethodType.BIDI_STREAMING)
		.setFullMethodName(WatchGrpc.getWatchMethod().getFullMethodName())
		.setRequestMarshaller(WatchGrpc.getWatchMethod().getRequestMarshaller())
		.setResponseMarshaller(new Encoded())
		.setSchemaDescriptor(WatchGrpc.getWatchMethod().getSchemaDescriptor())
		.build();

	/** The service, with responses that are encoded already. */
	public static final ServiceDescriptor DESCRIPTOR = ServiceDescriptor.newBuilder(WatchGrpc.SERVICE_NAME)
		.setSchemaDescriptor(WatchGrpc.getServiceDescriptor().getSchemaDescriptor())
		.addMethod(WATCH)
		.build();

	private final WatchLoop loop;

	private final Supplier<WatchAuthorizer> authorizers;

	private final OpenCalls calls = new OpenCalls();

	/**
	 * Creates the service.
	 * @param loop delivers the events; the loop may outlive this service
	 * @param authorizers creates the authorizer for the current gRPC call; called on the
	 * network thread, must not block
	 */
	public WatchService(WatchLoop loop, Supplier<WatchAuthorizer> authorizers) {
		this.loop = loop;
		this.authorizers = authorizers;
	}

	@Override
	public ServerServiceDefinition bindService() {
		return ServerServiceDefinition.builder(DESCRIPTOR).addMethod(WATCH, this::start).build();
	}

	private ServerCall.Listener<WatchRequest> start(ServerCall<WatchRequest, InputStream> call, Metadata headers) {
		WatchCall started = new WatchCall(call, headers, this, this.loop, this.authorizers.get());
		this.calls.add(started, () -> started.end(EtcdError.STOPPED.status()));
		return started;
	}

	/**
	 * Ends all current and future calls. Needed for a graceful stop, since watches do not
	 * end by themselves. Any thread; does not wait.
	 */
	public void drain() {
		this.calls.drain();
	}

	/** The number of open calls. Any thread. */
	public int openCalls() {
		return this.calls.size();
	}

	void ended(WatchCall call) {
		this.calls.remove(call);
	}

	/** Passes encoded messages through. */
	private static final class Encoded implements MethodDescriptor.Marshaller<InputStream> {

		@Override
		public InputStream stream(InputStream value) {
			return value;
		}

		@Override
		public InputStream parse(InputStream stream) {
			return stream;
		}

	}

}

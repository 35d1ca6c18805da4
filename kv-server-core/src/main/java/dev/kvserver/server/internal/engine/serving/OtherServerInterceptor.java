package dev.kvserver.server.internal.engine.serving;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import javax.net.ssl.SSLSession;

import com.google.protobuf.MessageLite;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.server.internal.service.interceptor.ClosedCallInterceptor;
import dev.kvserver.server.internal.service.rpc.WatchThrottle;
import dev.kvserver.server.internal.service.watch.grpc.WatchMessages;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.tls.CertifiedNames;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Applies the client port's rules to calls on one of the application's gRPC servers: it
 * limits the size of requests and the memory of unread responses, and provides the common
 * names of certificates. Thread-safe.
 * <p>
 * gRPC's API cannot discard responses that a client does not read. If they counted toward
 * the engine's budget, one suspended client could block the application indefinitely.
 * Unread responses therefore have a separate budget, for which nothing waits: while it is
 * used up, a large response ends its call with a status that makes clients retry. Before
 * that happens, watchers are throttled ({@link WatchThrottle}), and single responses wait
 * for a limited time ({@link ResponseAdmission}).
 * <p>
 * RangeStream and Snapshot cannot fill their share on a server with data: the former
 * waits for the engine's budget before each chunk, and the latter has few calls with
 * small messages. They are counted apart, so that other clients cannot make them fail.
 */
final class OtherServerInterceptor implements ServerInterceptor {

	/** Set if the client has a certificate that the client port would accept. */
	static final Attributes.Key<Boolean> CERTIFIED = Attributes.Key.create("certified");

	/** What a stream may buffer without being counted. */
	private static final int MAX_READY_BYTES = 128 << 10;

	private static final Set<String> CHUNKED = Set.of(KVGrpc.getRangeStreamMethod().getFullMethodName(),
			MaintenanceGrpc.getSnapshotMethod().getFullMethodName());

	private static final Status UNREAD = Status.UNAVAILABLE
		.withDescription("kvserver: the response was dropped, since clients have not read earlier ones");

	private final int maxMessageBytes;

	private final MemoryBudget unread;

	private final MemoryBudget unreadChunks;

	private final WatchThrottle watches;

	/** Reads common names; {@code null} unless the client port asks for certificates. */
	private final @Nullable CertifiedNames names;

	private final boolean commonNameAsUser;

	private OtherServerInterceptor(KvServerOptions options) {
		this.maxMessageBytes = options.port().maxMessageBytes();
		this.unread = new MemoryBudget(MemoryPlan.of(options).bytes(MemoryShare.RESPONSES));
		this.unreadChunks = new MemoryBudget(this.unread.maxBytes());
		this.watches = new WatchThrottle(Math.max(1, this.unread.maxBytes() / 2));
		TlsOptions tls = options.port().tls();
		this.names = (tls != null && tls.clientAuth() != ClientAuthentication.NONE) ? new CertifiedNames(tls) : null;
		this.commonNameAsUser = tls != null && tls.commonNameAsUser();
	}

	/**
	 * Returns the function that adds the interceptors to each service of one of the
	 * application's gRPC servers.
	 */
	static UnaryOperator<ServerServiceDefinition> adapter(KvServerOptions options) {
		MemoryPlan plan = MemoryPlan.of(options);
		// Watchers may use half of the memory for unread responses.
		List<ServerInterceptor> interceptors = List.of(new OtherServerInterceptor(options),
				new WriteAdmission(plan.bytes(MemoryShare.REQUESTS), options.port().maxRequestBytes()),
				new ResponseAdmission(plan.bytes(MemoryShare.RESPONSES) / 3), new ClosedCallInterceptor());
		return (service) -> ServerInterceptors.interceptForward(WatchMessages.declared(service), interceptors);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Attributes attributes = withCommonName(call.getAttributes());
		if (WatchGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
			attributes = attributes.toBuilder().set(WatchThrottle.KEY, this.watches).build();
		}
		LimitedCall<Q, A> limited = new LimitedCall<>(call, attributes,
				CHUNKED.contains(call.getMethodDescriptor().getFullMethodName()) ? this.unreadChunks : this.unread);
		return new Events<>(next.startCall(limited, headers), limited);
	}

	private Attributes withCommonName(Attributes attributes) {
		SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
		String name = (session != null && this.names != null) ? this.names.of(attributes, session) : null;
		if (name == null) {
			return attributes;
		}
		Attributes.Builder certified = attributes.toBuilder().set(CERTIFIED, true);
		return (this.commonNameAsUser ? certified.set(KvPort.COMMON_NAME, name) : certified).build();
	}

	private static int size(Object message) {
		return ((MessageLite) message).getSerializedSize();
	}

	/**
	 * A call that counts its unread responses. It is synchronized, since an oversized
	 * request can close the call while the service is sending.
	 */
	private static final class LimitedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private final Attributes attributes;

		private final MemoryBudget budget;

		private final @Nullable WatchThrottle throttle;

		private final AtomicLong unreadBytes = new AtomicLong();

		private volatile boolean closed;

		private volatile boolean ended;

		LimitedCall(ServerCall<Q, A> call, Attributes attributes, MemoryBudget budget) {
			super(call);
			this.budget = budget;
			this.attributes = attributes;
			this.throttle = attributes.get(WatchThrottle.KEY);
		}

		@Override
		public Attributes getAttributes() {
			return this.attributes;
		}

		@Override
		public void setOnReadyThreshold(int bytes) {
			super.setOnReadyThreshold(Math.min(bytes, MAX_READY_BYTES));
		}

		@Override
		public synchronized void sendHeaders(Metadata headers) {
			if (!this.closed) {
				super.sendHeaders(headers);
			}
		}

		@Override
		public synchronized void sendMessage(A message) {
			if (this.closed) {
				return;
			}
			int bytes = size(message);
			if (bytes <= ResponseMemory.FREE_BYTES) {
				super.sendMessage(message);
			}
			else if (this.budget.isUsedUp()) {
				close(UNREAD, new Metadata());
			}
			else {
				sendCounted(message, bytes);
			}
		}

		private void sendCounted(A message, int bytes) {
			this.budget.take(bytes);
			if (this.throttle != null) {
				this.throttle.budget().take(bytes);
			}
			try {
				super.sendMessage(message);
			}
			finally {
				this.unreadBytes.addAndGet(bytes);
				releaseIfRead();
			}
		}

		/**
		 * Releases the memory of responses that the client has read. A unary response is
		 * only flushed when the call ends, so {@code isReady()} does not show whether it
		 * was read.
		 */
		void releaseIfRead() {
			if (this.unreadBytes.get() > 0
					&& (this.ended || (!getMethodDescriptor().getType().serverSendsOneMessage() && isReady()))) {
				long bytes = this.unreadBytes.getAndSet(0);
				this.budget.release(bytes);
				if (this.throttle != null) {
					this.throttle.budget().release(bytes);
				}
			}
		}

		@Override
		public synchronized void close(Status status, Metadata trailers) {
			if (!this.closed) {
				super.close(status, trailers);
				this.closed = true;
			}
		}

		void end() {
			this.ended = true;
			releaseIfRead();
		}

	}

	private final class Events<Q> extends SimpleForwardingServerCallListener<Q> {

		private final LimitedCall<Q, ?> call;

		Events(ServerCall.Listener<Q> listener, LimitedCall<Q, ?> call) {
			super(listener);
			this.call = call;
		}

		@Override
		public void onMessage(Q message) {
			int maxBytes = OtherServerInterceptor.this.maxMessageBytes;
			if (size(message) > maxBytes) {
				this.call.close(
						Status.RESOURCE_EXHAUSTED.withDescription(
								"grpc: received message larger than max (" + size(message) + " vs. " + maxBytes + ")"),
						new Metadata());
			}
			else if (!this.call.closed) {
				super.onMessage(message);
			}
		}

		@Override
		public void onHalfClose() {
			if (!this.call.closed) {
				super.onHalfClose();
			}
		}

		@Override
		public void onReady() {
			this.call.releaseIfRead();
			super.onReady();
		}

		@Override
		public void onCancel() {
			this.call.end();
			super.onCancel();
		}

		@Override
		public void onComplete() {
			this.call.end();
			super.onComplete();
		}

	}

}

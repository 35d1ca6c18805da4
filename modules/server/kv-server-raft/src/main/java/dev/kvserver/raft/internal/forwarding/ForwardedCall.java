package dev.kvserver.raft.internal.forwarding;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.raft.internal.autopilot.MemberRouter;
import dev.kvserver.raft.internal.autopilot.MemberRouter.Route;
import dev.kvserver.raft.internal.autopilot.ReplicaLink;
import dev.kvserver.server.internal.service.cluster.LeaderInterceptor;
import dev.kvserver.server.internal.service.guard.MethodEffects;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.ResponseHolder;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.watch.ResponsePart;
import dev.kvserver.server.internal.service.watch.grpc.ResponseParts;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * Proxies a client's call to a member. The upstream call inherits the client's deadline.
 * A message is only read from one side when the other is ready for it. Messages that are
 * buffered while one side does not read are counted in the {@link MemoryAccount} of the
 * call, so the port evicts clients that hold too much memory. A large single response
 * waits for the budget instead ({@link ResponseSizeInterceptor}).
 * <p>
 * If a member rejects the call, it is retried on another member, unless streamed requests
 * have already been read. The events of both sides run one at a time, on the threads that
 * cause them.
 *
 * @param <Q> the request
 * @param <A> the response
 */
final class ForwardedCall<Q, A> extends ServerCall.Listener<Q> {

	/** The estimated memory overhead of a forwarded call. */
	private static final long CALL_BYTES = 4 << 10;

	/** A response is held both as bytes and as parsed objects, which are larger. */
	private static final int RESPONSE_FACTOR = 3;

	/**
	 * How many messages of a keep-alive stream are read at once. They are tiny, and each
	 * read costs thread switches, which would limit the number of a client's leases.
	 */
	private static final int RENEWAL_BATCH = 256;

	/** What gRPC and Netty keep for a message that waits to be sent, however small. */
	private static final int QUEUED_MESSAGE_BYTES = 500;

	/** gRPC's default threshold of 32 KB would let thousands of tiny messages wait. */
	private static final CallOptions OPTIONS = CallOptions.DEFAULT.withOnReadyThreshold(128);

	private final ServerCall<Q, A> call;

	private final Supplier<Metadata> headers;

	private final MemberRouter routes;

	private final MemoryBudget memory;

	private final Consumer<ForwardedCall<Q, A>> onEnd;

	private final Context context = Context.current();

	private final @Nullable CallMemoryTracker tracker = CallMemoryTracker.CURRENT.get();

	private final @Nullable ResponseHolder holder = ResponseHolder.current();

	private final @Nullable ForwardedWatchers watchers = ForwardedWatchers.ofCurrentCall();

	private final Executor serial = MoreExecutors.newSequentialExecutor(Runnable::run);

	private final boolean oneRequest;

	private final boolean oneResponse;

	/** How many streamed messages are requested at once. */
	private final int batch;

	private final long deadlineNanos;

	/**
	 * The call to the member; {@code null} while a member is being chosen, and after the
	 * call has ended.
	 */
	private @Nullable ClientCall<Q, A> upstream;

	/** The request of a unary or server-streaming method. */
	private @Nullable Q request;

	private boolean halfClosed;

	private boolean repeatable = true;

	/** The streamed messages that were requested and have not arrived yet. */
	private int awaitedRequests;

	private int awaitedResponses;

	/** The sizes of the last streamed messages, which may still be buffered. */

	private long requestBytes;

	private long responseBytes;

	private long keptBytes;

	private MemoryBudget.@Nullable Waiter waiter;

	/** Reserved for a single response, until the port takes it over. */
	private @Nullable ResponseMemory reserved;

	/** References this call while it waits for a member. */
	private @Nullable CompletableFuture<Route> routing;

	private MemoryBudget.@Nullable Waiter admission;

	/** The route of the most recent upstream call. */
	private @Nullable Route route;

	private boolean ended;

	/** Called in the context of the call. */
	ForwardedCall(ServerCall<Q, A> call, Supplier<Metadata> headers, MemberRouter routes, MemoryBudget memory,
			Consumer<ForwardedCall<Q, A>> onEnd) {
		this.call = call;
		this.headers = headers;
		this.routes = routes;
		this.memory = memory;
		this.onEnd = onEnd;
		this.oneRequest = call.getMethodDescriptor().getType().clientSendsOneMessage();
		this.oneResponse = call.getMethodDescriptor().getType().serverSendsOneMessage();
		this.batch = LeaseGrpc.getLeaseKeepAliveMethod()
			.getFullMethodName()
			.equals(call.getMethodDescriptor().getFullMethodName()) ? RENEWAL_BATCH : 1;
		this.deadlineNanos = routes.deadlineNanos();
	}

	void start() {
		run(this.oneRequest ? () -> this.call.request(1) : this::connect);
	}

	/** Ends the call because the server is shutting down. */
	void stop() {
		run(() -> close(EtcdError.STOPPED.status()));
	}

	/** Handles an event, unless the call has ended. */
	private void run(Runnable event) {
		this.serial.execute(this.context.wrap(() -> {
			try {
				if (!this.ended) {
					event.run();
				}
				if (!this.ended) {
					pump();
				}
			}
			catch (Throwable ex) {
				close(Statuses.of(ex).getStatus());
			}
		}));
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both results are handled
	private void connect() {
		this.routing = this.routes.await(MemberRouter.ANY, this.deadlineNanos);
		this.routing.whenComplete((route, failure) -> run(() -> routed(route, failure)));
	}

	private void routed(Route route, @Nullable Throwable failure) {
		if (failure != null) {
			close(withoutMember(Throwables.getRootCause(failure)));
			return;
		}
		Runnable open = () -> open(route);
		this.admission = route.cancelled().admit(() -> run(open));
	}

	/**
	 * The Go client ends a watch permanently on "no leader", which etcd only sends to
	 * streams that require a leader. After a timeout, the client reopens the stream.
	 */
	private Status withoutMember(Throwable cause) {
		boolean noLeader = cause instanceof EtcdException known && known.error() == EtcdError.NO_LEADER;
		boolean wantsLeader = "true".equals(this.headers.get().get(LeaderInterceptor.HAS_LEADER));
		return (noLeader && !this.oneRequest && !wantsLeader) ? EtcdError.TIMEOUT.status()
				: Statuses.of(cause).getStatus();
	}

	private void open(Route route) {
		ClientCall<Q, A> opened = route.link().channel().newCall(this.call.getMethodDescriptor(), OPTIONS);
		opened.start(new Responses(route, opened), this.headers.get());
		this.upstream = opened;
		this.route = route;
		this.awaitedResponses = 0;
		if (this.request != null) {
			opened.sendMessage(this.request);
		}
		if (this.halfClosed) {
			opened.halfClose();
		}
	}

	/** Requests more messages if their receiver is ready, and counts buffered bytes. */
	private void pump() {
		ClientCall<Q, A> member = this.upstream;
		long bytes = CALL_BYTES + ((this.waiter != null) ? ReplicaLink.WINDOW_BYTES : 0);
		if (member != null && !this.oneRequest && member.isReady()) {
			this.requestBytes = 0;
			if (this.awaitedRequests == 0 && !this.halfClosed) {
				this.awaitedRequests = this.batch;
				this.repeatable = false;
				this.call.request(this.batch);
			}
		}
		bytes += this.requestBytes + ((this.watchers != null) ? this.watchers.heapBytes() : 0);
		if (member != null && !this.oneResponse && this.awaitedResponses == 0) {
			if (this.call.isReady()) {
				this.awaitedResponses = this.batch;
				member.request(this.batch);
			}
			else {
				bytes += ReplicaLink.WINDOW_BYTES + MemoryAccount.arrayBytes(this.responseBytes);
			}
		}
		keep(bytes);
	}

	private void keep(long bytes) {
		if (this.tracker != null && bytes != this.keptBytes) {
			this.tracker.account().keep(bytes - this.keptBytes);
			this.keptBytes = bytes;
		}
	}

	@Override
	public void onMessage(Q message) {
		run(() -> {
			if (this.oneRequest) {
				this.request = message;
			}
			else if (this.upstream != null) {
				Q sent = withoutPadding(message);
				this.awaitedRequests--;
				this.requestBytes += size(sent) + QUEUED_MESSAGE_BYTES;
				if (this.watchers != null && sent instanceof WatchRequest watch) {
					this.watchers.noteRequest(watch);
				}
				this.upstream.sendMessage(sent);
			}
		});
	}

	/** Drops the unknown fields of a renewal, so that a batch of them is small. */
	@SuppressWarnings("unchecked") // the type stays the same
	private Q withoutPadding(Q message) {
		return (message instanceof LeaseKeepAliveRequest renewal)
				? (Q) LeaseKeepAliveRequest.newBuilder().setID(renewal.getID()).build() : message;
	}

	@Override
	public void onHalfClose() {
		run(() -> {
			this.halfClosed = true;
			if (this.oneRequest) {
				connect();
			}
			else if (this.upstream != null) {
				this.upstream.halfClose();
			}
		});
	}

	@Override
	public void onReady() {
		run(() -> {
		});
	}

	@Override
	public void onCancel() {
		run(this::end);
	}

	/** Also cleans up on completion, since an interceptor may have closed the call. */
	@Override
	public void onComplete() {
		run(this::end);
	}

	private void close(Status status) {
		if (!this.ended) {
			end();
			this.call.close(status, new Metadata());
		}
	}

	private void end() {
		this.ended = true;
		this.request = null;
		this.onEnd.accept(this);

		if (this.routing != null) {
			this.routing.cancel(false);
		}
		if (this.admission != null) {
			this.admission.cancel();
		}
		CallMemory counted = (this.tracker != null) ? this.tracker.memory() : null;
		if (this.upstream != null && this.route != null) {
			this.upstream.cancel("the call of the client has ended", null);
			this.upstream = null;
			this.route.cancelled().add(this.route.link(), (counted != null) ? counted.retain(this.requestBytes) : null);
		}
		if (counted != null) {
			counted.onProcessed();
		}
		if (this.waiter != null) {
			this.waiter.cancel();
			this.waiter = null;
		}
		if (this.reserved != null) {
			this.reserved.release();
		}
	}

	private static long size(Object message) {
		return (message instanceof MessageLite known) ? known.getSerializedSize() : 0;
	}

	/** The events of one call to a member. */
	private final class Responses extends ClientCall.Listener<A> {

		private final Route route;

		private final ClientCall<Q, A> member;

		Responses(Route route, ClientCall<Q, A> member) {
			this.route = route;
			this.member = member;
		}

		@Override
		public void onHeaders(Metadata received) {
			run(() -> {
				ForwardedCall.this.repeatable = false;
				ForwardedCall.this.call.sendHeaders(new Metadata());
				if (ForwardedCall.this.oneResponse) {
					reserve(ResponseSizeInterceptor.size(received));
				}
			});
		}

		private void reserve(long size) {
			MemoryBudget budget = ForwardedCall.this.memory;
			if (size == 0) {
				this.member.request(1);
				return;
			}
			if (size > budget.maxBytes()) {
				// The member has carried out the request.
				boolean read = MethodEffects.isReadOnly(
						ForwardedCall.this.call.getMethodDescriptor().getFullMethodName(), ForwardedCall.this.request);
				throw read ? ResponseMemory.tooLarge(size, budget.maxBytes()) : EtcdError.RESPONSE_LOST.exception();
			}
			long bytes = Math.min(RESPONSE_FACTOR * size, budget.maxBytes());
			ForwardedCall.this.waiter = budget.whenFree(bytes,
					() -> ForwardedCall.this.serial.execute(() -> granted(bytes)));
		}

		/** Called when the memory is granted, even if the call has already ended. */
		private void granted(long bytes) {
			ResponseMemory taken = ResponseMemory.of(ForwardedCall.this.memory, bytes);
			taken.add(bytes);
			if (ForwardedCall.this.ended) {
				taken.release();
				return;
			}
			ForwardedCall.this.waiter = null;
			ForwardedCall.this.reserved = taken;
			run(() -> this.member.request(1));
		}

		@Override
		public void onMessage(A received) {
			byte[] encoded = (received instanceof InputStream stream) ? read(stream) : null;
			@SuppressWarnings("unchecked") // the responses of Watch are streams
			A message = (encoded != null) ? (A) ResponseParts.unwrap(encoded) : received;
			run(() -> {
				ForwardedCall.this.awaitedResponses--;
				ForwardedCall.this.responseBytes = (encoded != null) ? encoded.length : size(message);
				ForwardedWatchers watchers = ForwardedCall.this.watchers;
				if (watchers != null && encoded != null && !(message instanceof ResponsePart)) {
					watchers.noteResponse(encoded);
				}
				ResponseHolder port = ForwardedCall.this.holder;
				if (port != null && ForwardedCall.this.reserved != null) {
					port.hold(ForwardedCall.this.reserved);
					ForwardedCall.this.reserved = null;
				}
				ForwardedCall.this.call.sendMessage(message);
			});
		}

		/**
		 * Reads the message at once, since gRPC closes the stream when the callback
		 * returns.
		 */
		private static byte[] read(InputStream stream) {
			try {
				return stream.readAllBytes();
			}
			catch (IOException ex) {
				throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
			}
		}

		@Override
		public void onReady() {
			ForwardedCall.this.onReady();
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			run(() -> {
				// These statuses originate locally, so the member may still run the call.
				if (status.getCode() != Status.Code.CANCELLED && status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
					ForwardedCall.this.upstream = null;
				}
				boolean refused = !status.isOk() && MemberRouter.wasRefused(status.asException());
				if (refused) {
					this.route.avoid();
				}
				if (refused && ForwardedCall.this.repeatable) {
					connect();
				}
				else {
					// gRPC's own message would reveal the address of the member.
					close((status.getCode() == Status.Code.DEADLINE_EXCEEDED) ? EtcdError.DEADLINE_EXCEEDED.status()
							: status);
				}
			});

		}

	}

}

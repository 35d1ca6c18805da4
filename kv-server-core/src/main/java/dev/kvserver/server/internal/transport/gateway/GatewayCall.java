package dev.kvserver.server.internal.transport.gateway;

import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.watch.grpc.ResponseParts;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.internal.transport.http.Exchange;
import dev.kvserver.server.internal.transport.http.PendingReply;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * A gRPC call that was received over HTTP. The listener is called by one thread at a
 * time; the service can respond on any thread.
 *
 * @param <Q> the request
 * @param <S> the response
 */
abstract class GatewayCall<Q, S> extends ServerCall<Q, S> {

	/** Larger messages are not converted from or to JSON on an event loop. */
	static final int LARGE_BYTES = 64 << 10;

	/** The memory for a message and its JSON, relative to the encoded message. */
	static final long JSON_FACTOR = 3;

	private static final Logger logger = LoggerFactory.getLogger(GatewayCall.class);

	private static final FailureLog FAILURES = new FailureLog(logger);

	static final Status DISCONNECTED = Status.CANCELLED.withDescription("context canceled");

	static final Status TIMED_OUT = Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

	private final GatewayMethod<Q, S> method;

	private volatile @Nullable PendingReply reply;

	/** Completed when the service has closed the call, or the call was canceled. */
	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	/** Runs all tasks that use the listener. Replaced once, before the call begins. */
	private volatile Executor executor = Runnable::run;

	private ServerCall.@Nullable Listener<Q> listener;

	private final GatewayRequests requests;

	private final ReceivedRequest query;

	private final MemoryAccount account;

	/** The size of the body so far, if the method has a single request. */
	private long requestBytes;

	/** The job that processes the latest part of the body. */
	private volatile @Nullable Future<?> partJob;

	/** The request of a unary or server-streaming method, until it is delivered. */
	private @Nullable Message one;

	/** The number of requests that the service is ready to receive. */
	private int wanted;

	private boolean halfClosed;

	/**
	 * The size of a request that was passed to {@link #respond(Message)} instead of being
	 * read from the body.
	 */
	private int givenBytes;

	/** The memory of a large request that the service has received. */
	private volatile @Nullable RequestMemory received;

	/** The context of the interceptors and the service. */
	private final Context.CancellableContext context;

	private final AtomicBoolean cancelled = new AtomicBoolean();

	/** Reserved for the response until the call is closed. */
	private final AtomicReference<@Nullable ResponseMemory> response = new AtomicReference<>();

	/**
	 * Creates a call.
	 * @param method the method
	 * @param query the HTTP request
	 * @param account counts the memory that is retained for the call
	 */
	GatewayCall(GatewayMethod<Q, S> method, ReceivedRequest query, MemoryAccount account) {
		this.method = method;
		this.query = query;
		this.account = account;
		this.requests = method.requests(query, account);
		this.context = Context.ROOT.withValue(CallMemoryTracker.CURRENT, new Tracker()).withCancellation();
	}

	/**
	 * Creates the executor for tasks that use the listener, which runs them one at a
	 * time. Called once. Returns null if there are too many calls.
	 */
	abstract @Nullable Executor newExecutor();

	/**
	 * Begins the call. If the method takes a single request, first waits until that
	 * request has been received.
	 */
	private void start() {
		if (this.requests.isStream() || this.requests.hasSingle()) {
			begin();
		}
		else {
			this.requests.read(this::process, this::start);
		}
	}

	/** Processes a part of the body. Large bodies are not processed on the event loop. */
	private void process(int bytes, Runnable task) {
		this.requestBytes += bytes;
		if (this.requestBytes < LARGE_BYTES) {
			task.run();
		}
		else if (!this.method.jobs().tryLarge(this.requestBytes, newPartJob(task))) {
			complete(GatewayReplies.error(overloaded()));
		}
	}

	/**
	 * Creates a job that is canceled with the call. A canceled job stays in its queue,
	 * but no longer references its part of the body. This is necessary because no limit
	 * applies to that part once the client has disconnected.
	 */
	private Runnable newPartJob(Runnable task) {
		FutureTask<@Nullable Void> job = new FutureTask<>(() -> run(task), null);
		this.partJob = job;
		if (isCancelled()) {
			job.cancel(false);
		}
		return job;
	}

	private void begin() {
		Message first = null;
		long timeoutNanos = 0;
		try {
			timeoutNanos = GatewayTimeout.nanos(this.query.header("grpc-timeout"));
			first = this.requests.isStream() ? null : this.requests.single();
		}
		catch (StatusRuntimeException ex) {
			complete(GatewayReplies.error(ex.getStatus()));
			return;
		}
		if (this.requestBytes > RequestMemory.SMALL_BYTES && this.method.abandoned().isUsedUp()) {
			complete(GatewayReplies.error(overloaded()));
			return;
		}
		if (timeoutNanos != 0) {
			limit(timeoutNanos);
		}
		begin(GatewayMetadata.of(this.query.headers()), (this.one != null) ? this.one : first);
	}

	private void begin(Metadata headers, @Nullable Message first) {
		Executor admitted = newExecutor();
		this.executor = (admitted != null) ? admitted : this.executor;
		boolean begun = admitted != null && execute(() -> {
			if (isCancelled()) {
				return;
			}
			this.listener = this.method.definition().getServerCallHandler().startCall(this, headers);
			this.one = first;
			deliver();
			onStarted(this.listener);
		});
		if (this.requests.isStream()) {
			ended().whenComplete((nothing, failure) -> execute(this.requests::close));
		}
		if (!begun) {
			this.ended.complete(null);
			complete(GatewayReplies.error(overloaded()));
		}
	}

	/** The timer is canceled when the call ends. */
	@SuppressWarnings("FutureReturnValueIgnored") // cancel() handles the timeout
	private void limit(long timeoutNanos) {
		this.ended.orTimeout(timeoutNanos, TimeUnit.NANOSECONDS).whenComplete((nothing, late) -> {
			if (late != null) {
				cancel(TIMED_OUT);
			}
		});
	}

	final GatewayJobs jobs() {
		return this.method.jobs();
	}

	/**
	 * Releases the memory of JSON that was passed to the connection, but only once the
	 * connection counts that memory itself. On a busy event loop, this can take a long
	 * time.
	 */
	final void releaseAfterHandoff(long bytes) {
		MemoryBudget budget = jobs().memory();
		this.account.afterSubmitted(() -> budget.release(bytes));
	}

	/** Completed when the call has ended. */
	final CompletionStage<Void> ended() {
		return this.ended;
	}

	/**
	 * Starts the call. The reply can be large, so the call only references it until it is
	 * complete.
	 */
	final CompletionStage<KvHttpResponse> respond() {
		PendingReply pending = new PendingReply(() -> cancel(DISCONNECTED), false);
		this.reply = pending;
		start();
		return pending;
	}

	/** Starts a call whose body is empty, with the given request. */
	final CompletionStage<KvHttpResponse> respond(Message request) {
		this.one = request;
		this.givenBytes = request.getSerializedSize();
		return respond();
	}

	/**
	 * Runs a task after all previous ones. Does not throw an exception if the gateway is
	 * overloaded or closed, since it is called on threads of the server.
	 * @return {@code false} if the task was rejected
	 */
	final boolean execute(Runnable task) {
		try {
			this.executor.execute(() -> run(task));
			return true;
		}
		catch (RejectedExecutionException ex) {
			logger.debug("A task of the call {} was rejected", this.method.definition().getMethodDescriptor(), ex);
			return false;
		}
	}

	/** Runs a task. A failure only cancels this call. */
	final void run(Runnable task) {
		try {
			this.context.run(task);
		}
		catch (Throwable ex) {
			FAILURES.report("A call of " + getMethodDescriptor().getFullMethodName() + " failed", ex);
			cancel(Statuses.UNEXPECTED);
		}
	}

	/** Called when the service has started the call. */
	void onStarted(ServerCall.Listener<Q> started) {
	}

	/** Calls the listener, if the service has started the call. */
	final void notifyListener(Consumer<ServerCall.Listener<Q>> event) {
		execute(() -> {
			ServerCall.Listener<Q> started = this.listener;
			if (started != null) {
				event.accept(started);
			}
		});
	}

	/** Calls the listener for the last time. */
	private void endListener(Consumer<ServerCall.Listener<Q>> event) {
		notifyListener((started) -> {
			this.listener = null;
			event.accept(started);
		});
	}

	private void deliver() {
		if (isCancelled() || this.ended.isDone()) {
			// The listener must not receive a request after the end of the call.
			return;
		}
		ServerCall.Listener<Q> target = requireNonNull(this.listener);
		while (this.wanted > 0) {
			Message request = nextRequest();
			if (request == null) {
				break;
			}
			if (this.requests.lastBytes() > RequestMemory.SMALL_BYTES && jobs().retained().isOverdrawn()) {
				cancel(overloaded());
				return;
			}
			this.wanted--;
			target.onMessage(this.method.request(request));
		}
		if (this.requests.isTooLarge()) {
			cancel(EtcdError.REQUEST_TOO_LARGE.status());
		}

		else if (this.one == null && this.requests.isComplete() && !this.halfClosed) {
			this.halfClosed = true;
			if (this.requestBytes > RequestMemory.SMALL_BYTES && !this.method.isStreaming()) {
				this.received = new RequestMemory(this.method.abandoned(),
						this.requestBytes + this.requests.keptBytes());
			}
			target.onHalfClose();
		}
		else if (this.wanted > 0 && !this.halfClosed) {
			this.requests.read((bytes, task) -> execute(newPartJob(task)), this::deliver);
		}

	}

	private @Nullable Message nextRequest() {
		Message only = this.one;
		this.one = null;
		return (only != null || !this.requests.isStream()) ? only : this.requests.next();
	}

	@Override
	public final void request(int count) {
		execute(() -> {
			this.wanted += count;
			if (this.listener != null) {
				deliver();
			}
		});
	}

	@Override
	public final void sendHeaders(Metadata headers) {
		// The response has fixed headers.
	}

	/** Cancels the call, unless it is already canceled. Any thread. */
	final void cancel(Status why) {
		if (this.cancelled.compareAndSet(false, true)) {
			Future<?> job = this.partJob;
			if (job != null) {
				job.cancel(false);
			}
			this.ended.complete(null);
			end(why);
			endListener(ServerCall.Listener::onCancel);
			execute(this::countAbandoned);
			this.context.cancel(null);
			releaseResponse();
		}
	}

	private void countAbandoned() {
		RequestMemory memory = this.received;
		if (memory != null) {
			memory.take();
			memory.releaseLater();
		}
	}

	/** Cancels the call, since the client has disconnected. */
	final void disconnect() {
		cancel(DISCONNECTED);
	}

	/** Ends the response, unless it has ended. Any thread. */
	abstract void end(Status status);

	@Override
	public final void close(Status status, Metadata trailers) {
		releaseRequest();
		this.ended.complete(null);
		try {
			if (!this.cancelled.get()) {
				end(status);
				endListener(ServerCall.Listener::onComplete);
				execute(() -> this.context.cancel(null));
			}
		}
		finally {
			releaseResponse();
		}
	}

	private void releaseRequest() {
		RequestMemory request = this.received;
		if (request != null) {
			request.release();
		}
	}

	private void releaseResponse() {
		ResponseMemory taken = this.response.getAndSet(null);
		if (taken != null) {
			taken.release();
		}
	}

	@Override
	public final boolean isCancelled() {
		return this.cancelled.get();
	}

	/** As for a call over gRPC, but without a client certificate. */
	@Override
	public final Attributes getAttributes() {
		SocketAddress client = this.query.remoteAddress();
		Attributes.Builder attributes = Attributes.newBuilder().set(ResponseParts.TAKEN, true);
		return ((client != null) ? attributes.set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, client) : attributes).build();
	}

	@Override
	public final MethodDescriptor<Q, S> getMethodDescriptor() {
		return this.method.definition().getMethodDescriptor();
	}

	final void complete(KvHttpResponse with) {
		PendingReply pending = this.reply;
		this.reply = null;
		if (pending != null) {
			pending.complete(with);
		}
	}

	final GatewayMethod<Q, S> method() {
		return this.method;
	}

	static Status overloaded() {
		return EtcdError.TOO_MANY_REQUESTS.status();
	}

	/** Counts the memory of the call for its service. */
	private final class Tracker implements CallMemoryTracker, CallMemory {

		@Override
		public void hold(ResponseMemory taken) {
			GatewayCall.this.response.set(taken);
			// An interceptor need not pass on the response of a call that has ended.
			if (GatewayCall.this.ended.isDone()) {
				releaseResponse();
			}
		}

		@Override
		public MemoryAccount account() {
			return GatewayCall.this.account;
		}

		@Override
		public CallMemory memory() {
			return this;
		}

		@Override
		public long callBytes() {
			GatewayRequests body = GatewayCall.this.requests;
			return Exchange.sizeBytes(GatewayCall.this.query) + GatewayCall.this.givenBytes
					+ (body.isStream() ? 0 : body.lastBytes());
		}

		@Override
		public long messageBytes() {
			GatewayRequests body = GatewayCall.this.requests;
			return body.isStream() ? body.lastBytes() : 0;
		}

		@Override
		public MemoryBudget requests() {
			return jobs().retained();
		}

		@Override
		public MemoryBudget responses() {
			return jobs().memory();
		}

		@Override
		public void onProcessed() {
			releaseRequest();
		}

	}

}

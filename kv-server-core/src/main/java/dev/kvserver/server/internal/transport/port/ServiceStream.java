package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.google.common.primitives.Ints;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Memory;

/**
 * The HTTP/2 stream of a gRPC call. Delivers the call's events to the interceptors and
 * the service, one at a time and within the call's gRPC context. The interceptors and the
 * service respond through a {@link ServiceCall}. Confined to the connection's event loop,
 * unless stated otherwise.
 * <p>
 * Events are recorded first. {@link #deliver()} then delivers them in order. An event
 * that occurs while the service handles another event, for example one that the service
 * triggers itself, is delivered afterwards.
 *
 * @param <Q> the request
 * @param <S> the response
 */
final class ServiceStream<Q, S> extends GrpcStream implements CallMemory {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(ServiceStream.class));

	/** Smaller messages fit into the usual initial window of a stream. */
	private static final int FIRST_WINDOW_BYTES = 60 << 10;

	private static final Status OUT_OF_MEMORY = Status.RESOURCE_EXHAUSTED
		.withDescription("the server is out of memory");

	/**
	 * The status for an evicted call. It is UNAVAILABLE, since etcd's clients retry a
	 * call after that code.
	 */
	private static final Status EVICTED = Status.UNAVAILABLE
		.withDescription("kvserver: open connections, calls and watchers take too much memory");

	private static final Status NO_REQUEST = Status.INTERNAL
		.withDescription("cardinality violation: received no request message from non-client-streaming RPC");

	private static final Status TOO_MANY_REQUESTS = Status.INTERNAL
		.withDescription("cardinality violation: received multiple request messages for non-client-streaming RPC");

	/**
	 * Discards the timer that a gRPC context schedules for its deadline. Instead, the
	 * connection has one timer for all calls. That timer calls {@link #onDeadline()},
	 * which cancels the context.
	 */
	private static final ScheduledExecutorService NO_TIMERS = discardingScheduler();

	private final GrpcMethod<Q, S> method;

	private final ServiceCall<Q, S> call;

	private final CountedCall<Q, S> counted;

	private final @Nullable String timeout;

	private final MessageReader reader;

	/** The memory reservation for the next message. Only large messages have one. */
	private @Nullable RequestMemory nextMemory;

	/** Whether the stream is waiting for {@link #nextMemory} to be granted. */
	private boolean waitsForMemory;

	/**
	 * Whether the stream was granted its memory, but lets other connections run first.
	 */
	private boolean yielded;

	private final Context.CancellableContext context;

	private ServerCall.@Nullable Listener<Q> listener;

	private boolean delivering;

	/* Events that have to be delivered. */

	private boolean ready = true;

	/** How many messages the service has requested and not received. */
	private int requested;

	/** Whether the whole body has arrived. */
	private boolean bodyEnded;

	private boolean messageSeen;

	private boolean halfClosed;

	/**
	 * The memory of a large request that the service has received. Also read by the
	 * service's thread.
	 */
	private volatile @Nullable RequestMemory requestMemory;

	/**
	 * Whether the service has closed the call. Only set for calls with a large request.
	 */
	private volatile boolean responded;

	/** Whether further operations by the service are ignored. */
	private boolean closing;

	private End end = End.NONE;

	/* Read by other threads after an event was passed to them. */

	private int callBytes;

	private int messageBytes;

	/** The status that was sent to the client instead of the service's status. */
	private @Nullable Status refusal;

	ServiceStream(Http2Connection connection, int id, GrpcHead head, GrpcMethod<Q, S> method, GrpcConnection owner,
			@Nullable String timeout) {
		super(connection, id, head);
		this.method = method;
		this.timeout = timeout;
		this.callBytes = head.heapBytes();
		this.call = method.descriptor().getType().serverSendsOneMessage()
				? new SingleResponseCall<>(this, method, owner) : new StreamingResponseCall<>(this, method, owner);
		Context base = Context.ROOT.withValue(CallMemoryTracker.CURRENT, this.call);
		this.context = (timeout != null)
				? base.withDeadlineAfter(CallTimeout.nanos(timeout), TimeUnit.NANOSECONDS, NO_TIMERS)
				: base.withCancellation();
		this.counted = new CountedCall<>(this.call, method.counters(), head.version());
		this.reader = new MessageReader(head.isCompressed(), owner.maxMessageBytes());
	}

	private static ScheduledExecutorService discardingScheduler() {
		ScheduledExecutorService scheduler = new ScheduledThreadPoolExecutor(0, new ThreadPoolExecutor.DiscardPolicy());
		scheduler.shutdown();
		return scheduler;
	}

	@Override
	protected void onOpen() {
		GrpcHead head = head();
		Metadata headers = head.metadata();
		if (this.timeout != null) {
			MetadataFields.addTimeout(headers, this.timeout);
		}
		if (!this.method.isUnary()) {
			this.counted.begin();
		}
		// Defer events until the call has started and has a listener.
		this.delivering = true;
		if (head.isLoggedIn()) {
			account().logIn();
		}
		Context before = this.context.attach();
		try {
			start(headers);
			if (account().isLoggedIn()) {
				head.setLoggedIn();
			}
			deliverAll();
		}
		finally {
			this.context.detach(before);
			this.delivering = false;
		}
	}

	private void start(Metadata headers) {
		try {
			if (head().versionIsText()) {
				this.listener = this.method.definition().getServerCallHandler().startCall(this.counted, headers);
			}
			else {
				this.counted.close(EtcdError.INVALID_CLIENT_API_VERSION.status(), new Metadata());
			}
		}
		catch (Throwable ex) {
			onFailure(ex);
		}
	}

	/* Events of the client. */

	@Override
	protected void onData(byte[] in, int from, int length) {
		if (hasUnaryRequest() || this.end != End.NONE) {
			// Like grpc-go, ignore any data that follows the request.
			return;
		}
		this.reader.add(in, from, length);
		deliver();
		keepUnread();
	}

	private boolean hasUnaryRequest() {
		return this.messageSeen && this.method.isUnary();
	}

	/**
	 * Counts the unread data. A large message only gets a flow-control window once memory
	 * for the whole message is reserved.
	 */
	private void keepUnread() {
		boolean wanted = this.requested > 0 || this.method.descriptor().getType().clientSendsOneMessage();
		if (this.nextMemory == null && wanted && !this.closing && !hasUnaryRequest()
				&& this.reader.isReceivingAbove(hasNarrowWindow() ? RequestMemory.SMALL_BYTES : FIRST_WINDOW_BYTES)) {
			reserve(this.reader.nextHeapBytes(null) + RequestMemory.SMALL_BYTES);
		}
		long reserved = (this.nextMemory != null && !this.waitsForMemory) ? this.nextMemory.requestBytes() : 0;
		setUnread(Math.max(0, MemoryAccount.arrayBytes(this.reader.keep()) - reserved));
	}

	private void reserve(long bytes) {
		releaseNext();
		this.nextMemory = new RequestMemory(requests(), bytes);
		this.waitsForMemory = !this.nextMemory.reserve(() -> submit(this, 0));
		if (!this.waitsForMemory && !this.reader.hasNext()) {
			watchRequest();
		}
	}

	private void releaseNext() {
		if (this.nextMemory != null) {
			this.nextMemory.release();
			this.nextMemory = null;
		}
	}

	@Override
	protected boolean isReading() {
		return !this.waitsForMemory && !this.reader.hasNext()
				&& (this.requested > 0 || this.method.descriptor().getType().clientSendsOneMessage());
	}

	@Override
	protected @Nullable MemoryBudget reservedIn() {
		return (this.nextMemory != null && !this.waitsForMemory) ? this.nextMemory.budget() : null;
	}

	@Override
	protected void onEnd() {
		this.bodyEnded = true;
		if (!this.halfClosed) {
			deliver();
		}
	}

	@Override
	protected void onDeadline() {
		this.context.cancel(new TimeoutException("context timed out"));
		if (this.method.isUnary()) {
			refuse(DEADLINE_EXCEEDED);
		}
	}

	@Override
	protected void onCancelled() {
		onOver(End.CANCELLED);
	}

	@Override
	protected void onFinished() {
		onOver((this.refusal != null) ? End.CANCELLED : End.COMPLETE);
	}

	private void onOver(End how) {
		this.call.releaseMemory();
		end(how);
		forgetHead();
	}

	private void end(End how) {
		this.closing = true;
		if (this.end == End.NONE) {
			this.end = how;
			if (account().isLoggedIn()) {
				// Check again at the end, since an interceptor may authenticate the call
				// after it has started.
				head().setLoggedIn();
			}
			releaseRequest();
			deliver();
		}
	}

	/**
	 * Releases the request's memory. If the service is still processing the request, the
	 * release is deferred, since the request stays in memory until the service responds.
	 */
	private void releaseRequest() {
		releaseNext();
		RequestMemory memory = this.requestMemory;
		if (memory != null && this.halfClosed && !this.responded) {
			memory.releaseLater();
		}
		else if (memory != null) {
			memory.release();
		}
	}

	@Override
	protected void onSent(int bytes) {
		this.call.onSent(bytes);
	}

	@Override
	protected void onEvicted() {
		endWith(EVICTED);
	}

	@Override
	protected boolean isBackpressured() {
		return this.call.isBackpressured();
	}

	/** Runs when the memory for the next message has been granted after a wait. */
	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // a no-op once the stream has ended
	protected void run() {
		this.yielded = !this.yielded;
		if (this.yielded) {
			// Yield by scheduling a timer. Each request can free the memory for the next
			// one, so the event loop would otherwise run a whole chain of these tasks
			// before it serves its connections.
			connection().channel().eventLoop().schedule(() -> submit(this, 0), 1, TimeUnit.NANOSECONDS);
			return;
		}
		this.waitsForMemory = false;
		watchRequest();
		resume();
	}

	/**
	 * Resumes the delivery after an event other than incoming data. The service may
	 * request further messages during the delivery.
	 */
	private void resume() {
		if (!this.delivering) {
			deliver();
			keepUnread();
			updateWindow();
		}
	}

	/* Delivery to the service. */

	private void deliver() {
		if (this.delivering) {
			return;
		}
		this.delivering = true;
		Context before = this.context.attach();
		try {
			deliverAll();
		}
		finally {
			this.context.detach(before);
			this.delivering = false;
		}
	}

	private void deliverAll() {
		boolean more = true;
		while (more) {
			more = deliverNext();
		}
	}

	/** Delivers one event; returns whether there may be more. */
	private boolean deliverNext() {
		ServerCall.Listener<Q> target = this.listener;
		if (this.end != End.NONE) {
			deliverEnd(target);
			return false;
		}
		if (target == null || this.closing) {
			return false;
		}
		try {
			if (this.ready) {
				this.ready = false;
				target.onReady();
				return true;
			}
			return deliverMessage(target) || deliverHalfClose(target);
		}
		catch (Throwable ex) {
			onFailure(ex);
			return true;
		}
	}

	private void deliverEnd(ServerCall.@Nullable Listener<Q> target) {
		End how = this.end;
		if (how == End.DELIVERED) {
			return;
		}
		this.end = End.DELIVERED;
		// Drop these references, since the server's queues can still hold the call.
		this.listener = null;
		this.reader.clear();
		try {
			if (how == End.COMPLETE) {
				if (target != null) {
					target.onComplete();
				}
				this.context.cancel(null);
				return;
			}
			this.call.setCancelled();
			this.context.cancel(new StatusException(Status.CANCELLED.withDescription("RPC cancelled"), null));
			this.counted.cancelled(this.refusal);
			if (target != null) {
				target.onCancel();
			}
		}
		catch (Throwable ex) {
			FAILURES.report("The end of a call could not be processed", ex);
		}
	}

	private boolean deliverMessage(ServerCall.Listener<Q> target) {
		boolean single = this.method.descriptor().getType().clientSendsOneMessage();
		if (this.halfClosed || this.waitsForMemory || hasUnaryRequest() || !this.reader.hasNext()) {
			return false;
		}
		if (single && this.messageSeen) {
			refuse(TOO_MANY_REQUESTS);
			return true;
		}
		if (this.requested == 0) {
			return false;
		}
		if (mayWait() && !hasMemory()) {
			return false;
		}
		Status unreadable = this.reader.next();
		if (unreadable != null) {
			refuse(unreadable);
			return true;
		}
		long objectBytes = this.method.objectBytes(this.reader);
		if (objectBytes > connection().shared().maxObjectBytes()) {
			refuse(EtcdError.REQUEST_TOO_LARGE.status());
			return true;
		}
		RequestMemory reserved = countRequest(objectBytes);
		try {
			parseAndDeliver(target);
		}
		finally {
			if (reserved != null) {
				// Release the memory only after any eviction that the message has
				// triggered. Otherwise a single event loop task could decompress any
				// number of messages.
				account().afterSubmitted(reserved::release);
			}
		}
		return true;
	}

	private void parseAndDeliver(ServerCall.Listener<Q> target) {
		Q message = parse();
		if (message != null) {
			this.requested--;
			this.messageSeen = true;
			this.counted.received(message);
			target.onMessage(message);
		}
	}

	/**
	 * Whether this call's messages may wait for memory. Raft messages, which are raw
	 * bytes, must not wait, because the requests that hold the memory are themselves
	 * waiting for Raft messages.
	 */
	private boolean mayWait() {
		return this.method.shape() != null || head().isCompressed();
	}

	/**
	 * Whether enough memory is reserved for the next request. A large request may have to
	 * wait until other requests release their memory.
	 * <p>
	 * A reservation that was made before the message arrived does not cover the parsed
	 * objects. It is kept and enlarged, unless the budget is overdrawn already. Waiting
	 * again would leave the whole message in the account, where it could be evicted.
	 */
	private boolean hasMemory() {
		long bytes = this.reader.nextHeapBytes(this.method.shape());
		RequestMemory held = this.nextMemory;
		if ((held != null) ? bytes > held.requestBytes() && held.budget().isOverdrawn()
				: bytes > RequestMemory.SMALL_BYTES) {
			reserve(bytes);
		}
		return !this.waitsForMemory;
	}

	/**
	 * Accounts for the memory of a request that is about to be delivered. If the call can
	 * wait for other clients, as a lock does, its request counts toward the eviction
	 * limit instead of the request budget. Holding budget during that wait could cause a
	 * deadlock. Streamed requests are counted by the code that retains them.
	 * @return the reservation to release after the delivery, or {@code null} for none
	 */
	private @Nullable RequestMemory countRequest(long objectBytes) {
		long bytes = MemoryAccount.arrayBytes(this.reader.length()) + objectBytes;
		boolean single = this.method.descriptor().getType().clientSendsOneMessage();
		if (single) {
			this.callBytes = Ints.saturatedCast(this.callBytes + bytes);
		}
		else {
			this.messageBytes = Ints.saturatedCast(bytes);
		}
		RequestMemory memory = this.nextMemory;
		this.nextMemory = null;
		if (memory != null) {
			memory.resize(bytes);
			if (this.method.isShortLived()) {
				this.requestMemory = memory;
				return null;
			}
		}
		if (single) {
			account().keep(this.method.keptBytes(this.reader.length(), objectBytes));
		}
		return memory;
	}

	private @Nullable Q parse() {
		try {
			return this.method.descriptor()
				.parseRequest(RequestBytes.of(this.method.descriptor().getRequestMarshaller(), this.reader));
		}
		catch (RuntimeException ex) {
			this.counted.receivedUnreadable(this.reader.length());
			refuse(UnreadableMessage.status(this.method.descriptor().getType().clientSendsOneMessage(),
					Status.fromThrowable(ex).getCause()));
			return null;
		}
	}

	/**
	 * Delivers the half-close if it is due. For a unary call, it is due immediately after
	 * the request message.
	 */
	private boolean deliverHalfClose(ServerCall.Listener<Q> target) {
		boolean due = hasUnaryRequest() || (this.bodyEnded && !this.reader.hasNext());
		if (this.halfClosed || this.waitsForMemory || !due) {
			return false;
		}
		MethodDescriptor.MethodType type = this.method.descriptor().getType();
		if (type == MethodDescriptor.MethodType.UNARY && !this.messageSeen) {
			refuse(UnreadableMessage.missing(this.reader.hasPartialMessage()));
		}
		else if (type != MethodDescriptor.MethodType.UNARY && this.reader.hasPartialMessage()) {
			refuse(Status.INTERNAL.withDescription("unexpected EOF"));
		}
		else if (type == MethodDescriptor.MethodType.SERVER_STREAMING && !this.messageSeen) {
			refuse(NO_REQUEST);
		}
		else {
			this.halfClosed = true;
			this.counted.receivedAll();
			target.onHalfClose();
		}
		return true;
	}

	@Override
	protected void onFailure(Throwable failure) {
		FAILURES.report("A call failed unexpectedly", failure);
		onProcessed();
		endWith((failure instanceof OutOfMemoryError) ? OUT_OF_MEMORY : Statuses.UNEXPECTED);
	}

	/** Rejects the call in the transport. The service sees a cancellation. */
	private void refuse(Status status) {
		markClientFault();
		endWith(status);
	}

	private void endWith(Status status) {
		if (isOver() || this.refusal != null) {
			return;
		}
		this.refusal = status;
		this.closing = true;
		finish(status, null);
		end(End.CANCELLED);
	}

	/* Operations of the service. */

	@Override
	public long callBytes() {
		return this.callBytes;
	}

	@Override
	public long messageBytes() {
		return this.messageBytes;
	}

	@Override
	public MemoryBudget requests() {
		Http2Memory shared = connection().shared();
		MemoryBudget userBudget = this.method.isShortLived() ? shared.requests() : shared.messages();
		return account().isUnauthenticated() ? shared.unauthenticatedRequests() : userBudget;
	}

	@Override
	public MemoryBudget responses() {
		return connection().budget();
	}

	/**
	 * Whether the client is reading any response on this connection too slowly.
	 * Thread-safe.
	 */
	boolean isBehind() {
		return connection().isBehind();
	}

	@Override
	public void onProcessed() {
		RequestMemory memory = this.requestMemory;
		if (memory != null) {
			this.responded = true;
			memory.release();
		}
	}

	/** Whether further operations by the service are ignored. */
	boolean isClosing() {
		return this.closing;
	}

	/** Lets the service receive more messages. */
	void request(int messages) {
		this.requested = (int) Math.min(Integer.MAX_VALUE, (long) this.requested + messages);
		resume();
	}

	/** Tells the service that it may send again. */
	void ready() {
		this.ready = true;
		resume();
	}

	/** Ends the call with the status that the service has set. */
	void close(Status status, Metadata trailers) {
		this.closing = true;
		finish(status, trailers);
	}

	/** How a call has ended. */
	private enum End {

		/** The call is running. */
		NONE,
		/** The response was sent. */
		COMPLETE,
		/** The call was cancelled. */
		CANCELLED,
		/** The service has been notified that the call has ended. */
		DELIVERED

	}

}

package dev.kvserver.server.internal.transport.port;

import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import com.google.protobuf.MessageLite;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.service.rpc.ResponseHolder;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.internal.transport.http2.Handoff;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Error;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A call that passes interceptors and is handled by a service. Delivers the events of the
 * call to the service, in its context and one at a time, and performs the operations of
 * the service. Confined to the connection's event loop, unless stated otherwise.
 * <p>
 * Events are recorded first. {@link #deliver()} then delivers them in order. Events that
 * occur while the service handles another one, such as those that it causes itself, are
 * delivered afterwards.
 *
 * @param <Q> the request
 * @param <S> the response
 */
final class ServiceStream<Q, S> extends GrpcStream {

	private static final int UNREAD_BYTES_MAX = 16 << 10;

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(ServiceStream.class));

	private static final Status UNEXPECTED = Status.UNKNOWN
		.withDescription("unexpected error, see the log of the server");

	private static final Status OUT_OF_MEMORY = Status.RESOURCE_EXHAUSTED
		.withDescription("the server is out of memory");

	private static final Status NO_REQUEST = Status.INTERNAL
		.withDescription("cardinality violation: received no request message from non-client-streaming RPC");

	private static final Status TOO_MANY_REQUESTS = Status.INTERNAL
		.withDescription("cardinality violation: received multiple request messages for non-client-streaming RPC");

	private final GrpcMethod<Q, S> method;

	private final ServiceCall<Q, S> call;

	private final CountedCall<Q, S> counted;

	private final @Nullable String timeout;

	private final MessageEncoder encoder;

	private final MessageReader reader;

	private int readerBytes;

	private Context.CancellableContext context;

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

	private boolean waitsForMemory;

	/** Whether operations of the service are ignored. */
	private boolean closing;

	private boolean messageSent;

	private End end = End.NONE;

	/** The status that the client has received instead of the service's. */
	private @Nullable Status refusal;

	ServiceStream(Http2Connection connection, int id, GrpcHead head, GrpcMethod<Q, S> method, GrpcConnection owner,
			@Nullable String timeout) {
		super(connection, id, head);
		this.method = method;
		this.timeout = timeout;
		this.call = new ServiceCall<>(this, method, owner);
		this.context = Context.ROOT.withValue(ResponseHolder.CURRENT, this.call).withCancellation();
		this.counted = new CountedCall<>(this.call, method.counters(), head.version());
		this.encoder = new MessageEncoder(head);
		this.reader = new MessageReader(head, owner.messageBytesMax());
	}

	@Override
	protected void onOpen() {
		Metadata headers = head().metadata();
		if (this.timeout != null) {
			MetadataFields.addTimeout(headers, this.timeout);
			this.context = this.context.withDeadline(
					Deadline.after(CallTimeout.nanos(this.timeout), TimeUnit.NANOSECONDS),
					(ScheduledExecutorService) connection().channel().eventLoop());
		}
		if (!this.method.isUnary()) {
			this.counted.begin();
		}
		// Events that occur meanwhile are delivered when there is a listener.
		this.delivering = true;
		Context before = this.context.attach();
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
		finally {
			this.context.detach(before);
			this.delivering = false;
		}
		deliver();
	}

	/* Events of the client. */

	@Override
	protected void onData(byte[] in, int from, int length) {
		if (this.method.isUnary() && this.messageSeen) {
			// Like grpc-go, ignores what follows the request.
			return;
		}
		this.reader.add(in, from, length);
		deliver();
		keepUnread();
	}

	private void keepUnread() {
		int bytes = this.reader.keep();
		int more = bytes - this.readerBytes;
		// First, since memory that is released may admit this call.
		this.readerBytes = bytes;
		if (more != 0 && !isOver()) {
			hold(more);
		}
	}

	@Override
	protected boolean isReading() {
		return this.requested > 0 || this.method.descriptor().getType().clientSendsOneMessage();
	}

	/**
	 * A stream of requests cannot be retried, since earlier messages may have been
	 * processed. It also counts if the service does not accept more of them.
	 */
	@Override
	protected @Nullable Http2Error incomplete() {
		boolean refused = !isReading() && this.readerBytes > UNREAD_BYTES_MAX;
		if (!refused && (!this.reader.hasRest() || this.reader.hasNext())) {
			return null;
		}
		return this.method.descriptor().getType().clientSendsOneMessage() ? Http2Error.REFUSED_STREAM
				: Http2Error.ENHANCE_YOUR_CALM;
	}

	@Override
	protected void onEnd() {
		this.bodyEnded = true;
		deliver();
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
		this.call.releaseMemory();
		end(End.CANCELLED);
	}

	@Override
	protected void onFinished() {
		this.call.releaseMemory();
		end((this.refusal != null) ? End.CANCELLED : End.COMPLETE);
	}

	private void end(End how) {
		this.closing = true;
		if (this.end == End.NONE) {
			this.end = how;
			deliver();
		}
	}

	@Override
	protected void onSent(int bytes) {
		if (this.call.sent(bytes)) {
			this.ready = true;
			deliver();
		}
	}

	@Override
	protected void onAdmitted() {
		this.waitsForMemory = false;
		deliver();
		keepUnread();
	}

	/* Delivery to the service. */

	private void deliver() {
		if (this.delivering) {
			return;
		}
		this.delivering = true;
		Context before = this.context.attach();
		try {
			boolean more = true;
			while (more) {
				more = deliverNext();
			}
		}
		finally {
			this.context.detach(before);
			this.delivering = false;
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
		if (this.halfClosed || this.waitsForMemory || !this.reader.hasNext()) {
			return false;
		}
		if (single && this.messageSeen) {
			if (this.method.isUnary()) {
				return false;
			}
			refuse(TOO_MANY_REQUESTS);
			return true;
		}
		if (this.requested == 0) {
			return false;
		}
		if (this.method.isUnary() && !isAdmitted()) {
			this.waitsForMemory = true;
			return false;
		}
		if (!this.reader.next()) {
			refuse(this.reader.refusal());
			return true;
		}
		if (this.method.isUnary()) {
			// The request is in memory until the call ends.
			hold(this.reader.length());
		}
		Q message = parse();
		if (message != null) {
			this.requested--;
			this.messageSeen = true;
			this.counted.received(message);
			target.onMessage(message);
		}
		return true;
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

	/** The half-close of a unary call follows its message immediately. */
	private boolean deliverHalfClose(ServerCall.Listener<Q> target) {
		boolean due = (this.method.isUnary() && this.messageSeen) || (this.bodyEnded && !this.reader.hasNext());
		if (this.halfClosed || this.waitsForMemory || !due) {
			return false;
		}
		MethodDescriptor.MethodType type = this.method.descriptor().getType();
		if (type == MethodDescriptor.MethodType.UNARY && !this.messageSeen) {
			refuse(UnreadableMessage.missing(this.reader.hasRest()));
		}
		else if (type != MethodDescriptor.MethodType.UNARY && this.reader.hasRest()) {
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
		endWith((failure instanceof OutOfMemoryError) ? OUT_OF_MEMORY : UNEXPECTED);
	}

	/** Ends the call instead of the service, to which it looks cancelled. */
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

	/** Whether the calling thread is the event loop. Thread-safe. */
	boolean isOnEventLoop() {
		return isOwnThread();
	}

	/** Counts the memory that is used for all clients. Thread-safe. */
	MemoryBudget memory() {
		return connection().budget();
	}

	/** Runs a task on the event loop. Thread-safe. */
	void handOver(Handoff step, int bytes) {
		submit(step, bytes);
	}

	void setCompression(String name) {
		this.encoder.setCompression(name);
	}

	void setMessageCompression(boolean enabled) {
		this.encoder.setEnabled(enabled);
	}

	/** Encodes a message, on the thread of the service. */
	Object encode(S message) {
		return this.encoder.encode(this.method.descriptor(), message);
	}

	/** The size of an encoded message, including its prefix. */
	static int size(Object encoded) {
		return (encoded instanceof MessageLite message) ? MessageReader.PREFIX_BYTES + message.getSerializedSize()
				: ((byte[]) encoded).length;
	}

	void perform(ServiceCall.Kind kind, Object what, @Nullable Metadata metadata) {
		if (this.closing) {
			return;
		}
		switch (kind) {
			case REQUEST -> {
				this.requested = (int) Math.min(Integer.MAX_VALUE, (long) this.requested + (Integer) what);
				updateWindow();
				deliver();
				if (!this.delivering) {
					keepUnread();
				}
			}
			case READY -> {
				this.ready = true;
				deliver();
			}
			case HEADERS -> sendHeaders(this.encoder.encoding(), (Metadata) what);
			case MESSAGE -> sendEncoded(what);
			case CLOSE -> close((Status) what, Objects.requireNonNull(metadata));
			case FAILURE -> onFailure((Throwable) what);
		}
	}

	private void sendEncoded(Object encoded) {
		sendHeaders(this.encoder.encoding(), null);
		this.messageSent = true;
		int size = size(encoded);
		if (encoded instanceof MessageLite) {
			this.call.releasePart(size);
		}
		else {
			this.call.releaseMemory();
		}
		int at = beginData(size);
		if (at < 0) {
			send((encoded instanceof MessageLite message) ? payload(message, size - MessageReader.PREFIX_BYTES)
					: new BytesPayload((byte[]) encoded));
			return;
		}
		if (encoded instanceof MessageLite message) {
			writeMessage(message, size - MessageReader.PREFIX_BYTES, buffer(), at);
		}
		else {
			System.arraycopy((byte[]) encoded, 0, buffer(), at, size);
		}
		onSent(size);
	}

	private void close(Status status, Metadata trailers) {
		this.closing = true;
		boolean incomplete = status.isOk() && !this.messageSent
				&& this.method.descriptor().getType().serverSendsOneMessage();
		finish(incomplete ? Status.INTERNAL.withDescription("Completed without a response") : status, trailers);
	}

	/** How a call has ended. */
	private enum End {

		/** The call is running. */
		NONE,
		/** The response was sent. */
		COMPLETE,
		/** The call was cancelled. */
		CANCELLED,
		/** The end was delivered to the service. */
		DELIVERED

	}

}

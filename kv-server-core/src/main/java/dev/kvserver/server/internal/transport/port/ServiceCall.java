package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.transport.http2.EventLoopTask;

/**
 * A call as its service and the interceptors see it. As gRPC requires, any thread may use
 * it, but only one at a time. Operations are performed on the event loop in the order in
 * which they were invoked, and are ignored once the call has ended. The exception is
 * {@link #request}, which may be called concurrently and can overtake other operations.
 *
 * @param <Q> the request
 * @param <S> the response
 */
abstract sealed class ServiceCall<Q, S> extends ServerCall<Q, S> implements CallMemoryTracker
		permits SingleResponseCall, StreamingResponseCall {

	/** Marks that the memory was released. */
	private static final ResponseMemory RELEASED = ResponseMemory.uncounted(0);

	/** Several times the maximum length of a host name. */
	private static final int MAX_AUTHORITY_LENGTH = 1024;

	private final ServiceStream<Q, S> stream;

	private final String authority;

	private final GrpcMethod<Q, S> method;

	private final GrpcConnection connection;

	private final MessageEncoder encoder;

	/** The number of submitted operations that the event loop has not performed yet. */
	private final AtomicInteger steps = new AtomicInteger();

	/** The memory that is reserved for the response. */
	private final AtomicReference<@Nullable ResponseMemory> memory = new AtomicReference<>();

	private volatile boolean cancelled;

	/** Whether memory was reserved for the response. Confined to the event loop. */
	private boolean reserved;

	ServiceCall(ServiceStream<Q, S> stream, GrpcMethod<Q, S> method, GrpcConnection connection) {
		this.stream = stream;
		this.method = method;
		this.connection = connection;
		this.encoder = new MessageEncoder(stream.head());
		String sent = stream.head().authority();
		this.authority = sent.substring(0, Math.min(sent.length(), MAX_AUTHORITY_LENGTH));
	}

	final ServiceStream<Q, S> stream() {
		return this.stream;
	}

	@Override
	public final void request(int messages) {
		Runnable operation = () -> this.stream.request(messages);
		if (this.stream.inEventLoop()) {
			// Run ahead of queued responses. Otherwise later calls on this connection
			// would overtake this call's next message.
			performNow(operation);
		}
		else {
			performLater(operation, 0);
		}
	}

	/**
	 * Encodes the message on the service's thread, unless encoding is cheap enough for
	 * the event loop.
	 */
	@Override
	public final void sendMessage(S message) {
		if (this.cancelled) {
			return;
		}
		Object encoded;
		try {
			encoded = this.encoder.encode(this.method.descriptor(), message);
		}
		catch (Throwable ex) {
			fail(ex);
			return;
		}
		sendEncoded(encoded);
	}

	/** Sends a value that {@link MessageEncoder#encode} has returned. */
	abstract void sendEncoded(Object encoded);

	/** Called on the event loop when message bytes have been sent. */
	abstract void onSent(int bytes);

	/** The compression of messages, {@code null} for none. */
	final @Nullable String encoding() {
		return this.encoder.encoding();
	}

	/** Ends the call because its service has failed. */
	final void fail(Throwable failure) {
		perform(() -> this.stream.onFailure(failure), 0);
	}

	/**
	 * Performs an operation on the event loop. It runs immediately if the caller is on
	 * the event loop and no earlier operation is waiting.
	 * @param operation the operation
	 * @param bytes the memory that the operation uses while it waits
	 */
	final void perform(Runnable operation, int bytes) {
		if (this.steps.get() == 0 && this.stream.inEventLoop()) {
			performNow(operation);
		}
		else {
			performLater(operation, bytes);
		}
	}

	private void performNow(Runnable operation) {
		if (!this.stream.isClosing()) {
			operation.run();
		}
	}

	/** Performs an operation after the current task of the event loop. */
	final void performLater(Runnable operation, int bytes) {
		this.steps.incrementAndGet();
		this.stream.submit(new Step(operation), bytes);
	}

	/**
	 * Passes a message to the connection. From then on, the connection accounts for the
	 * message's encoded size. Called on the event loop.
	 */
	final void write(Object encoded) {
		ResponseMemory taken = this.memory.get();
		this.reserved = taken != null && MessageEncoder.size(encoded) > ResponseMemory.FREE_BYTES;
		if (taken != null && encoded instanceof MessageLite) {
			// Release only a part: the message's objects are needed until it is encoded.
			taken.releasePart(MessageEncoder.size(encoded));
		}
		else if (taken != null) {
			releaseMemory();
		}
		this.stream.sendMessage(encoded);
	}

	/**
	 * Holds memory for the response. If the call has already ended, the memory is
	 * released immediately, since nothing else would release it.
	 */
	@Override
	public final void hold(ResponseMemory taken) {
		if (!this.memory.compareAndSet(null, taken)) {
			taken.release();
		}
	}

	/**
	 * Releases the memory of the response. Memory that is passed to {@link #hold} later
	 * is released immediately. Called on the event loop.
	 */
	final void releaseMemory() {
		ResponseMemory taken = this.memory.getAndSet(RELEASED);
		if (taken != null) {
			taken.release();
		}
	}

	/** Whether responses are only created after waiting for room in the budget. */
	boolean isBackpressured() {
		return this.reserved;
	}

	@Override
	public final MemoryAccount account() {
		return this.stream.account();
	}

	@Override
	public final CallMemory memory() {
		return this.stream;
	}

	@Override
	public final boolean isCancelled() {
		return this.cancelled;
	}

	void setCancelled() {
		this.cancelled = true;
	}

	@Override
	public final void setMessageCompression(boolean enabled) {
		this.encoder.setEnabled(enabled);
	}

	@Override
	public final void setCompression(String compressor) {
		this.encoder.setCompression(compressor);
	}

	@Override
	public final MethodDescriptor<Q, S> getMethodDescriptor() {
		return this.method.descriptor();
	}

	@Override
	public final Attributes getAttributes() {
		return this.connection.attributes();
	}

	@Override
	public final String getAuthority() {
		return this.authority;
	}

	@Override
	public final SecurityLevel getSecurityLevel() {
		return this.connection.securityLevel();
	}

	/** An operation that has been submitted to the event loop. */
	private final class Step extends EventLoopTask {

		private final Runnable operation;

		Step(Runnable operation) {
			this.operation = operation;
		}

		@Override
		protected void run() {
			ServiceCall.this.steps.decrementAndGet();
			performNow(this.operation);
		}

		@Override
		protected void abort(Throwable failure) {
			ServiceCall.this.stream.onFailure(failure);
		}

	}

}

package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.server.internal.service.rpc.ResponseHolder;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.transport.http2.Handoff;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call as its service and the interceptors see it. As gRPC requires, any thread may use
 * it, but only one at a time. All operations are performed on the event loop in their
 * order, and ignored after the end of the call.
 *
 * @param <Q> the request
 * @param <S> the response
 */
final class ServiceCall<Q, S> extends ServerCall<Q, S> implements ResponseHolder {

	private static final int READY_BYTES = 32 << 10;

	/** Marks that the memory was released. */
	private static final ResponseMemory RELEASED = ResponseMemory.uncounted(0);

	private final ServiceStream<Q, S> stream;

	private final GrpcMethod<Q, S> method;

	private final GrpcConnection connection;

	/** The operations of other threads that the event loop has not performed yet. */
	private final AtomicInteger steps = new AtomicInteger();

	/** Bytes that were not sent yet. */
	private final AtomicInteger unsent = new AtomicInteger();

	/** Reserved for the response. */
	private final AtomicReference<@Nullable ResponseMemory> memory = new AtomicReference<>();

	/** Whether the call becomes ready when there is memory. */
	private final AtomicBoolean waiting = new AtomicBoolean();

	/** Whether the call becomes ready when all messages are sent. */
	private volatile boolean unsentRefused;

	private volatile int readyBytes = READY_BYTES;

	private volatile boolean cancelled;

	private volatile boolean closed;

	ServiceCall(ServiceStream<Q, S> stream, GrpcMethod<Q, S> method, GrpcConnection connection) {
		this.stream = stream;
		this.method = method;
		this.connection = connection;
	}

	@Override
	public void request(int messages) {
		perform(Kind.REQUEST, messages, null, 0);
	}

	@Override
	public void sendHeaders(Metadata headers) {
		perform(Kind.HEADERS, headers, null, 0);
	}

	@Override
	public void sendMessage(S message) {
		Object encoded;
		try {
			encoded = this.stream.encode(message);
		}
		catch (Throwable ex) {
			perform(Kind.FAILURE, ex, null, 0);
			return;
		}
		int bytes = ServiceStream.size(encoded);
		this.unsent.addAndGet(bytes);
		perform(Kind.MESSAGE, encoded, null, bytes);
	}

	@Override
	public void close(Status status, Metadata trailers) {
		this.closed = true;
		perform(Kind.CLOSE, status, trailers, 0);
	}

	/** Performs an operation, at once if no earlier one is waiting. */
	private void perform(Kind kind, Object what, @Nullable Metadata metadata, int bytes) {
		if (this.steps.get() == 0 && this.stream.isOnEventLoop()) {
			this.stream.perform(kind, what, metadata);
			return;
		}
		performLater(kind, what, metadata, bytes);
	}

	private void performLater(Kind kind, Object what, @Nullable Metadata metadata, int bytes) {
		this.steps.incrementAndGet();
		this.stream.handOver(new Step(kind, what, metadata), bytes);
	}

	@Override
	public boolean isReady() {
		int bytes = this.unsent.get();
		return !this.closed && !this.cancelled && bytes < this.readyBytes
				&& (this.readyBytes <= READY_BYTES || hasMemory(bytes));
	}

	/**
	 * Services that want more to be on its way can send large messages on many streams at
	 * once. If memory is short, they have to wait until the last message was sent, and
	 * otherwise until there is memory.
	 */
	private boolean hasMemory(int unsentBytes) {
		MemoryBudget budget = this.stream.memory();
		if (budget.bytes() < budget.bytesMax() / 4) {
			return true;
		}
		if (unsentBytes > 0) {
			this.unsentRefused = true;
			// It may have been sent before the flag was set.
			return this.unsent.get() == 0 && hasMemory(0);
		}
		if (budget.bytes() < budget.bytesMax()) {
			return true;
		}
		if (this.waiting.compareAndSet(false, true)) {
			budget.whenFree(1, () -> {
				budget.release(1);
				this.waiting.set(false);
				performLater(Kind.READY, this, null, 0);
			});
		}
		return false;
	}

	@Override
	public void setOnReadyThreshold(int bytes) {
		this.readyBytes = bytes;
	}

	/** Counts sent bytes; returns whether the call becomes ready again. */
	boolean sent(int bytes) {
		int left = this.unsent.addAndGet(-bytes);
		if (left == 0 && this.unsentRefused) {
			this.unsentRefused = false;
			return true;
		}
		return left < this.readyBytes && left + bytes >= this.readyBytes;
	}

	/**
	 * Memory for a call that has ended is released, since nothing else would release it.
	 */
	@Override
	public void hold(ResponseMemory taken) {
		if (!this.memory.compareAndSet(null, taken)) {
			taken.release();
		}
	}

	/**
	 * Releases the memory of the response except for its encoded size, which the
	 * connection counts. Called on the event loop.
	 */
	void releasePart(int encodedBytes) {
		ResponseMemory taken = this.memory.get();
		if (taken != null) {
			taken.releasePart(encodedBytes);
		}
	}

	/**
	 * Releases the memory of the response, also if it is reserved later. Called on the
	 * event loop.
	 */
	void releaseMemory() {
		ResponseMemory taken = this.memory.getAndSet(RELEASED);
		if (taken != null) {
			taken.release();
		}
	}

	@Override
	public boolean isCancelled() {
		return this.cancelled;
	}

	void setCancelled() {
		this.cancelled = true;
	}

	@Override
	public void setMessageCompression(boolean enabled) {
		this.stream.setMessageCompression(enabled);
	}

	@Override
	public void setCompression(String compressor) {
		this.stream.setCompression(compressor);
	}

	@Override
	public MethodDescriptor<Q, S> getMethodDescriptor() {
		return this.method.descriptor();
	}

	@Override
	public Attributes getAttributes() {
		return this.connection.attributes();
	}

	@Override
	public String getAuthority() {
		return this.stream.head().authority();
	}

	@Override
	public SecurityLevel getSecurityLevel() {
		return this.connection.securityLevel();
	}

	/** The operations of a service. */
	enum Kind {

		/** Requests messages. */
		REQUEST,
		/** Reports that the call may be ready again. */
		READY,
		/** Sends headers. */
		HEADERS,
		/** Sends a message. */
		MESSAGE,
		/** Ends the call. */
		CLOSE,
		/** Reports that a message cannot be encoded. */
		FAILURE

	}

	/** An operation of another thread. */
	private final class Step extends Handoff {

		private final Kind kind;

		private final Object what;

		private final @Nullable Metadata metadata;

		Step(Kind kind, Object what, @Nullable Metadata metadata) {
			this.kind = kind;
			this.what = what;
			this.metadata = metadata;
		}

		@Override
		protected void run() {
			ServiceCall.this.steps.decrementAndGet();
			ServiceCall.this.stream.perform(this.kind, this.what, this.metadata);
		}

		@Override
		protected void abort(Throwable failure) {
			ServiceCall.this.stream.onFailure(failure);
		}

	}

}

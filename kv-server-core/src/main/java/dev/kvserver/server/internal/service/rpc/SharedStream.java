package dev.kvserver.server.internal.service.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A stream that one thread may close while its service is sending on another. Everything
 * after the first status is dropped, since gRPC would otherwise throw an exception on the
 * service's thread. Thread-safe.
 *
 * @param <Q> the request
 * @param <A> the response
 */
public class SharedStream<Q, A> extends SimpleForwardingServerCall<Q, A> {

	/** Changed under the lock, so that no message is sent during or after the close. */
	private volatile boolean closed;

	/** Whether a status was passed on, or is being passed on. Guarded by this. */
	private boolean hasStatus;

	public SharedStream(ServerCall<Q, A> call) {
		super(call);
	}

	/** Whether a thread has begun to close the stream. */
	public final boolean isClosed() {
		return this.closed;
	}

	@Override
	public synchronized void sendHeaders(Metadata headers) {
		if (!this.closed) {
			super.sendHeaders(headers);
		}
	}

	@Override
	public synchronized void sendMessage(A message) {
		if (!this.closed) {
			super.sendMessage(message);
		}
	}

	@Override
	public void close(Status status, Metadata trailers) {
		if (!beginClose()) {
			return;
		}
		try {
			// The transport may call the service at once, which takes its own locks.
			super.close(status, trailers);
		}
		catch (RuntimeException ex) {
			// An interceptor has failed, so the client still waits for a status.
			synchronized (this) {
				this.hasStatus = false;
			}
			throw ex;
		}
	}

	/**
	 * Stops all messages.
	 * @return {@code true} to the first caller, which must then close the delegate
	 * without holding the lock
	 */
	protected final synchronized boolean beginClose() {
		boolean first = !this.hasStatus;
		this.hasStatus = true;
		this.closed = true;
		return first;
	}

}

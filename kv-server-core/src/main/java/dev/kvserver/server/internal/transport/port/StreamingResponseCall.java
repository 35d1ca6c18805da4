package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call with a stream of responses. Each response is sent immediately. The call is ready
 * for more as long as its client keeps up and the server has memory.
 *
 * @param <Q> the request
 * @param <S> the response
 */
final class StreamingResponseCall<Q, S> extends ServiceCall<Q, S> {

	private static final int READY_BYTES = 32 << 10;

	private static final int DRAINED_BYTES = 1 << 10;

	/** Bytes that were not sent yet. */
	private final AtomicInteger unsent = new AtomicInteger();

	/** Whether the call is waiting for free memory before it becomes ready. */
	private final AtomicBoolean waiting = new AtomicBoolean();

	/**
	 * Whether the call is waiting for all its messages to be sent before it becomes
	 * ready.
	 */
	private volatile boolean unsentRefused;

	private volatile int readyBytes = READY_BYTES;

	private volatile boolean closed;

	private volatile MemoryBudget.@Nullable Waiter waiter;

	StreamingResponseCall(ServiceStream<Q, S> stream, GrpcMethod<Q, S> method, GrpcConnection connection) {
		super(stream, method, connection);
	}

	@Override
	public void sendHeaders(Metadata headers) {
		String encoding = encoding();
		perform(() -> stream().sendHeaders(encoding, headers), 0);
	}

	@Override
	void sendEncoded(Object encoded) {
		String encoding = encoding();
		int bytes = MessageEncoder.size(encoded);
		this.unsent.addAndGet(bytes);
		perform(() -> {
			stream().sendHeaders(encoding, null);
			write(encoded);
		}, bytes);
	}

	@Override
	public void close(Status status, Metadata trailers) {
		this.closed = true;
		perform(() -> stream().close(status, trailers), 0);
	}

	@Override
	public boolean isReady() {
		int bytes = this.unsent.get();
		return !this.closed && !isCancelled() && bytes < this.readyBytes
				&& (this.readyBytes <= READY_BYTES || hasMemory(bytes));
	}

	/**
	 * Applies backpressure to services that have raised their ready threshold, since they
	 * can send large messages on many streams at once. If memory is short, a stream is
	 * only ready when its previous messages have been sent and the budget has room.
	 */
	private boolean hasMemory(int unsentBytes) {
		MemoryBudget budget = stream().responses();
		if (budget.bytes() < budget.maxBytes() / 4) {
			return true;
		}
		if (unsentBytes > 0) {
			this.unsentRefused = true;
			// The last message may have been sent before the flag was set.
			return this.unsent.get() == 0 && hasMemory(0);
		}
		// Clients that keep up may overdraw the budget, so that slow clients do not block
		// them.
		if (stream().isBehind() ? !budget.isUsedUp() : !budget.isOverdrawn()) {
			return true;
		}
		if (this.waiting.compareAndSet(false, true)) {
			this.waiter = budget.whenFree(1, () -> {
				budget.release(1);
				this.waiting.set(false);
				performLater(stream()::ready, 0);
			});
			if (isCancelled()) {
				stopWaiting();
			}
		}
		return false;
	}

	@Override
	public boolean isDrained() {
		return !this.closed && !isCancelled() && this.unsent.get() < DRAINED_BYTES;
	}

	@Override
	void setCancelled() {
		super.setCancelled();
		stopWaiting();
	}

	private void stopWaiting() {
		MemoryBudget.Waiter last = this.waiter;
		if (last != null) {
			last.cancel();
		}
	}

	@Override
	boolean isBackpressured() {
		return this.readyBytes > READY_BYTES;
	}

	@Override
	public void setOnReadyThreshold(int bytes) {
		this.readyBytes = bytes;
	}

	@Override
	void onSent(int bytes) {
		int left = this.unsent.addAndGet(-bytes);
		if (left == 0 && this.unsentRefused) {
			this.unsentRefused = false;
			stream().ready();
		}
		else if (left < this.readyBytes && left + bytes >= this.readyBytes) {
			stream().ready();
		}
	}

}

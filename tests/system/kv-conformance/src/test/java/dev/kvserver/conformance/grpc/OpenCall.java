package dev.kvserver.conformance.grpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call that may take long. It can be checked and canceled while it is running. Any
 * thread may use it.
 */
public final class OpenCall {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	/** Guarded by this. */
	private final List<Message> messages = new ArrayList<>();

	private final Call what;

	private final ClientCall<Message, Message> call;

	/** Guarded by this. */
	private @Nullable Outcome outcome;

	private OpenCall(Connection connection, Call what) {
		this.what = what;
		this.call = connection.channel().newCall(Connection.untyped(what.method()), CallOptions.DEFAULT);
	}

	/**
	 * Sends all requests of a call without a deadline, and returns immediately.
	 * @param connection the connection
	 * @param what the call
	 * @return the running call
	 */
	public static OpenCall start(Connection connection, Call what) {
		OpenCall open = new OpenCall(connection, what);
		open.call.start(open.new Answers(), new Metadata());
		open.call.request(Integer.MAX_VALUE);
		what.requests().forEach(open.call::sendMessage);
		open.call.halfClose();
		return open;
	}

	public void cancel() {
		this.call.cancel("no longer wanted", null);
	}

	public Call what() {
		return this.what;
	}

	/**
	 * Whether the call has ended.
	 * @return {@code true} if it has ended
	 */
	public synchronized boolean isOver() {
		return this.outcome != null;
	}

	/**
	 * Blocks until the call has ended, up to a timeout.
	 * @param patience the timeout
	 * @return whether the call has ended
	 */
	public boolean isOver(Duration patience) {
		return await(() -> this.outcome != null, patience);
	}

	/**
	 * Blocks until the call has ended.
	 * @return the outcome
	 * @throws AssertionError if it takes too long
	 */
	public synchronized Outcome awaitEnd() {
		await("an end", () -> this.outcome != null);
		return Objects.requireNonNull(this.outcome);
	}

	/**
	 * Blocks until the call has received this many responses.
	 * @param count the number of responses
	 * @return all responses so far, with the oldest first
	 * @throws AssertionError if it takes too long, or the call ends before
	 */
	public synchronized List<Message> awaitMessages(int count) {
		await(count + " messages", () -> this.messages.size() >= count || this.outcome != null);
		if (this.messages.size() < count) {
			throw new AssertionError(this.what + " has ended: " + this.outcome);
		}
		return List.copyOf(this.messages);
	}

	private synchronized void await(String awaited, BooleanSupplier condition) {
		if (!await(condition, TIMEOUT)) {
			throw new AssertionError(this.what + " waits in vain for " + awaited + "; has " + this.messages);
		}
	}

	private synchronized boolean await(BooleanSupplier condition, Duration timeout) {
		long deadline = System.nanoTime() + timeout.toNanos();
		try {
			while (!condition.getAsBoolean()) {
				long nanosLeft = deadline - System.nanoTime();
				if (nanosLeft <= 0) {
					return false;
				}
				TimeUnit.NANOSECONDS.timedWait(this, nanosLeft);
			}
			return true;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	private synchronized void receive(Message message) {
		this.messages.add(message);
		notifyAll();
	}

	private synchronized void end(Status status) {
		this.outcome = Outcome.of(this.messages, status);
		notifyAll();
	}

	/** Called by the threads of the channel. */
	private final class Answers extends ClientCall.Listener<Message> {

		@Override
		public void onMessage(Message message) {
			receive(message);
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			end(status);
		}

	}

}

package dev.kvserver.server.internal.transport.http2;

import java.util.function.Consumer;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.netty.handler.codec.http2.Http2Error;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A request and its response. Subclasses implement the protocol above HTTP/2. Unless
 * stated otherwise, all methods are called on the connection's event loop.
 * <p>
 * Response data that exceeds the client's flow-control window is queued here. The stream
 * only ends after the queued data has been sent.
 */
public abstract class Http2Stream extends EventLoopTask implements MemoryAccount.Owner {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(Http2Stream.class));

	/**
	 * The maximum number of bytes that one part of a body counts toward the eviction
	 * limit. Larger parts are only created after waiting for room in the memory budget.
	 */
	private static final int MAX_EXCESS_BYTES = 4 << 20;

	private final Http2Connection connection;

	private final MemoryAccount account;

	private final int id;

	/** The client's flow-control window. */
	int sendWindow;

	/** How much the client may still send. */
	int receiveWindow;

	/** The number of bytes received after the response was complete. */
	int uselessBytes;

	/**
	 * The number of body bytes that are still expected, or -1 if the request did not
	 * declare its length.
	 */
	long missingBytes;

	/** The memory of the response, counted in {@link OutboundMemory}. */
	int responseBytes;

	/** The response bytes that exceed the budget and count toward the eviction limit. */
	private int excessBytes;

	/** The number of response bytes sent since the watchdog's last check. */
	int sentBytes;

	/** Whether a part of the response's body was sent. */
	boolean hasSent;

	/** The memory used by request data that is waiting to be processed. */
	private long unreadBytes;

	/** Whether data has arrived since the watchdog's last check. */
	boolean hasReceived;

	/** How long the client has been reading the response too slowly. */
	int stalledSeconds;

	/** The deadline as a {@code System.nanoTime()} value, or 0 for none. */
	long deadlineNanos;

	/** How long the stream has held memory for a request that has not been parsed yet. */
	int incompleteSeconds;

	boolean remoteEnded;

	/** Whether the response ends once the queued data has been sent. */
	boolean finishing;

	/** Volatile, since other threads check it to avoid needless work. */
	private volatile boolean over;

	/** Whether the client has caused the end of the stream. */
	private boolean clientFault;

	@Nullable Payload firstPayload;

	@Nullable Payload lastPayload;

	/** Whether the stream is in the connection's send queue. */
	boolean queued;

	@Nullable Http2Stream nextQueued;

	@Nullable Http2Stream previousQueued;

	/** Creates a stream. It is not open until {@link #onOpen()} is called. */
	@SuppressWarnings("this-escape") // not evicted before it is open
	protected Http2Stream(Http2Connection connection, int id) {
		this.connection = connection;
		this.id = id;
		this.account = connection.account().newStream(id, this);
	}

	final int id() {
		return this.id;
	}

	/*
	 * All callbacks are called by these methods, so that a failure only ends one stream.
	 */

	final void fire(Consumer<Http2Stream> callback) {
		try {
			callback.accept(this);
		}
		catch (Throwable ex) {
			abort(ex);
		}
	}

	final void receive(byte[] in, int from, int length) {
		try {
			onData(in, from, length);
		}
		catch (Throwable ex) {
			abort(ex);
		}
	}

	@Override
	protected final void abort(Throwable failure) {
		try {
			onFailure(failure);
		}
		catch (Throwable ex) {
			failWith(ex);
		}
	}

	final void failWith(Throwable failure) {
		try {
			FAILURES.report("A request failed unexpectedly", failure);
			reset(Http2Error.INTERNAL_ERROR);
		}
		catch (Throwable ex) {
			// Abort the connection, or the client would wait forever for a response.
			this.connection.abort(ex);
		}
	}

	/** Called when the head of the request has arrived. */
	protected abstract void onOpen();

	/**
	 * Called when a part of the request's body has arrived.
	 * @param in the buffer, only valid during the call
	 * @param from the index of the first byte
	 * @param length the number of bytes, above 0
	 */
	protected abstract void onData(byte[] in, int from, int length);

	/** Called when the request is complete. */
	protected abstract void onEnd();

	/**
	 * Called if the stream ends before the response is complete. Nothing can be sent any
	 * more.
	 */
	protected abstract void onCancelled();

	/**
	 * Called when the deadline has passed. The stream is reset unless this method ends
	 * it.
	 */
	protected void onDeadline() {
		// The client detects the timeout itself.
	}

	/**
	 * Handles an exception thrown by this class or by code that it calls. Ends this
	 * stream without affecting other streams.
	 * @param failure any exception or error
	 */
	protected void onFailure(Throwable failure) {
		failWith(failure);
	}

	/** Runs on the event loop after this stream was submitted as a task. */
	@Override
	protected void run() {
		// Never submitted by default.
	}

	/** Called when the whole response was sent. */
	protected void onFinished() {
		// Nothing to do.
	}

	/** Called when queued data has been sent. */
	protected void onSent(int bytes) {
		// Nothing to do.
	}

	/**
	 * Called when the stream is evicted because clients retain too much memory. Not
	 * called if a part of the response is waiting to be sent. The stream is reset unless
	 * this method ends it.
	 */
	protected void onEvicted() {
		// The reset is all that the client gets.
	}

	/** Whether the response was only created after waiting for room in the budget. */
	protected boolean isBackpressured() {
		return false;
	}

	@Override
	public final void evict() {
		this.connection.streams().evict(this);
	}

	/** The account for memory that is retained until this stream ends. Thread-safe. */
	public final MemoryAccount account() {
		return this.account;
	}

	/**
	 * Whether the stream can process more of the request's body. While it cannot, it
	 * sends no window updates, so the client can only use up its remaining window.
	 */
	protected boolean isReading() {
		return true;
	}

	/**
	 * The budget from which this stream has reserved memory for a request that has not
	 * been parsed yet.
	 * @return {@code null} if there is no such request
	 */
	protected @Nullable MemoryBudget reservedIn() {
		return null;
	}

	/** Starts to measure how long a request with reserved memory takes to arrive. */
	protected final void watchRequest() {
		this.incompleteSeconds = 0;
		this.connection.watchdog().watchProgress();
	}

	/** Adds the trailers of the response. */
	protected void writeTrailers(HpackEncoder fields) {
		// None.
	}

	/** The connection. Thread-safe. */
	protected final Http2Connection connection() {
		return this.connection;
	}

	/**
	 * Whether nothing can be sent any more. Thread-safe.
	 * @return {@code true} after the end of the response or of the stream
	 */
	protected final boolean isOver() {
		return this.over;
	}

	final void setOver() {
		this.over = true;
	}

	/** Whether the calling thread is the connection's event loop. Thread-safe. */
	public final boolean inEventLoop() {
		return this.connection.worker().inEventLoop();
	}

	/**
	 * Runs a task on the connection's event loop. Thread-safe.
	 * @param task the task
	 * @param bytes the memory that the task uses until it runs
	 */
	public final void submit(EventLoopTask task, int bytes) {
		this.connection.worker().submit(task, bytes);
	}

	/**
	 * Starts the head of the response.
	 * @return the encoder for its fields, which {@link #sendHeaders()} sends
	 */
	protected final HpackEncoder beginHeaders() {
		return this.connection.output().beginHeaders();
	}

	/** Sends the fields that were added since {@link #beginHeaders()}. */
	protected final void sendHeaders() {
		this.connection.output().headers(this.id, false);
	}

	/**
	 * Starts a DATA frame for a part of the body, if the part fits into one frame and can
	 * be sent now.
	 * @param bytes the size of the part, above 0
	 * @return the index in {@link #buffer()} where the caller must write the part
	 * immediately, or -1 if the part cannot be sent now
	 */
	protected final int beginData(int bytes) {
		return this.connection.output().beginData(this, bytes);
	}

	/** Where to write after {@link #beginData}. */
	protected final byte[] buffer() {
		return this.connection.output().buffer();
	}

	/** Sends a part of the body when there is room for it. */
	protected final void send(Payload payload) {
		this.connection.output().send(this, payload);
	}

	/** Ends the response once all queued data has been sent. */
	protected final void finish() {
		this.connection.streams().finish(this);
	}

	/**
	 * Resets the stream immediately, and discards any queued data.
	 * @param error the error code for the client
	 */
	protected final void reset(Http2Error error) {
		if (!this.over) {
			this.connection.streams().reset(this, error);
		}
	}

	/**
	 * Marks the client as the cause of the stream's end. The connection is closed if too
	 * many streams end this way.
	 */
	protected final void markClientFault() {
		this.clientFault = true;
	}

	final boolean isClientFault() {
		return this.clientFault;
	}

	/**
	 * Sets the deadline of the request.
	 * @param nanos the deadline as a {@code System.nanoTime()} value
	 */
	public final void setDeadline(long nanos) {
		this.deadlineNanos = (nanos != 0) ? nanos : 1;
		this.connection.deadlines().add(this.deadlineNanos);
	}

	/** Counts response bytes. Bytes that exceed the budget can cause an eviction. */
	final void holdResponse(int bytes) {
		this.responseBytes += bytes;
		this.account.inTransit(bytes);
		int excess = 0;
		if (bytes < 0) {
			excess = Math.max(bytes, -this.excessBytes);
		}
		else if (!isBackpressured() && this.connection.budget().isOverdrawn()) {
			excess = Math.min(bytes, MAX_EXCESS_BYTES);
		}
		this.excessBytes += excess;
		this.account.keep(excess);
		this.connection.memory().add(bytes);
	}

	/**
	 * Records how much memory is used by request data that is waiting to be processed.
	 * @param bytes the new total, which replaces the previous value
	 */
	protected final void setUnread(long bytes) {
		long more = (this.over ? 0 : bytes) - this.unreadBytes;
		this.unreadBytes += more;
		this.account.keep(more);
		this.connection.window().addUnread(more);
	}

	/**
	 * Whether the initial stream window is currently narrowed, so that only small
	 * requests fit into it.
	 */
	protected final boolean hasNarrowWindow() {
		return this.connection.window().isNarrow();
	}

	final void releaseHeld() {
		setUnread(0);
		if (this.responseBytes != 0) {
			holdResponse(-this.responseBytes);
		}

	}

	/** Sends a window update if more of the body can be processed. */
	protected final void updateWindow() {
		this.connection.streams().returnWindow(this);
	}

}

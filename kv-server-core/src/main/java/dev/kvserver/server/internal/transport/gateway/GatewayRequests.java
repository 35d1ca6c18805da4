package dev.kvserver.server.internal.transport.gateway;

import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.extension.HttpBody;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests from a body on demand. For methods without request streaming,
 * everything after the first request is ignored. Not thread-safe.
 */
final class GatewayRequests {

	private static final Logger logger = LoggerFactory.getLogger(GatewayRequests.class);

	/** Smaller requests are read even if the memory budget is exhausted. */
	private static final int SMALL_BYTES = 1 << 10;

	/** How long an incomplete request can block memory that others wait for. */
	static final int STALLED_SECONDS_MAX = 5;

	private final HttpBody body;

	private final Message prototype;

	private final JsonSplitter splitter;

	private final boolean stream;

	private boolean reading;

	/** Whether the rest of the body is ignored. */
	private boolean ended;

	private final MemoryBudget memory;

	/**
	 * The counted memory of the incomplete request. For calls with a single request, the
	 * connection counts the body.
	 */
	private int takenBytes;

	/** When the waiting part exceeded the size of a small request, or was read last. */
	private long largeNanos;

	/** Whether the memory budget was exhausted. */
	private boolean outOfMemory;

	private boolean closed;

	/**
	 * Creates a reader.
	 * @param body the body
	 * @param prototype an empty request
	 * @param maxBytes the maximum size of a request in JSON
	 * @param stream whether the method has request streaming
	 * @param memory counts the memory of incomplete requests
	 */
	GatewayRequests(HttpBody body, Message prototype, int maxBytes, boolean stream, MemoryBudget memory) {
		this.body = body;
		this.prototype = prototype;
		this.splitter = new JsonSplitter(maxBytes);
		this.stream = stream;
		this.memory = memory;
	}

	/** Whether the method has request streaming. */
	boolean isStream() {
		return this.stream;
	}

	/** Whether there are no more requests. */
	boolean isComplete() {
		return (this.ended || this.splitter.hasFailed()) && !this.splitter.hasObject();
	}

	/** Whether {@link #single()} can be called. */
	boolean hasSingle() {
		return this.ended || this.splitter.hasObject();
	}

	/** Whether a request exceeds the maximum size. */
	boolean isTooLarge() {
		return this.splitter.isTooLarge();
	}

	/**
	 * Reads a part of the body, unless a read is in progress or the body has ended.
	 * @param executor runs the callback
	 * @param then called after the part was added
	 */
	void read(PartExecutor executor, Runnable then) {
		if (this.reading || this.ended || this.splitter.hasFailed()) {
			return;
		}
		this.reading = true;
		this.body.read((piece, last) -> executor.run(piece.size(), () -> {
			this.reading = false;
			if (!this.closed) {
				this.splitter.add(piece, last);
				this.outOfMemory = this.stream && !count();
				this.ended = last || isTooLarge() || this.outOfMemory || this.splitter.hasFailed();
				then.run();
			}
		}));
	}

	private boolean count() {
		int bytes = this.splitter.waitingBytes();
		int more = bytes - this.takenBytes;
		if (more <= 0) {
			this.memory.release(-more);
		}
		else if (bytes <= SMALL_BYTES || this.splitter.hasObject()) {
			// Complete requests are processed next.
			this.memory.take(more);
		}
		else if (!this.memory.tryTake(more)) {
			return false;
		}
		if (bytes > SMALL_BYTES && this.takenBytes <= SMALL_BYTES) {
			this.largeNanos = System.nanoTime();
		}
		this.takenBytes = bytes;
		return true;
	}

	/** Whether the memory budget was exhausted by a request. */
	boolean isOutOfMemory() {
		return this.outOfMemory;
	}

	/** Whether a part of a large request was read. */
	boolean hasLargePart() {
		return this.takenBytes > SMALL_BYTES;
	}

	/**
	 * Whether an incomplete request has blocked memory for too long that others wait for.
	 */
	boolean isStalled() {
		return hasLargePart() && this.memory.waiting() > 0
				&& System.nanoTime() - this.largeNanos >= TimeUnit.SECONDS.toNanos(STALLED_SECONDS_MAX);
	}

	/** Releases the memory, and ignores the rest of the body. */
	void close() {
		this.closed = true;
		this.splitter.clear();
		this.memory.release(this.takenBytes);
		this.takenBytes = 0;
	}

	/** Runs tasks that process a part of a body. */
	@FunctionalInterface
	interface PartExecutor {

		/**
		 * Runs a task immediately or later.
		 * @param bytes the size of the part
		 * @param task the task
		 */
		void run(int bytes, Runnable task);

	}

	/**
	 * Returns the request of a method without request streaming. An empty body is an
	 * empty request.
	 * @throws StatusRuntimeException if the request is invalid
	 */
	Message single() {
		this.ended = true;
		if (isTooLarge()) {
			throw EtcdError.REQUEST_TOO_LARGE.status().asRuntimeException();
		}
		ByteString object = this.splitter.poll();
		this.splitter.clear();
		if (object == null && this.splitter.hasFailed()) {
			throw JsonRequest.NO_OBJECT.asRuntimeException();
		}
		return (object != null) ? JsonRequest.read(object, this.prototype) : this.prototype;
	}

	/**
	 * Returns the next request of a stream. As in etcd, an invalid request ends the
	 * stream.
	 * @return the request, or {@code null} if none is complete
	 */
	@Nullable Message next() {
		ByteString object = this.splitter.poll();
		if (object == null) {
			return null;
		}
		count();
		this.largeNanos = System.nanoTime();
		try {
			return JsonRequest.read(object, this.prototype);
		}
		catch (StatusRuntimeException ex) {
			logger.debug("An invalid request ends the stream", ex);
			this.ended = true;
			this.splitter.clear();
			count();
			return null;
		}
	}

}

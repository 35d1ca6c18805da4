package dev.kvserver.server.internal.transport.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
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

	/** The memory for a value of a parsed request. */
	private static final int VALUE_BYTES = 80;

	private final HttpBody body;

	private final Message prototype;

	private final JsonSplitter splitter;

	private final boolean stream;

	private boolean reading;

	/** Whether the rest of the body is ignored. */
	private boolean ended;

	private final MemoryAccount account;

	/**
	 * The memory that is counted here. For a stream, this is the incomplete request. For
	 * a single request, it is only the parsed objects, since the exchange counts the
	 * body.
	 */
	private long keptBytes;

	private boolean closed;

	private volatile long lastBytes;

	/**
	 * Creates a reader.
	 * @param body the body
	 * @param prototype an empty request
	 * @param maxBytes the maximum size of a request in JSON
	 * @param stream whether the method has request streaming
	 * @param account counts the memory of requests
	 */
	GatewayRequests(HttpBody body, Message prototype, int maxBytes, boolean stream, MemoryAccount account) {
		this.body = body;
		this.prototype = prototype;
		this.splitter = new JsonSplitter(maxBytes);
		this.stream = stream;
		this.account = account;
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
				count();
				this.ended = last || isTooLarge() || this.splitter.hasFailed();
				then.run();
			}
		}));
	}

	private void count() {
		if (this.stream) {
			keep(this.splitter.heapBytes());
		}
	}

	private void keep(long bytes) {
		long more = bytes - this.keptBytes;
		this.keptBytes = bytes;
		if (more != 0) {
			this.account.keep(more);
		}
	}

	/** Ignores the rest of the body. */
	void close() {
		this.closed = true;
		this.splitter.clear();
	}

	long keptBytes() {
		return this.keptBytes;
	}

	/** The memory of the request that was parsed last. Any thread. */
	long lastBytes() {
		return this.lastBytes;
	}

	private @Nullable ByteString poll() {
		long objectBytes = (long) VALUE_BYTES * this.splitter.objectValues();
		ByteString object = this.splitter.poll();
		if (object != null) {
			this.lastBytes = objectBytes + object.size();
		}
		return object;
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
		this.body.ignoreRest();
		if (isTooLarge()) {
			throw EtcdError.REQUEST_TOO_LARGE.status().asRuntimeException();
		}
		keep((long) VALUE_BYTES * this.splitter.objectValues());
		ByteString object = poll();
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
		ByteString object = poll();
		if (object == null) {
			return null;
		}
		count();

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

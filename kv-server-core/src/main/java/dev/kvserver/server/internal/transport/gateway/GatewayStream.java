package dev.kvserver.server.internal.transport.gateway;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.watch.ResponsePart;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call with streaming of requests or responses. Each message is sent immediately as a
 * line and as a chunk of its own, since some clients expect a message per chunk. Only a
 * message that the service sends in parts has several chunks. The HTTP response starts
 * with the first message, so that a call that fails earlier can report the error as an
 * HTTP status. All tasks run one at a time on threads of the gateway.
 *
 * @param <Q> the request
 * @param <S> the response
 */
class GatewayStream<Q, S> extends GatewayCall<Q, S> implements HttpStream {

	/**
	 * The call is not ready while more bytes than this wait for the conversion to JSON.
	 */
	private static final int MAX_WAITING_BYTES = 64 << 10;

	/*
	 * The text that is stripped from each part's JSON, so that the events of all parts
	 * form one array.
	 */

	private static final String BEFORE_EVENTS = "{\"result\":{\"events\":[";

	private static final String AFTER_EVENTS = "]}}\n";

	private final AtomicInteger waitingBytes = new AtomicInteger();

	private final AtomicBoolean waitsForMemory = new AtomicBoolean();

	private volatile MemoryBudget.@Nullable Waiter waiter;

	private volatile @Nullable HttpSink sink;

	// The fields below are only used by tasks of the executor.

	/** Lines that were sent before the connection was ready. */
	private final ArrayDeque<ByteString> early = new ArrayDeque<>();

	/** The memory that is counted for these lines. */
	private long earlyBytes;

	private boolean begun;

	/** Whether a response lacks its last part. */
	private boolean inLine;

	private boolean closed;

	GatewayStream(GatewayMethod<Q, S> method, ReceivedRequest request, MemoryAccount account) {
		super(method, request, account);
	}

	@Override
	@Nullable Executor newExecutor() {
		return jobs().tryStream(ended());
	}

	@Override
	void onStarted(ServerCall.Listener<Q> started) {
		started.onReady();
	}

	@Override
	public boolean isReady() {
		HttpSink current = this.sink;
		return this.waitingBytes.get() < MAX_WAITING_BYTES && (current == null || current.isWritable()) && hasMemory();
	}

	/** Applies backpressure, since many streams can get a large message at once. */
	private boolean hasMemory() {
		MemoryBudget budget = jobs().memory();
		if (!budget.isOverdrawn() || isCancelled()) {
			return true;
		}
		if (this.waitsForMemory.compareAndSet(false, true)) {
			this.waiter = budget.whenFree(1, () -> {
				budget.release(1);
				this.waitsForMemory.set(false);
				notifyListener(ServerCall.Listener::onReady);
			});

		}
		return false;
	}

	@Override
	public void sendMessage(S message) {
		if (isCancelled()) {
			return;
		}
		int bytes = method().size(message);
		this.waitingBytes.addAndGet(bytes);
		long counted = JSON_FACTOR * bytes;
		jobs().memory().take(counted);
		if (!execute(() -> convert(message, bytes, counted))) {
			jobs().memory().release(counted);
		}
	}

	private void convert(S message, int bytes, long counted) {
		try {
			if (!this.closed) {
				send(message);
			}
		}
		finally {
			this.earlyBytes += counted;
			if (this.sink != null || this.closed) {
				releaseEarly();
			}
		}
		int before = this.waitingBytes.getAndAdd(-bytes);
		if (before >= MAX_WAITING_BYTES && before - bytes < MAX_WAITING_BYTES) {
			ready();
		}
	}

	private void releaseEarly() {
		releaseAfterHandoff(this.earlyBytes);
		this.earlyBytes = 0;
	}

	private void send(S message) {
		try {
			write(message);
		}
		catch (Throwable ex) {
			// The service may have closed the call with a successful status.
			finish(Statuses.UNEXPECTED);
			throw ex;
		}
	}

	/** Converts a response or a part of one, and sends it. */
	void write(S message) {
		ByteString json = JsonText.of("{\"result\":", method().message(message), "}\n");
		if (message instanceof ResponsePart part) {
			this.inLine = !part.isLast();
			json = part.isFirst() ? json : ByteString.copyFromUtf8(",").concat(json.substring(BEFORE_EVENTS.length()));
			json = part.isLast() ? json : json.substring(0, json.size() - AFTER_EVENTS.length());
		}
		line(json);
		beginResponse();
	}

	private void line(ByteString bytes) {
		HttpSink current = this.sink;
		if (current != null) {
			current.write(bytes);
			return;
		}
		this.early.add(bytes);
	}

	final void beginResponse() {
		if (!this.begun) {
			this.begun = true;
			complete(GatewayReplies.stream(this));
		}
	}

	@Override
	void end(Status status) {
		MemoryBudget.Waiter last = this.waiter;
		if (last != null) {
			last.cancel();
		}
		execute(() -> finish(status));
	}

	final void finish(Status status) {
		if (this.closed) {
			return;
		}
		this.closed = true;
		releaseEarly();
		if (!this.begun) {
			complete(notBegun(status));
			return;
		}
		if (!status.isOk()) {
			line(ByteString.copyFromUtf8(this.inLine ? "\n" : "").concat(encodeError(status)));
		}
		HttpSink current = this.sink;
		if (current != null) {
			endBody(current);
		}
	}

	void endBody(HttpSink target) {
		target.end();
	}

	private KvHttpResponse notBegun(Status status) {
		if (status.isOk()) {
			return GatewayReplies.empty();
		}
		KvHttpResponse plain = GatewayReplies.error(status);
		return new KvHttpResponse(plain.status(), plain.headers(), encodeError(status));
	}

	ByteString encodeError(Status status) {
		return ByteString.copyFromUtf8("{\"error\":" + GatewayReplies.json(status) + "}\n");
	}

	@Override
	public void start(HttpSink target) {
		execute(() -> {
			this.sink = target;
			this.early.forEach(target::write);
			this.early.clear();
			releaseEarly();
			if (this.closed) {
				endBody(target);
			}
		});
	}

	@Override
	public void ready() {
		if (isReady()) {
			notifyListener(ServerCall.Listener::onReady);
		}
	}

	@Override
	public void abandon() {
		disconnect();
	}

}

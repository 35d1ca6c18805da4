package dev.kvserver.server.internal.transport.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * One request and its response, over HTTP/1 or HTTP/2. Confined to the connection's event
 * loop.
 * <ol>
 * <li>{@link #begin} checks the head and finds the route.</li>
 * <li>{@link #addBody} receives the body. A body that the route does not need is read and
 * discarded, as Go does, so that an HTTP/1 connection can be reused. This step is skipped
 * if the body is too long, if the client waits for status 100 before sending a body that
 * is not needed, or if the handler reads the body itself.</li>
 * <li>The handler runs, and may complete on any thread.</li>
 * <li>The {@link HttpTransport} sends its reply, whole or as a stream.</li>
 * </ol>
 */
public final class Exchange {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(Exchange.class));

	private static final int REQUEST_BYTES = 8 << 10;

	private static final int FIELD_BYTES = 320;

	private final Channel channel;

	private final HttpRequest head;

	private final RequestFilter filter;

	private final MemoryAccount account;

	private final HttpTransport transport;

	private Phase phase = Phase.RECEIVING;

	/** {@code null} before the head was checked, and if it is malformed. */
	private @Nullable Routed routed;

	private @Nullable HttpStream stream;

	/** Whether the client no longer waits for the response. */
	private boolean abandoned;

	/** Notifies the handler or its stream that the client no longer waits. */
	private @Nullable Runnable onAbandoned;

	/** Whether the response continues if the client has only half-closed. */
	private boolean finite;

	/**
	 * Creates an exchange when the head of its request has arrived.
	 * @param channel the connection
	 * @param head the head, in the form of HTTP/1
	 * @param filter decides which requests of the connection are served
	 * @param account counts the request; the transport closes it when the response has
	 * been written or dropped
	 * @param transport sends the response
	 */
	public Exchange(Channel channel, HttpRequest head, RequestFilter filter, MemoryAccount account,
			HttpTransport transport) {
		this.channel = channel;
		this.head = head;
		this.filter = filter;
		this.account = account;
		this.transport = transport;
	}

	MemoryAccount account() {
		return this.account;
	}

	/** Starts to process the request. The response may be sent before this returns. */
	public void begin() {
		begin(false, this.filter::route);
	}

	/**
	 * Starts to process the request.
	 * @param first whether the head is the first input of its connection
	 * @param router finds the route of a request that the filter accepts
	 */
	void begin(boolean first, BiFunction<HttpRequest, RequestTarget, HttpRoute> router) {
		this.account.keep(heapBytes(this.head));
		HeadCheck.Refusal malformed = HeadCheck.check(this.head, first);
		RequestTarget target = (malformed == null) ? RequestTarget.of(this.head) : null;
		if (target == null) {
			refuse((malformed != null) ? malformed : HeadCheck.BAD_REQUEST);
			return;
		}
		this.filter.noteLogin(this.head, this.account);
		KvHttpResponse refusal = this.filter.refusal(this.head, target);
		HttpRoute route = (refusal != null) ? HttpRoute.always(refusal) : router.apply(this.head, target);
		RequestBody body = new RequestBody(this.channel, this.head, route, this.account, this.transport::onPartWanted);
		this.routed = new Routed(target, route, body, (refusal != null) ? null : this.filter.origin(this.head, target));
		boolean waits = HttpUtil.is100ContinueExpected(this.head);
		boolean skipsBody = body.isTooLong() || (waits && !body.isWanted());
		if (waits && !skipsBody) {
			this.transport.sendContinue();
		}
		if (skipsBody || body.isStreamed()) {
			handle(this.routed);
		}
		else {
			body.reserveIfLarge();
		}
	}

	/**
	 * Returns the memory of a request without its body: its headers in three forms, its
	 * parameters, and the gateway call.
	 * @param head the head
	 * @return the number of bytes
	 */
	static long heapBytes(HttpRequest head) {
		long bytes = REQUEST_BYTES + 3L * head.uri().length()
				+ FIELD_BYTES * head.uri().chars().filter((next) -> next == '&').count();
		for (var fields = head.headers().iteratorCharSequence(); fields.hasNext();) {
			Map.Entry<CharSequence, CharSequence> field = fields.next();
			bytes += FIELD_BYTES + 3L * (field.getKey().length() + field.getValue().length());
		}
		return bytes;
	}

	/** Returns the size of a request's target, headers and collected body. */
	public static long sizeBytes(KvHttpRequest query) {
		long bytes = (long) query.target().length() + query.body().size();
		for (Map.Entry<String, List<String>> header : query.headers().entrySet()) {
			bytes += header.getKey().length() + header.getValue().stream().mapToLong(String::length).sum();
		}
		return bytes;
	}

	/** Ends a malformed request. */
	void refuse(HeadCheck.Refusal refusal) {
		close();
		this.transport.refuse(refusal.isSilent() ? null : ResponseEncoder.refusal(refusal));
	}

	/**
	 * Adds a part of the body. Only called while {@link #wantsPart()}.
	 * @param part the bytes, which are copied if they are needed later
	 * @param last whether it is the last part
	 */
	public void addBody(ByteBuf part, boolean last) {
		Routed request = requireNonNull(this.routed);
		request.body().add(part, last);
		if (this.phase == Phase.RECEIVING && (last || request.body().isTooLong())) {
			handle(request);
		}
		else if (this.phase == Phase.RECEIVING) {
			request.body().reserveIfLarge();
		}
	}

	private void handle(Routed request) {
		if (request.body().isWanted() && request.body().isTooLong()) {
			send(request, KvHttpResponse.error(413, "Request Entity Too Large"));
			return;
		}
		this.phase = Phase.HANDLING;
		CompletionStage<KvHttpResponse> result = callHandler(request);
		this.finite = result instanceof PendingReply later && later.isFinite();
		onAbandoned((result instanceof PendingReply pending) ? pending::abandon : null);
		result.whenComplete((reply, failure) -> {
			if (this.channel.eventLoop().inEventLoop()) {
				onReply(request, reply, failure);
			}
			else if (this.channel.isActive()) {
				this.channel.eventLoop().execute(() -> onReply(request, reply, failure));
			}
		});
	}

	private CompletionStage<KvHttpResponse> callHandler(Routed request) {
		try {
			ByteString collected = request.body().collected();
			return request.route()
				.handler()
				.handle(new ReceivedRequest(this.head.method().name(), request.target().path(),
						request.target().parameters(), headers(), collected, request.body().content(collected),
						this.channel.remoteAddress(), request.target().text()));
		}
		catch (Throwable ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private Map<String, List<String>> headers() {
		Map<String, List<String>> headers = new LinkedHashMap<>();
		for (Map.Entry<String, String> header : this.head.headers()) {
			headers.computeIfAbsent(header.getKey().toLowerCase(Locale.ROOT), (absent) -> new ArrayList<>())
				.add(header.getValue());
		}
		return headers;
	}

	private void onReply(Routed request, @Nullable KvHttpResponse reply, @Nullable Throwable failure) {
		if (this.phase != Phase.HANDLING) {
			return;
		}
		if (reply == null) {
			FAILURES.report("Failed to respond to " + this.head.method() + " " + request.target().escapedPath(),
					requireNonNull(failure));
		}
		send(request, (reply != null) ? reply : KvHttpResponse.error(500, "Internal Server Error"));
	}

	private void send(Routed request, KvHttpResponse given) {
		KvHttpResponse reply = this.filter.complete(request.target(), given);
		request.body().endReservation();
		this.onAbandoned = null;
		HttpStream streamed = reply.stream();
		if (streamed == null || this.head.method().equals(HttpMethod.HEAD)) {
			if (streamed != null) {
				streamed.abandon();
			}
			this.phase = Phase.DONE;
			this.transport.send(ResponseEncoder.complete(this.head, reply, request.origin()));
			return;
		}
		this.phase = Phase.STREAMING;
		this.stream = streamed;
		this.finite = streamed.isFinite();
		streamed.start(this.transport.stream(ResponseEncoder.head(this.head, reply, request.origin())));
		onAbandoned(streamed::abandon);
	}

	private void onAbandoned(@Nullable Runnable callback) {
		this.onAbandoned = callback;
		if (this.abandoned) {
			abandon();
		}
	}

	/** Called when more of a streamed response can be sent. */
	public void ready() {
		if (this.phase == Phase.STREAMING) {
			requireNonNull(this.stream).ready();
		}
	}

	/**
	 * Tells the handler, now or when it starts, that the client no longer waits. A reply
	 * is still sent.
	 */
	void abandon() {
		this.abandoned = true;
		Runnable callback = this.onAbandoned;
		if (callback != null && (!this.finite || this.phase == Phase.DONE)) {
			this.onAbandoned = null;
			callback.run();
		}
	}

	/** Ends the exchange when nothing can be sent any more. */
	public void close() {
		this.phase = Phase.DONE;
		if (this.routed != null) {
			this.routed.body().endReservation();
		}
		abandon();
	}

	/**
	 * Whether the next part of the body can be processed.
	 * @return {@code true} while the body is collected, or the handler waits for a part
	 */
	public boolean wantsPart() {
		return isReceiving() || (isRunning() && requireNonNull(this.routed).body().wantsPart());
	}

	/**
	 * Whether the handler reads the body itself. Parts then have to be kept until
	 * {@link #wantsPart()}.
	 * @return {@code false} if the body is collected or discarded
	 */
	public boolean isBodyStreamed() {
		return this.routed != null && this.routed.body().isStreamed();
	}

	/** Whether a large body must not be read yet. Parts that arrive have to be kept. */
	public boolean waitsForMemory() {
		return this.routed != null && this.routed.body().waitsForMemory();
	}

	boolean isBodyComplete() {
		return this.routed != null && this.routed.body().isComplete();
	}

	/** Whether the exchange waits for the client. */
	boolean isReceiving() {
		return this.phase == Phase.RECEIVING && !waitsForMemory();
	}

	/**
	 * Whether the exchange waits for its handler or its stream, for any length of time.
	 */
	boolean isRunning() {
		return this.phase == Phase.HANDLING || this.phase == Phase.STREAMING;
	}

	/** What the exchange is doing. */
	private enum Phase {

		/** Waits for the body. */
		RECEIVING,
		/** Waits for the handler. */
		HANDLING,
		/** Sends the response in parts. */
		STREAMING,
		/** Has passed the whole response to the transport, or was closed. */
		DONE

	}

	/**
	 * A request with a valid head.
	 *
	 * @param target its target
	 * @param route its route
	 * @param body its body
	 * @param origin the value of {@code Access-Control-Allow-Origin}, {@code null} for
	 * none
	 */
	private record Routed(RequestTarget target, HttpRoute route, RequestBody body, @Nullable String origin) {
	}

}

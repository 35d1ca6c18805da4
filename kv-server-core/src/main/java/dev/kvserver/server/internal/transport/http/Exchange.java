package dev.kvserver.server.internal.transport.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpBody;
import dev.kvserver.server.extension.HttpQuery;
import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import org.jspecify.annotations.Nullable;

/**
 * A request, the part of its body that has arrived, and its route. Confined to the
 * connection's event loop.
 */
final class Exchange {

	/** How much of a body is read and discarded if the route does not need it. */
	static final int MAX_UNWANTED_BYTES = 256 * 1024;

	private static final int SMALL_BYTES = 4 << 10;

	private final @Nullable SocketAddress client;

	private final HttpRequest head;

	private final RequestTarget target;

	private final HttpRoute route;

	private final ByteString.Output body = ByteString.newOutput();

	private final MemoryBudget memory;

	/** Memory taken for the body. */
	private long takenBytes;

	/** Whether the body was truncated for lack of memory. */
	private boolean cut;

	private long bodyBytes;

	private boolean bodyIsComplete;

	/**
	 * Passes the body to the handler while it arrives; {@code null} if the body is
	 * collected.
	 */
	private final @Nullable StreamedBody streamed;

	/**
	 * Creates an exchange for a request.
	 * @param channel the connection
	 * @param head a head that has passed {@link HeadCheck}
	 * @param target its target
	 * @param route its route
	 * @param memory the budget for the bodies of all requests
	 * @param onWanted called when the handler requests a part of the body
	 */
	Exchange(Channel channel, HttpRequest head, RequestTarget target, HttpRoute route, MemoryBudget memory,
			Runnable onWanted) {
		this.client = channel.remoteAddress();
		this.head = head;
		this.target = target;
		this.route = route;
		this.memory = memory;
		this.streamed = route.readsBody() ? new StreamedBody(channel, onWanted) : null;
	}

	HttpRequest head() {
		return this.head;
	}

	boolean wantsBody() {
		return this.route.maxBodyBytes() > 0 || isStreamed();
	}

	/** Whether the handler reads the body while it arrives. */
	boolean isStreamed() {
		return this.streamed != null;
	}

	/** Whether the handler waits for a part of the body. */
	boolean wantsPiece() {
		return this.streamed != null && this.streamed.isWanted() && !this.bodyIsComplete;
	}

	/** Whether the received or declared body is larger than the route accepts. */
	boolean bodyIsTooLong() {
		if (isStreamed()) {
			return false;
		}
		int max = wantsBody() ? this.route.maxBodyBytes() : MAX_UNWANTED_BYTES;
		return this.cut || Math.max(this.bodyBytes, HttpUtil.getContentLength(this.head, 0L)) > max;
	}

	/** The size of the part of the body that was collected for the handler. */
	int collectedBytes() {
		return this.body.size();
	}

	/** Whether the body is known not to be empty. */
	boolean hasBody() {
		return this.bodyBytes > 0;
	}

	boolean bodyIsComplete() {
		return this.bodyIsComplete;
	}

	/**
	 * Adds a part of the body.
	 * @param part the bytes, which the caller releases
	 * @param last whether it is the last part
	 */
	void addBody(ByteBuf part, boolean last) {
		this.bodyBytes += part.readableBytes();
		this.bodyIsComplete = last;
		if (this.streamed != null) {
			this.streamed.give(ByteString.copyFrom(part.nioBuffer()), last);
		}
		else if (wantsBody() && !bodyIsTooLong()) {
			copy(part);
		}
	}

	/**
	 * Calls the route's handler.
	 * @return its response, failed if the handler throws
	 */
	CompletionStage<HttpReply> handle() {
		try {
			ByteString collected = this.body.toByteString();
			return this.route.handler()
				.handle(new HttpQuery(this.head.method().name(), this.target.path(), this.target.parameters(),
						headers(), collected, (this.streamed != null) ? this.streamed : HttpBody.of(collected),
						this.client));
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

	/** Releases the memory of the body. Has no effect if called again. */
	void release() {
		this.memory.release(this.takenBytes);
		this.takenBytes = 0;
	}

	/** Small bodies are accepted even if others have exhausted the memory. */
	private void copy(ByteBuf part) {
		if (this.bodyBytes <= SMALL_BYTES) {
			this.memory.take(part.readableBytes());
		}
		else if (!this.memory.tryTake(part.readableBytes())) {
			this.cut = true;
			return;
		}
		this.takenBytes += part.readableBytes();
		try {
			part.getBytes(part.readerIndex(), this.body, part.readableBytes());
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
	}

	@Override
	public String toString() {
		return this.head.method() + " " + this.target.escapedPath();
	}

}

package dev.kvserver.server.internal.transport.http;

import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import org.jspecify.annotations.Nullable;

/**
 * The part of a request's body that has arrived. It is collected, passed on to a handler
 * that reads it itself, or discarded, depending on the route. Confined to the
 * connection's event loop.
 */
final class RequestBody {

	/** How much of a body is read and discarded if the route does not need it. */
	static final int MAX_UNWANTED_BYTES = 256 * 1024;

	/**
	 * A body and the request that is parsed from it are kept until the response is
	 * written.
	 */
	private static final int COPIES = 2;

	/** A body that is declared to be larger waits for memory before it is collected. */
	private static final int SMALL_BYTES = 64 << 10;

	/**
	 * The same threshold for a body of unknown length. It is reached before HTTP/2
	 * extends its flow-control window.
	 */
	private static final int UNDECLARED_SMALL_BYTES = 16 << 10;

	private final Channel channel;

	private final Runnable onWanted;

	/** {@code null} unless a large body is collected. */
	private @Nullable BodyAdmission admission;

	private final HttpRoute route;

	/** The length in the head of the request, 0 if it has none. */
	private final long declaredBytes;

	/**
	 * The received parts, concatenated as separate pieces, since a growing buffer would
	 * be partly empty.
	 */
	private ByteString collected = ByteString.EMPTY;

	private final MemoryAccount account;

	private long receivedBytes;

	private boolean complete;

	/**
	 * Passes the body to the handler while it arrives; {@code null} if the body is
	 * collected.
	 */
	private final @Nullable StreamedBody streamed;

	/**
	 * Creates an empty body.
	 * @param channel the connection
	 * @param head a head that has passed {@link HeadCheck}
	 * @param route its route
	 * @param account counts the body
	 * @param onWanted called when the handler requests a part of the body, and when the
	 * body no longer waits for memory
	 */
	RequestBody(Channel channel, HttpRequest head, HttpRoute route, MemoryAccount account, Runnable onWanted) {
		this.declaredBytes = HttpUtil.getContentLength(head, 0L);
		this.channel = channel;
		this.onWanted = onWanted;
		this.route = route;
		this.account = account;
		this.streamed = route.readsBody() ? new StreamedBody(channel, onWanted) : null;
	}

	/** Reserves memory as soon as the body is known to be large, if it is collected. */
	void reserveIfLarge() {
		boolean declared = this.declaredBytes > 0;
		boolean large = declared ? this.declaredBytes > SMALL_BYTES : this.receivedBytes > UNDECLARED_SMALL_BYTES;
		if (large && this.admission == null && isWanted()) {
			long bytes = declared ? this.declaredBytes : this.route.maxBodyBytes();
			this.admission = new BodyAdmission(this.channel.eventLoop(), this.account, COPIES * bytes);
			this.admission.begin(this.onWanted);
		}
	}

	boolean waitsForMemory() {
		return this.admission != null && this.admission.isWaiting();
	}

	boolean isWanted() {
		return this.route.maxBodyBytes() > 0 || isStreamed();
	}

	/** Whether the handler reads the body while it arrives. */
	boolean isStreamed() {
		return this.streamed != null;
	}

	/** Whether the handler waits for a part of the body. */
	boolean wantsPart() {
		return this.streamed != null && this.streamed.isWanted() && !this.complete;
	}

	/** Whether the received or declared body is larger than the route accepts. */
	boolean isTooLong() {
		if (isStreamed()) {
			return false;
		}
		int max = isWanted() ? this.route.maxBodyBytes() : MAX_UNWANTED_BYTES;
		return Math.max(this.receivedBytes, this.declaredBytes) > max;
	}

	boolean isComplete() {
		return this.complete;
	}

	/**
	 * Adds a part of the body.
	 * @param part the bytes, which the caller releases
	 * @param last whether it is the last part
	 */
	void add(ByteBuf part, boolean last) {
		this.receivedBytes += part.readableBytes();
		this.complete = last;
		if (this.streamed != null) {
			this.streamed.deliver(ByteString.copyFrom(part.nioBuffer()), last);
		}
		else if (isWanted() && !isTooLong()) {
			copy(part);
		}
		if (last && this.admission != null && this.route.onlyAwaitsServer()) {
			this.admission.keepUntilResponse();
		}
	}

	/** What was collected; empty if the handler reads the body itself. */
	ByteString collected() {
		return this.collected;
	}

	/** The body as the handler reads it, given the result of {@link #collected()}. */
	HttpBody content(ByteString collected) {
		return new AccountedBody((this.streamed != null) ? this.streamed : HttpBody.of(collected), this.account);
	}

	/** Lets the next large body in. This one stays counted in the account. */
	void endReservation() {
		if (this.admission != null) {
			this.admission.release();
		}
	}

	private void copy(ByteBuf part) {
		this.account.keep((long) COPIES * part.readableBytes());
		if (this.admission != null) {
			this.admission.onReceived(part.readableBytes());
		}
		this.collected = this.collected.concat(ByteString.copyFrom(part.nioBuffer()));
	}

}

package dev.kvserver.server.internal.transport.http;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the input of an HTTP/1 or WebSocket connection in short turns, between which
 * the event loop serves its other connections. Confined to that event loop.
 * <p>
 * Limiting the size of a read would not be sufficient. When a client closes its output,
 * Netty's epoll transport reads everything in the socket's buffer, which can be millions
 * of frames.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the timer needs no cancellation
final class InputTurns extends ChannelDuplexHandler {

	private static final long TURN_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

	/** A turn can end after this many bytes. */
	private static final int PIECE_BYTES = 8 << 10;

	private final MemoryAccount account;

	private final ArrayDeque<ByteBuf> input = new ArrayDeque<>(2);

	/** The memory of the input, which is only counted between turns. */
	private long inputBytes;

	/**
	 * The end-of-input event, if it is deferred until the earlier input has been passed
	 * on.
	 */
	private @Nullable Object end;

	private long turnNanos;

	private boolean inTurn;

	private boolean suspended;

	/** Whether a handler has asked for more while input was waiting. */
	private boolean readWanted;

	InputTurns(MemoryAccount account) {
		this.account = account;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		ByteBuf bytes = (ByteBuf) message;
		this.input.add(bytes);
		this.inputBytes += bytes.capacity();
		if (this.suspended) {
			this.account.keep(bytes.capacity());
			this.account.evictIfNeeded();
		}
		else {
			pass(context);
		}
	}

	private void pass(ChannelHandlerContext context) {
		if (!this.inTurn) {
			this.inTurn = true;
			this.turnNanos = now(context);
		}
		while (!this.input.isEmpty()) {
			if (now(context) - this.turnNanos >= TURN_NANOS) {
				suspend(context);
				return;
			}
			context.fireChannelRead(nextPiece());
		}
		if (this.readWanted) {
			this.readWanted = false;
			context.read();
		}
	}

	/** Copies, since a slice would let a decoder keep more memory than it counts. */
	private ByteBuf nextPiece() {
		ByteBuf first = this.input.element();
		if (first.readableBytes() > PIECE_BYTES) {
			return first.readBytes(PIECE_BYTES);
		}
		this.inputBytes -= first.capacity();
		return this.input.remove();
	}

	/** Uses a timer, since the event loop runs new tasks before it serves connections. */
	private void suspend(ChannelHandlerContext context) {
		this.suspended = true;
		this.account.keep(this.inputBytes);
		context.executor().schedule(() -> resume(context), 1, TimeUnit.NANOSECONDS);
	}

	private void resume(ChannelHandlerContext context) {
		if (context.isRemoved()) {
			return;
		}
		this.suspended = false;
		this.inTurn = false;
		this.account.keep(-this.inputBytes);
		pass(context);
		channelReadComplete(context);
		Object event = this.end;
		if (event != null) {
			this.end = null;
			userEventTriggered(context, event);
		}
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext context) {
		this.inTurn = false;
		context.fireChannelReadComplete();
	}

	@Override
	public void read(ChannelHandlerContext context) {
		if (this.input.isEmpty()) {
			context.read();
		}
		else {
			this.readWanted = true;
		}
	}

	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (this.suspended
				&& (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent)) {
			this.end = event;
		}
		else {
			context.fireUserEventTriggered(event);
		}
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		this.input.forEach(ByteBuf::release);
		this.input.clear();
	}

	private static long now(ChannelHandlerContext context) {
		return context.executor().ticker().nanoTime();
	}

}

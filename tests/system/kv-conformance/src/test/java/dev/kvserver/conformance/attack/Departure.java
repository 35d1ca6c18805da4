package dev.kvserver.conformance.attack;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;

/**
 * How a client abandons its calls.
 *
 * @param kind what the client does
 * @param afterBytes how many bytes the client sends before that. For {@link Kind#CANCEL},
 * these are bytes of each body. Otherwise, they are bytes of the socket, so the client
 * can stop inside a frame or a TLS record
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
record Departure(Kind kind, long afterBytes) {

	/** The client sends everything, and stays connected. */
	static final Departure NONE = new Departure(Kind.SILENCE, Long.MAX_VALUE);

	/** Creates the handler for the head of a connection's pipeline. */
	ChannelHandler newHandler() {
		return new ChannelOutboundHandlerAdapter() {

			private long leftBytes = (kind() == Kind.CANCEL) ? Long.MAX_VALUE : afterBytes();

			@Override
			public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
				ByteBuf bytes = (ByteBuf) message;
				int allowed = (int) Math.min(this.leftBytes, bytes.readableBytes());
				this.leftBytes -= allowed;
				context.write(bytes.writerIndex(bytes.readerIndex() + allowed), promise);
				if (allowed > 0 && this.leftBytes == 0) {
					context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener((written) -> leave(context));
				}
			}

		};
	}

	private void leave(ChannelHandlerContext context) {
		if (this.kind == Kind.RESET) {
			context.close();
		}
		else if (this.kind == Kind.HALF_CLOSE) {
			((DuplexChannel) context.channel()).shutdownOutput();
		}
	}

	enum Kind {

		/** The client sends nothing more, and stays connected. */
		SILENCE,

		/** The client resets each HTTP/2 stream, and stays connected. */
		CANCEL,

		/** The client closes the output of its socket. */
		HALF_CLOSE,

		/** The client resets its socket. */
		RESET

	}

}

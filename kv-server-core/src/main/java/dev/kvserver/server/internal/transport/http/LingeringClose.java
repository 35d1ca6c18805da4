package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.TimeUnit;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection after its last response, while the client may still be sending.
 * Closing a socket with unread input resets the connection, which can destroy the
 * response in transit. The client therefore gets some time to read the response. Input
 * that arrives during that time is discarded, and only read up to a limit. Confined to
 * the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
public final class LingeringClose extends ChannelInboundHandlerAdapter {

	/** How long the client may take to close its side. */
	private static final int LINGER_MILLIS = 500;

	private @Nullable Future<?> close;

	private long droppedBytes;

	private LingeringClose() {
	}

	/**
	 * Closes the output of a connection, and the connection itself a moment later.
	 * @param last the handler that has sent the last response, which is replaced
	 */
	public static void begin(ChannelHandlerContext last) {
		if (last.isRemoved()) {
			return;
		}
		if (!(last.channel() instanceof DuplexChannel duplex)) {
			last.close();
			return;
		}
		SslHandler tls = last.pipeline().get(SslHandler.class);
		if (tls != null) {
			tls.closeOutbound();
		}
		else {
			duplex.shutdownOutput();
		}
		last.pipeline().replace(last.handler(), null, new LingeringClose());
	}

	@Override
	public void handlerAdded(ChannelHandlerContext context) {
		this.close = context.executor().schedule(() -> context.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
		context.read();
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		this.droppedBytes += (message instanceof ByteBuf bytes) ? bytes.readableBytes() : 0;
		ReferenceCountUtil.release(message);
		if (this.droppedBytes < RequestBody.MAX_UNWANTED_BYTES) {
			context.read();
		}
	}

	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
			context.close();
		}
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
		context.close();
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		if (this.close != null) {
			this.close.cancel(false);
		}
	}

}

package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;

/**
 * Closes a TLS connection whose client does not read the final {@code close_notify}
 * message. Replaces Netty's own timeout, which logs a warning each time and would let any
 * client flood the log. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class TlsClose extends ChannelOutboundHandlerAdapter {

	/** Netty's default timeout. */
	static final int TIMEOUT_SECONDS = 3;

	private final SslHandler handler;

	/**
	 * Disables the timeout of the given handler. The new instance must be added directly
	 * after that handler.
	 */
	TlsClose(SslHandler handler) {
		this.handler = handler;
		handler.setCloseNotifyFlushTimeoutMillis(0);
	}

	@Override
	public void close(ChannelHandlerContext context, ChannelPromise promise) {
		ChannelHandlerContext socket = context.pipeline().context(this.handler);
		context.close(promise);
		if (context.channel().isOpen()) {
			Future<?> timeout = context.executor().schedule(() -> socket.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
			context.channel().closeFuture().addListener((closed) -> timeout.cancel(false));
		}
	}

}

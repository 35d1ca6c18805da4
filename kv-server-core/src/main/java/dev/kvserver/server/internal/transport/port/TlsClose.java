package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;

/**
 * Closes a connection with TLS whose client does not read its last message. Netty's own
 * timeout logs a warning each time, which any client could repeat. Confined to the
 * connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class TlsClose extends ChannelOutboundHandlerAdapter {

	/** The default of Netty. */
	static final int TIMEOUT_SECONDS = 3;

	private final SslHandler handler;

	/** Replaces the timeout of a handler, directly after which this one is added. */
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

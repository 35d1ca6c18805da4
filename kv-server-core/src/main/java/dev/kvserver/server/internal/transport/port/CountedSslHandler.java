package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.Executor;

import javax.net.ssl.SSLEngine;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;

/**
 * Counts the input that Netty has not decrypted yet. An incomplete record would keep the
 * buffer of a whole read, so that buffer is shrunk first. Confined to the connection's
 * event loop.
 */
final class CountedSslHandler extends SslHandler {

	private final MemoryAccount account;

	private int keptBytes;

	CountedSslHandler(SSLEngine engine, Executor handshakes, MemoryAccount account) {
		super(engine, handshakes);
		this.account = account;
		// With OpenSSL, Netty would keep slices of the reads, which cannot be shrunk.
		setCumulator(MERGE_CUMULATOR);
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
		super.channelRead(context, message);
		ByteBuf rest = internalBuffer();
		if (rest.readableBytes() < rest.capacity() / 2) {
			rest.discardReadBytes().capacity(rest.readableBytes());
		}
		this.account.keep(rest.capacity() - this.keptBytes);
		this.keptBytes = rest.capacity();
	}

}

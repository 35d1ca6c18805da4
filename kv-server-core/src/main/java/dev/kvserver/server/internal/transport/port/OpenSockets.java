package dev.kvserver.server.internal.transport.port;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Counts the sockets that a port has accepted, and stops accepting while there are too
 * many. An accepted socket already uses a file descriptor before its event loop applies
 * the connection limit. While that loop is busy, a flood of connections could therefore
 * use up the descriptors that the log needs.
 * <p>
 * All listening sockets of a port share this handler. Thread-safe.
 */
@Sharable
final class OpenSockets extends ChannelInboundHandlerAdapter {

	private final int maxConnections;

	private final AtomicInteger count = new AtomicInteger();

	/** The listening sockets that have stopped accepting connections. */
	private final Queue<Channel> paused = new ConcurrentLinkedQueue<>();

	/**
	 * Creates the handler.
	 * @param maxConnections the connection limit. One connection beyond the limit is
	 * accepted, and either displaces another connection or is closed
	 */
	OpenSockets(int maxConnections) {
		this.maxConnections = maxConnections;
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored")
	public void channelRead(ChannelHandlerContext context, Object accepted) {
		if (this.count.incrementAndGet() > this.maxConnections && context.channel().config().isAutoRead()) {
			context.channel().config().setAutoRead(false);
			this.paused.add(context.channel());
			// Check again: connections may have closed before this socket was queued.
			resumeIfRoom(this.count.get());
		}
		((Channel) accepted).closeFuture().addListener((closed) -> resumeIfRoom(this.count.decrementAndGet()));
		context.fireChannelRead(accepted);
	}

	private void resumeIfRoom(int open) {
		if (open <= this.maxConnections) {
			for (Channel listening = this.paused.poll(); listening != null; listening = this.paused.poll()) {
				listening.config().setAutoRead(true);
			}
		}
	}

	/** The number of sockets that were accepted and are not closed yet. */
	int count() {
		return this.count.get();
	}

}

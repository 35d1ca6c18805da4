package dev.kvserver.server.internal.transport.port;

import java.net.StandardSocketOptions;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.Runnables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.PortTransport;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;

/**
 * The threads of a port: one accepts connections, the others serve them. The port does
 * not use gRPC's shared threads, since they stop when the last gRPC connection closes,
 * even if HTTP/1 connections are still open. By default, the accepting thread is not a
 * daemon. This keeps an application running even if it does nothing but serve requests.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the termination is awaited
final class EventLoops {

	private static final int CLOSE_TIMEOUT_SECONDS = 5;

	/**
	 * With epoll, an event loop serves at most this many sockets before it runs its
	 * tasks. The limit is needed because pending tasks can retain evicted requests, whose
	 * memory is no longer counted.
	 */
	private static final int SOCKETS_PER_ROUND = 64;

	private final boolean epoll;

	private final EventLoopGroup acceptor;

	private final EventLoopGroup workers;

	private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

	private final Runnable onFailure;

	private volatile boolean closed;

	/**
	 * Creates the threads, which start when they are first needed.
	 * @param options provides the transport and the number of serving threads
	 * @param use the role of the port
	 * @param onFailure called on any of these threads that terminates before the port is
	 * closed
	 * @throws PortException if the transport is not available here
	 */
	EventLoops(PortOptions options, PortRole use, Runnable onFailure) {
		this.onFailure = onFailure;
		this.epoll = useEpoll(options.transport());
		IoHandlerFactory io = this.epoll
				? EpollIoHandler.newFactory(SOCKETS_PER_ROUND, DefaultSelectStrategyFactory.INSTANCE)
				: NioIoHandler.newFactory();
		int threads = options.eventLoopThreads();
		int cores = Runtime.getRuntime().availableProcessors();
		this.acceptor = new MultiThreadIoEventLoopGroup(1, new Threads(use.threads() + "accept", options.daemon()), io);
		this.workers = new MultiThreadIoEventLoopGroup((threads > 0) ? threads : cores,
				new Threads(use.threads() + "serve", true), RecoveringIoHandler.factory(io));
	}

	boolean isEpoll() {
		return this.epoll;
	}

	Class<? extends ServerChannel> channelType() {
		return this.epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
	}

	/** The option that lets several processes share an address. */
	ChannelOption<Boolean> reusePort() {
		return this.epoll ? EpollChannelOption.SO_REUSEPORT : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT);
	}

	EventLoopGroup acceptor() {
		return this.acceptor;
	}

	EventLoopGroup workers() {
		return this.workers;
	}

	/**
	 * Stops the threads, and closes the channels that they still serve. Blocks until the
	 * threads have terminated, so it must not be called from one of them.
	 */
	void close() {
		this.closed = true;
		this.acceptor.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
		this.workers.forEach(EventLoops::awaitQueuedTasks);
		this.workers.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
		// Join the threads instead of waiting for the groups' termination futures. Those
		// complete on another Netty thread, before these threads have ended.
		this.threads.forEach(Uninterruptibles::joinUninterruptibly);
	}

	/**
	 * Waits until an event loop has run its queued tasks. One of them may register a
	 * connection that was just accepted. An event loop that is shutting down would reject
	 * that registration and log a warning.
	 */
	private static void awaitQueuedTasks(EventExecutor loop) {
		try {
			loop.submit(Runnables.doNothing()).awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
		}
		catch (RejectedExecutionException ex) {
			// The event loop has already ended.
		}
	}

	private static boolean useEpoll(PortTransport transport) {
		if (transport == PortTransport.EPOLL && !Epoll.isAvailable()) {
			throw new PortException("The epoll transport is not available on this machine; use auto or nio",
					Epoll.unavailabilityCause());
		}
		return transport != PortTransport.NIO && Epoll.isAvailable();
	}

	/**
	 * Creates the threads, and keeps track of them.
	 */
	private final class Threads extends DefaultThreadFactory {

		Threads(String name, boolean daemon) {
			super(name, daemon);
		}

		@Override
		protected Thread newThread(Runnable task, String name) {
			Thread thread = super.newThread(() -> run(task), name);
			EventLoops.this.threads.add(thread);
			return thread;
		}

		private void run(Runnable task) {
			try {
				task.run();
			}
			finally {
				if (!EventLoops.this.closed) {
					EventLoops.this.onFailure.run();
				}
			}
		}

	}

}

package dev.kvserver.server.internal.transport.port;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSession;

import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.transport.http.HttpConnection;
import dev.kvserver.server.internal.transport.http.HttpOptions;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Limits;
import dev.kvserver.server.internal.transport.http2.Http2Worker;
import dev.kvserver.server.options.PortOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Manages a port's open connections. Installs the protocol handlers for each connection,
 * and closes the connections on request. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class Connections {

	/** The heap usage of a channel with its handlers and timers. */
	private static final int CONNECTION_BYTES = 4 << 10;

	private static final AttributeKey<MemoryAccount> ACCOUNT = AttributeKey.valueOf(Connections.class, "account");

	private final ClientMemoryLimiter memoryLimiter;

	private final Map<EventExecutor, ClientMemoryLimiter.Loop> loops = new ConcurrentHashMap<>();

	private final HttpOptions httpOptions;

	private final Http2Limits limits;

	private final GrpcMethods methods;

	private final int maxMessageBytes;

	private final OpenSockets sockets;

	private final ChannelGroup all;

	private final Map<EventExecutor, Http2Worker> workers = new ConcurrentHashMap<>();

	private volatile boolean draining;

	Connections(PortOptions options, Http2Limits limits, GrpcMethods methods, ClientMemoryLimiter memoryLimiter,
			EventExecutor executor) {
		this.memoryLimiter = memoryLimiter;
		this.sockets = new OpenSockets(memoryLimiter.maxConnections());
		this.httpOptions = new HttpOptions(options.maxMetadataBytes(), options.httpIdleTimeout(), options.httpAccess(),
				limits.memory().budget());
		this.limits = limits;
		this.methods = methods;
		this.maxMessageBytes = options.maxMessageBytes();
		this.all = new DefaultChannelGroup(executor, true);
	}

	/** The handler for the listening sockets. */
	OpenSockets sockets() {
		return this.sockets;
	}

	/**
	 * Registers a new connection. Called on its event loop.
	 * @param channel the connection
	 * @return {@code false} if there are too many connections, or the port is draining
	 */
	boolean admit(Channel channel) {
		this.all.add(channel);
		// Check only after adding the channel. That way, either the shutdown waits for
		// this connection, or the connection is never read.
		if (this.draining) {
			return false;
		}
		Object host = (channel.remoteAddress() instanceof InetSocketAddress remote) ? remote.getAddress()
				: "a unix socket";
		MemoryAccount account = this.loops
			.computeIfAbsent(channel.eventLoop(), (loop) -> this.memoryLimiter.newLoop(loop, loop::inEventLoop))
			.connect(host, () -> evict(channel));
		if (account == null) {
			return false;
		}
		channel.attr(ACCOUNT).set(account);
		channel.closeFuture().addListener((closed) -> account.close());
		account.keep(CONNECTION_BYTES);
		return true;
	}

	/**
	 * Netty removes the handlers of a closed channel in a later task. Thousands of other
	 * connections can be read before that task runs, so this method removes the handlers
	 * immediately to release their memory.
	 */
	private static void evict(Channel channel) {
		channel.unsafe().close(channel.newPromise());
		ChannelPipeline pipeline = channel.pipeline().fireChannelInactive();
		while (pipeline.last() != null) {
			pipeline.removeLast();
		}
	}

	/** Returns the memory account of an admitted connection. */
	static MemoryAccount account(Channel channel) {
		return channel.attr(ACCOUNT).get();
	}

	/**
	 * Adds the handlers for HTTP/1 to a connection. Called on its event loop.
	 * @param channel a connection whose pipeline ends with the calling handler
	 * @param served the routes
	 */
	void serveHttp1(Channel channel, HttpRoutes served) {
		HttpConnection.addTo(channel.pipeline(), served, this.httpOptions, account(channel));
		drainIfLate(channel);
	}

	/**
	 * Adds the handler for HTTP/2 to a connection. Called on its event loop.
	 * @param before the handler that precedes the new handler in the pipeline
	 * @param session the TLS session, {@code null} without TLS
	 * @param routes the routes for requests that are not gRPC calls, {@code null} for
	 * none
	 */
	void serveHttp2(ChannelHandlerContext before, @Nullable SSLSession session, @Nullable HttpRoutes routes) {
		Http2Worker worker = this.workers.computeIfAbsent(before.executor(),
				(executor) -> new Http2Worker(executor, this.limits.memory().budget()));
		GrpcConnection grpc = new GrpcConnection(this.methods, this.maxMessageBytes,
				GrpcConnection.attributesOf(before.channel(), session), routes, this.httpOptions);
		before.pipeline()
			.addAfter(before.name(), null, new Http2Connection(worker, this.limits, grpc, account(before.channel())));
		drainIfLate(before.channel());
	}

	private void drainIfLate(Channel channel) {
		if (this.draining) {
			drain(channel);
		}
	}

	/**
	 * Closes all connections abruptly, like a failing network.
	 */
	void cut() {
		this.all.forEach((channel) -> channel.eventLoop().execute(() -> channel.unsafe().close(channel.newPromise())));
	}

	/**
	 * Closes each connection once its in-flight requests have completed.
	 */
	void drain() {
		this.draining = true;
		this.all.forEach(Connections::drain);
	}

	private static void drain(Channel channel) {
		channel.pipeline().fireUserEventTriggered(HttpConnection.DRAIN);
	}

	/**
	 * Waits until all connections are closed.
	 * @param timeoutNanos the maximum time to wait
	 * @return {@code false} on timeout
	 * @throws InterruptedException if interrupted
	 */
	boolean awaitClosed(long timeoutNanos) throws InterruptedException {
		return this.all.newCloseFuture().await(timeoutNanos, TimeUnit.NANOSECONDS);
	}

	/**
	 * Closes all connections. Connections that arrive later are closed immediately.
	 */
	void close() {
		this.draining = true;
		this.all.close();
	}

}

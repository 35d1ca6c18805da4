package dev.kvserver.server.internal.transport.port;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.SSLSession;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http.HttpConnection;
import dev.kvserver.server.internal.transport.http.HttpOptions;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Limits;
import dev.kvserver.server.internal.transport.http2.Http2Worker;
import dev.kvserver.server.options.PortOptions;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import org.jspecify.annotations.Nullable;

/**
 * The open connections of a port: adds the handlers for their protocols, and closes them.
 * Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class Connections {

	/**
	 * The maximum size of a read for HTTP/1, so that many requests in a row do not delay
	 * the other connections of the event loop.
	 */
	private static final int HTTP1_BYTES_MAX = 8 << 10;

	private final int max;

	private final HttpOptions httpOptions;

	private final Http2Limits limits;

	private final GrpcMethods methods;

	private final int messageBytesMax;

	private final AtomicInteger open = new AtomicInteger();

	private final ChannelGroup all;

	private final Map<EventExecutor, Http2Worker> workers = new ConcurrentHashMap<>();

	private volatile boolean draining;

	Connections(PortOptions options, Http2Limits limits, GrpcMethods methods, EventExecutor executor) {
		this.max = options.limits().maxConnections();
		this.httpOptions = new HttpOptions(options.limits().maxMetadataBytes(), options.httpIdleTimeout(),
				options.httpAccess(), new MemoryBudget(Math.max(1, limits.memory().budget().bytesMax() / 2)),
				limits.memory().budget());
		this.limits = limits;
		this.methods = methods;
		this.messageBytesMax = options.maxMessageBytes();
		this.all = new DefaultChannelGroup(executor, true);
	}

	/**
	 * Registers a new connection.
	 * @param channel the connection
	 * @return {@code false} if there are too many connections
	 */
	boolean admit(Channel channel) {
		this.all.add(channel);
		int count = this.open.incrementAndGet();
		channel.closeFuture().addListener((closed) -> this.open.decrementAndGet());
		return this.max == 0 || count <= this.max;
	}

	/**
	 * Adds the handlers for HTTP/1 to a connection. Called on its event loop.
	 * @param channel a connection without handlers after that of the caller
	 * @param served the routes
	 */
	void serveHttp1(Channel channel, HttpRoutes served) {
		channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2048, HTTP1_BYTES_MAX));
		HttpConnection.addTo(channel.pipeline(), served, this.httpOptions);
		drainIfLate(channel);
	}

	/**
	 * Adds the handler for HTTP/2 to a connection. Called on its event loop.
	 * @param before the handler after which it is added
	 * @param session the TLS session, {@code null} without TLS
	 * @param routes the routes for requests that are not gRPC calls, {@code null} for
	 * none
	 */
	void serveHttp2(ChannelHandlerContext before, @Nullable SSLSession session, @Nullable HttpRoutes routes) {
		Http2Worker worker = this.workers.computeIfAbsent(before.executor(),
				(executor) -> new Http2Worker(executor, this.limits.memory().budget()));
		GrpcConnection grpc = new GrpcConnection(this.methods, this.messageBytesMax, before.channel(), session);
		if (routes != null) {
			grpc.withEndpoints(routes, this.httpOptions);
		}
		before.pipeline().addAfter(before.name(), null, new Http2Connection(worker, this.limits, grpc));
		drainIfLate(before.channel());
	}

	private void drainIfLate(Channel channel) {
		if (this.draining) {
			drain(channel);
		}
	}

	/** The number of open connections, for all protocols. */
	int open() {
		return this.open.get();
	}

	/**
	 * Closes all connections abruptly, like a failing network.
	 */
	void cut() {
		this.all.forEach((channel) -> channel.eventLoop().execute(() -> channel.unsafe().close(channel.newPromise())));
	}

	/**
	 * Closes every connection after the requests that it is processing.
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
	 * Closes all connections, and new ones immediately.
	 */
	void close() {
		this.draining = true;
		this.all.close();
	}

}

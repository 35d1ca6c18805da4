package dev.kvserver.server.internal.transport.port;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSession;

import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.internal.transport.http.HttpConnection;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * Opens the listening sockets of a port, and detects the protocol of each connection.
 * <p>
 * For each connection: <pre>
 *   Sniffer -+- 24 bytes of preface           -> HTTP/2
 *            +- a TLS record, if it may be one -> TlsHandshakeHandler, which uses ALPN
 *            +- any other byte                -> HTTP/1
 * </pre> The sniffer waits for the complete preface. As soon as a byte differs, the
 * connection is treated as HTTP/1, and its handlers get all bytes that were read. If the
 * address serves only TLS or only HTTP/1, the sniffer removes itself at once.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class PortServer {

	private static final Logger logger = LoggerFactory.getLogger(PortServer.class);

	private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

	/** The heap usage of a TLS engine and its session. */
	private static final int TLS_BYTES = 24 << 10;

	/** The additional memory of a handshake, mainly for an incomplete message. */
	private static final int HANDSHAKE_BYTES = 32 << 10;

	private final EventLoops loops;

	private final Connections connections;

	private final PortOptions options;

	private final @Nullable PortTls tls;

	PortServer(EventLoops loops, Connections connections, PortOptions options, @Nullable PortTls tls) {
		this.loops = loops;
		this.connections = connections;
		this.options = options;
		this.tls = tls;
	}

	/**
	 * Starts to listen. Blocks until the socket is open.
	 * @param listenAddress the address, and what is served there
	 * @param http the HTTP routes, {@code null} for none
	 * @return the socket, to be closed by the caller
	 * @throws PortException if the socket cannot be opened
	 */
	Channel open(PortAddress listenAddress, @Nullable HttpRoutes http) {
		boolean unix = !listenAddress.isNetworkAddress();
		SocketAddress address = (listenAddress.address() instanceof UnixDomainSocketAddress file)
				? new DomainSocketAddress(file.getPath().toFile()) : listenAddress.address();
		PortTls settings = this.options.acceptsTls(listenAddress) ? this.tls : null;
		boolean plaintext = this.options.acceptsPlaintext(listenAddress);
		ServerBootstrap bootstrap = new ServerBootstrap().group(this.loops.acceptor(), this.loops.workers())
			.channel(unix ? EpollServerDomainSocketChannel.class : this.loops.channelType())
			.handler(this.connections.sockets())
			.childHandler(new ChannelInitializer<>() {

				@Override
				protected void initChannel(Channel channel) {
					SocketBuffers.addTo(channel);
					channel.pipeline()
						.addLast(new Sniffer(settings, plaintext, http, listenAddress.serves() == Serves.ALL));
				}

			});
		if (!unix) {
			setSocketOptions(bootstrap);
		}
		ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
		Throwable failure = bound.cause();
		if (failure != null) {
			throw PortException.of("Failed to bind to address " + address, failure);
		}
		return bound.channel();
	}

	/**
	 * Sets the socket options. As in grpc-go, the TCP user timeout is set to the
	 * keepalive timeout. A client that disappears with unacknowledged data is then
	 * detected as quickly as one that disappears while idle.
	 */
	private void setSocketOptions(ServerBootstrap bootstrap) {
		bootstrap.option(ChannelOption.SO_REUSEADDR, true)
			.childOption(ChannelOption.TCP_NODELAY, true)
			.childOption(ChannelOption.SO_KEEPALIVE, true);
		if (this.options.reusePort()) {
			bootstrap.option(this.loops.reusePort(), true);
		}
		if (this.loops.isEpoll()) {
			long millis = Math.min(this.options.keepalive().timeout().toMillis(), Integer.MAX_VALUE);
			bootstrap.childOption(EpollChannelOption.TCP_USER_TIMEOUT, (int) millis);
		}
	}

	/**
	 * Detects the protocol of a connection by its first bytes. Confined to its event
	 * loop.
	 */
	private final class Sniffer extends ByteToMessageDecoder {

		private final @Nullable PortTls tls;

		private final boolean plaintext;

		private final @Nullable HttpRoutes http;

		private final boolean grpc;

		private @Nullable Future<?> timeout;

		Sniffer(@Nullable PortTls tls, boolean plaintext, @Nullable HttpRoutes http, boolean grpc) {
			this.tls = tls;
			this.plaintext = plaintext;
			this.http = http;
			this.grpc = grpc;
		}

		@Override
		public void channelActive(ChannelHandlerContext context) {
			PortTls settings = this.tls;
			if (!PortServer.this.connections.admit(context.channel())) {
				context.close();
			}
			else if (settings != null && !this.plaintext) {
				toTls(context, settings);
			}
			else if (settings == null && !this.grpc) {
				toHttp1(context);
			}
			else {
				this.timeout = context.executor()
					.schedule(() -> context.close(), PortServer.this.options.handshakeTimeout().toNanos(),
							TimeUnit.NANOSECONDS);
			}
		}

		@Override
		public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
			if (event == HttpConnection.DRAIN) {
				// Discard buffered bytes, or the next handler would run their requests on
				// a closed connection.
				internalBuffer().skipBytes(actualReadableBytes());
				context.close();
			}
			super.userEventTriggered(context, event);
		}

		@Override
		protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
			PortTls settings = this.tls;
			if (settings != null && in.getByte(in.readerIndex()) == PortTls.HANDSHAKE_RECORD) {
				toTls(context, settings);
				return;
			}
			int length = Math.min(in.readableBytes(), PREFACE.length);
			for (int i = 0; i < length; i++) {
				if (!this.grpc || in.getByte(in.readerIndex() + i) != PREFACE[i]) {
					toHttp1(context);
					return;
				}
			}
			if (length == PREFACE.length) {
				PortServer.this.connections.serveHttp2(context, null, null);
				context.pipeline().remove(this);
			}
		}

		private void toTls(ChannelHandlerContext context, PortTls settings) {
			MemoryAccount account = Connections.account(context.channel());
			// Evict now: thousands of handshakes can begin before the event loop runs a
			// scheduled eviction.
			account.evictIfNeeded();
			if (context.isRemoved()) {
				return;
			}
			account.keep(TLS_BYTES + HANDSHAKE_BYTES);
			TlsContext.Protocols protocols = this.grpc ? TlsContext.Protocols.GRPC : TlsContext.Protocols.HTTP;
			settings.addAfter(context,
					(this.grpc && this.http != null) ? TlsContext.Protocols.GRPC_AND_HTTP : protocols, this::secured);
			context.pipeline().remove(this);
		}

		/**
		 * Installs the protocol handlers after the TLS handshake. The calling handler is
		 * removed last, since its removal passes its buffered bytes to the next handler.
		 */
		private void secured(ChannelHandlerContext context, SSLSession session, boolean http2) {
			Connections.account(context.channel()).keep(-HANDSHAKE_BYTES);
			if (http2) {
				PortServer.this.connections.serveHttp2(context, session, this.http);
				context.pipeline().remove(context.handler());
			}
			else {
				toHttp1(context);
			}
		}

		private void toHttp1(ChannelHandlerContext context) {
			if (this.http == null) {
				context.close();
				return;
			}
			PortServer.this.connections.serveHttp1(context.channel(), this.http);
			context.pipeline().remove(context.handler());
		}

		@Override
		public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
			logger.debug("Connection {} failed", context.channel(), failure);
			context.close();
		}

		@Override
		protected void handlerRemoved0(ChannelHandlerContext context) {
			if (this.timeout != null) {
				this.timeout.cancel(false);
			}
		}

	}

}

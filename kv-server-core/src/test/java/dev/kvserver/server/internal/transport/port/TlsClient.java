package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

import io.grpc.netty.GrpcSslContexts;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.X509Bundle;
import org.jspecify.annotations.Nullable;

/**
 * A client with or without a certificate: sockets of the JDK, and the configuration for
 * gRPC.
 */
final class TlsClient {

	/** Stands for the close_notify of the server. */
	static final String END = "<end>";

	private static final int TIMEOUT_MILLIS = 60_000;

	private final X509Bundle trusted;

	private final @Nullable X509Bundle own;

	private final SSLContext context;

	TlsClient(X509Bundle trusted, @Nullable X509Bundle own) {
		this.trusted = trusted;
		this.own = own;
		try {
			this.context = SSLContext.getInstance("TLS");
			KeyManagerFactory keys = (own != null) ? own.toKeyManagerFactory() : null;
			this.context.init((keys != null) ? keys.getKeyManagers() : null,
					new TrustManager[] { trusted.toTrustManager() }, null);
		}
		catch (GeneralSecurityException ex) {
			throw new AssertionError(ex);
		}
	}

	/** Connects, and completes the handshake with the given parameters. */
	SSLSocket connect(int port, SSLParameters parameters) throws IOException {
		return over(new Socket(InetAddress.getLoopbackAddress(), port), parameters);
	}

	/** Completes the handshake on a connected socket. */
	SSLSocket over(Socket connected, SSLParameters parameters) throws IOException {
		SSLSocket socket = (SSLSocket) this.context.getSocketFactory()
			.createSocket(connected, "localhost", connected.getPort(), true);
		socket.setSoTimeout(TIMEOUT_MILLIS);
		socket.setSSLParameters(parameters);
		try {
			socket.startHandshake();
		}
		catch (IOException ex) {
			socket.close();
			throw ex;
		}
		return socket;
	}

	SSLSocket connect(int port, String... protocols) throws IOException {
		SSLParameters parameters = parameters();
		parameters.setApplicationProtocols(protocols);
		return connect(port, parameters);
	}

	SSLParameters parameters() {
		return this.context.getDefaultSSLParameters();
	}

	/** The version that the server returns, or an empty string if the request fails. */
	String ask(int port) {
		try (Socket connected = new Socket(InetAddress.getLoopbackAddress(), port)) {
			return ask(connected);
		}
		catch (IOException ex) {
			return "";
		}
	}

	/** The same with a connected socket. */
	String ask(Socket connected) {
		try (RawConnection connection = new RawConnection(over(connected, parameters()))) {
			return connection.send("GET /version HTTP/1.1\r\nHost: x\r\n\r\n").readResponse().body();
		}
		catch (IOException ex) {
			return "";
		}
	}

	/**
	 * Sends a request and reads to the end of the connection. Uses Netty, since the
	 * sockets of the JDK do not show whether the server has sent a close_notify.
	 * @return the response, followed by {@link #END} if the server has sent a
	 * close_notify
	 */
	String askToTheEnd(int port, String version, String request) throws IOException {
		SslContext tls = SslContextBuilder.forClient()
			.trustManager(this.trusted.toTrustManager())
			.protocols(version)
			.build();
		StringBuilder heard = new StringBuilder();
		EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
		try {
			Channel channel = new Bootstrap().group(loop)
				.channel(NioSocketChannel.class)
				.handler(new ChannelInitializer<>() {

					@Override
					protected void initChannel(Channel opened) {
						opened.pipeline()
							.addLast(tls.newHandler(opened.alloc(), "localhost", port), new Hearing(heard));
					}

				})
				.connect(InetAddress.getLoopbackAddress(), port)
				.syncUninterruptibly()
				.channel();
			channel.writeAndFlush(Unpooled.copiedBuffer(request, StandardCharsets.US_ASCII)).syncUninterruptibly();
			if (!channel.closeFuture().awaitUninterruptibly(TIMEOUT_MILLIS)) {
				throw new AssertionError("Still open after " + heard);
			}
		}
		finally {
			loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
		}
		return heard.toString();
	}

	HttpClient http() {
		return HttpClient.newBuilder().sslContext(this.context).build();
	}

	SslContext grpc() throws SSLException {
		try {
			var builder = GrpcSslContexts.forClient().trustManager(this.trusted.toTrustManagerFactory());
			if (this.own != null) {
				builder.keyManager(this.own.toKeyManagerFactory());
			}
			return builder.build();
		}
		catch (GeneralSecurityException ex) {
			throw new AssertionError(ex);
		}
	}

	/** Records what it receives. */
	private static final class Hearing extends ChannelInboundHandlerAdapter {

		private final StringBuilder heard;

		Hearing(StringBuilder heard) {
			this.heard = heard;
		}

		@Override
		public void channelRead(ChannelHandlerContext context, Object message) {
			ByteBuf bytes = (ByteBuf) message;
			this.heard.append(bytes.toString(StandardCharsets.US_ASCII));
			bytes.release();
		}

		@Override
		public void userEventTriggered(ChannelHandlerContext context, Object event) {
			if (event == SslCloseCompletionEvent.SUCCESS) {
				this.heard.append(END);
			}
		}

	}

}

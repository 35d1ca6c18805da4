package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(180)
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
class RecoveringIoHandlerTests {

	private final AtomicBoolean failing = new AtomicBoolean();

	@Test
	void connectionsOfAThreadThatHasFailedAreClosedAndNewOnesServed() throws IOException {
		MultiThreadIoEventLoopGroup acceptor = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
		MultiThreadIoEventLoopGroup workers = new MultiThreadIoEventLoopGroup(1,
				RecoveringIoHandler.factory(failing(NioIoHandler.newFactory())));
		try {
			Channel server = new ServerBootstrap().group(acceptor, workers)
				.channel(NioServerSocketChannel.class)
				.childHandler(new Echo())
				.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
				.syncUninterruptibly()
				.channel();
			int port = ((InetSocketAddress) server.localAddress()).getPort();
			try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
				assertThat(echo(client)).isEqualTo(7);
				this.failing.set(true);
				client.getOutputStream().write(7);
				try {
					assertThat(client.getInputStream().readAllBytes()).hasSizeLessThan(2);
				}
				catch (SocketException ex) {
					// The connection was reset because of the unread byte.
				}
			}
			try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
				assertThat(echo(client)).isEqualTo(7);
			}
		}
		finally {
			workers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
			acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
		}
	}

	private static int echo(Socket client) throws IOException {
		client.setSoTimeout(60_000);
		client.getOutputStream().write(7);
		return client.getInputStream().read();
	}

	/** Throws an {@code OutOfMemoryError} once, when there is something to read. */
	private IoHandlerFactory failing(IoHandlerFactory factory) {
		return (executor) -> {
			IoHandler io = factory.newHandler(executor);
			return (IoHandler) Proxy.newProxyInstance(IoHandler.class.getClassLoader(),
					new Class<?>[] { IoHandler.class }, (proxy, method, arguments) -> {
						if (method.getName().equals("run") && this.failing.getAndSet(false)) {
							throw new OutOfMemoryError("on purpose");
						}
						return method.invoke(io, arguments);
					});
		};
	}

	/** Returns what it receives. */
	private static final class Echo extends ChannelInitializer<Channel> {

		@Override
		protected void initChannel(Channel channel) {
			channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {

				@Override
				public void channelRead(ChannelHandlerContext context, Object message) {
					context.writeAndFlush(message);
				}

			});
		}

	}

}

package dev.kvserver.spring.boot.test;

import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.grpc.ServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;

import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.core.Ordered;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/**
 * Keeps track of the connections of Spring Boot's gRPC server. grpc-java does not expose
 * them, so this class supplies the server's listening channel. Thread-safe.
 *
 * @param <T> the type of the builder
 */
final class GrpcServerConnections<T extends ServerBuilder<T>>
		implements ServerBuilderCustomizer<T>, DroppableConnections, Ordered, AutoCloseable {

	private static final int THREADS = 2;

	private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(THREADS,
			new DefaultThreadFactory("kv-test-grpc", /* daemon= */ true), NioIoHandler.newFactory());

	private final Set<Channel> ports = ConcurrentHashMap.newKeySet();

	/** For each connection, a place in its pipeline before the handlers of gRPC. */
	private final Set<ChannelHandlerContext> connections = ConcurrentHashMap.newKeySet();

	private final GrpcServerProperties properties;

	GrpcServerConnections(GrpcServerProperties properties) {
		this.properties = properties;
	}

	/** Comes first, so that the application can still choose its own channels. */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void customize(T builder) {
		GrpcServerProperties.Netty settings = this.properties.getNetty();
		boolean tcp = settings.getTransport() == GrpcServerProperties.Netty.Transport.TCP
				|| settings.getDomainSocketPath() == null;
		ServerBuilder<?> any = builder;
		if (tcp && any instanceof NettyServerBuilder netty) {
			netty.bossEventLoopGroup(this.loops).workerEventLoopGroup(this.loops).channelFactory(this::newPort);
		}
	}

	private ServerChannel newPort() {
		NioServerSocketChannel port = new NioServerSocketChannel();
		port.pipeline().addFirst(new ChannelInboundHandlerAdapter() {

			@Override
			public void channelRead(ChannelHandlerContext context, Object accepted) {
				((Channel) accepted).pipeline().addFirst(new Tracker());
				context.fireChannelRead(accepted);
			}

		});
		this.ports.add(port);
		return port;
	}

	@Override
	public boolean covers(SocketAddress address) {
		return this.ports.stream().anyMatch((port) -> address.equals(port.localAddress()));
	}

	/** Bypasses the handlers of gRPC, which would send a GOAWAY and let calls finish. */
	@Override
	public void drop() {
		List<ChannelFuture> closing = this.connections.stream().map(ChannelHandlerContext::close).toList();
		closing.forEach(ChannelFuture::awaitUninterruptibly);
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // the server has stopped already
	public void close() {
		this.loops.shutdownGracefully();
	}

	private final class Tracker extends ChannelInboundHandlerAdapter {

		@Override
		public void handlerAdded(ChannelHandlerContext context) {
			GrpcServerConnections.this.connections.add(context);
		}

		@Override
		public void handlerRemoved(ChannelHandlerContext context) {
			GrpcServerConnections.this.connections.remove(context);
		}

	}

}

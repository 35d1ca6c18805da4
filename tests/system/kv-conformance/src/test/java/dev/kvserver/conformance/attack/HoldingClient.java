package dev.kvserver.conformance.attack;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import javax.net.ssl.SSLException;

import dev.kvserver.conformance.attack.HeldState.Layer;
import dev.kvserver.conformance.attack.HeldState.Script;
import dev.kvserver.conformance.attack.HeldState.Variant;
import dev.kvserver.testing.Waiting;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Brings many connections or streams into one state, and leaves them there until it is
 * closed. The server may refuse or close any of them. It works in the background, and
 * needs no processor time once the state is reached.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class HoldingClient implements AutoCloseable {

	/** More would overflow the server's queue of new connections. */
	private static final int MAX_CONNECTING = 32;

	/** Small, since the sockets of all processes share the memory of the kernel. */
	private static final int SOCKET_BYTES = 32 << 10;

	private static final Duration QUIET = Duration.ofMillis(300);

	private static final String DEPARTURE = "departure";

	private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

	/** The open connections, including those that have stopped in their handshake. */
	private final ChannelGroup open = new DefaultChannelGroup(this.loop.next());

	private final HeldState state;

	private final Variant variant;

	private final Departure departure;

	private final int port;

	private final Script script;

	private final @Nullable SslContext tls;

	/** The connections that are ready. Confined to the event loop. */
	private final Map<Channel, Holder> holders = new HashMap<>();

	/** The connections that remain to be opened. */
	private final AtomicInteger missing;

	private final AtomicLong progress = new AtomicLong();

	HoldingClient(HeldState state, Variant variant, int port) throws SSLException {
		this(state, variant, Departure.NONE, port);
	}

	HoldingClient(HeldState state, Variant variant, Departure departure, int port) throws SSLException {
		this.departure = departure;
		this.state = state;
		this.variant = variant;
		this.port = port;
		this.script = state.script().apply(variant);
		this.missing = new AtomicInteger(variant.connections());
		boolean secure = state.layer() == Layer.REQUEST || (variant.tls() && state.layer() != Layer.TCP);
		this.tls = secure ? tls(
				(state.layer() == Layer.HTTP1) ? ApplicationProtocolNames.HTTP_1_1 : ApplicationProtocolNames.HTTP_2)
				: null;
		for (int i = 0; i < MAX_CONNECTING; i++) {
			this.loop.execute(this::connect);
		}
	}

	/**
	 * TLS 1.2 resumes sessions without a key exchange, which would take most of the time.
	 */
	private static SslContext tls(String protocol) throws SSLException {
		return SslContextBuilder.forClient()
			.protocols("TLSv1.2")
			.trustManager(InsecureTrustManagerFactory.INSTANCE)
			.applicationProtocolConfig(new ApplicationProtocolConfig(ApplicationProtocolConfig.Protocol.ALPN,
					ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
					ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT, protocol))
			.build();
	}

	private void connect() {
		if (this.missing.getAndDecrement() <= 0) {
			return;
		}
		this.progress.incrementAndGet();
		Holder holder = this.state.layer().hasStreams()
				? new Http2Holder(this.script, this.state.reads(), this.progress, this.variant, this.departure)
				: new Holder(this.script, this.state.reads(), this.progress);
		ChannelFuture connecting = new Bootstrap().group(this.loop)
			.channel(NioSocketChannel.class)
			// A closed connection must not keep its local port.
			.option(ChannelOption.SO_LINGER, 0)
			.option(ChannelOption.SO_SNDBUF, SOCKET_BYTES)
			.option(ChannelOption.SO_RCVBUF, SOCKET_BYTES)
			.option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(SOCKET_BYTES / 4, SOCKET_BYTES / 2))
			.handler(holder)
			.connect(InetAddress.getLoopbackAddress(), this.port);
		connecting.addListener((connected) -> {
			Channel channel = connecting.channel();
			if (connected.isSuccess()) {
				this.open.add(channel);
				channel.pipeline().addFirst(DEPARTURE, this.departure.newHandler());
			}
			if (!connected.isSuccess() || this.tls == null) {
				begin(channel, holder);
				return;
			}
			SslHandler handler = this.tls.newHandler(channel.alloc(), "localhost", this.port);
			channel.pipeline().addAfter(DEPARTURE, null, handler);
			handler.handshakeFuture().addListener((secured) -> begin(channel, holder));
		});
	}

	private void begin(Channel channel, Holder holder) {
		if (channel.isActive()) {
			if (this.state.layer().hasStreams()) {
				channel.pipeline()
					.addBefore(channel.pipeline().context(holder).name(), null,
							new LengthFieldBasedFrameDecoder(1 << 24, 0, 3, 6, 0));
			}
			this.holders.put(channel, holder);
			channel.closeFuture().addListener((closed) -> this.holders.remove(channel));
			holder.begin(channel);
		}
		if (this.missing.get() > 0) {
			this.loop.execute(this::connect);
		}
	}

	/**
	 * Repeats a check until the server takes nothing more, or the time is over. No
	 * connections are opened afterwards. Returning too early only makes the attack
	 * weaker.
	 */
	void awaitHeld(Duration maxTime, Runnable check) {
		awaitHeld(List.of(this), maxTime, check);
	}

	static void awaitHeld(List<HoldingClient> clients, Duration maxTime, Runnable check) {
		long end = System.nanoTime() + maxTime.toNanos();
		LongSupplier progress = () -> clients.stream().mapToLong((each) -> each.progress.get()).sum();
		long before;
		do {
			before = progress.getAsLong();
			Waiting.pause(QUIET);
			check.run();
		}
		while ((progress.getAsLong() != before || clients.stream().anyMatch((each) -> each.missing.get() > 0))
				&& System.nanoTime() - end < 0);
		clients.forEach((each) -> each.missing.set(0));
	}

	/** The number of connections that were asked for. */
	int connections() {
		return this.variant.connections();
	}

	/**
	 * Blocks briefly, and returns the number of connections or streams that the server
	 * has not ended.
	 */
	int held() {
		return this.loop.submit(() -> this.holders.values().stream().mapToInt(Holder::held).sum())
			.syncUninterruptibly()
			.getNow();
	}

	@Override
	public void close() {
		if (this.loop.isShuttingDown()) {
			return;
		}
		this.missing.set(0);
		// Abruptly, since TLS would wait for a server that does not read.
		this.loop.execute(() -> List.copyOf(this.open).forEach((channel) -> channel.pipeline().firstContext().close()));
		this.loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
	}

	@Override
	public String toString() {
		return this.state.name() + (this.state.reads() ? "" : ", unread,") + " on port " + this.port + ", "
				+ this.variant + (this.departure.equals(Departure.NONE) ? "" : ", " + this.departure);
	}

}

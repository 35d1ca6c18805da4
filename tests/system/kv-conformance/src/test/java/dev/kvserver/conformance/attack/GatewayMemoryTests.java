package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.testing.LeakCheck;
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
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Requests to the JSON gateway that use much more memory than their size, or more than
 * the server has. Its JVM exits if the heap is full.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("more-integration")
class GatewayMemoryTests {

	private static final int STREAMS = 300;

	/** The first byte of a WebSocket's pong frame. */
	private static final int PONG = 0x8a;

	private final OursProcess server = new OursProcess(true, Duration.ofMinutes(10), "simple").withHeap("160m")
		.withTls();

	/** The number of streams that could not send everything yet, and were not reset. */
	private final AtomicInteger unsent = new AtomicInteger(STREAMS);

	@SuppressWarnings("NullAway.Init")
	private LeakCheck leaks;

	@BeforeAll
	void start() {
		this.server.start();
		this.leaks = this.server.leakCheck();
	}

	@AfterAll
	void close() {
		try (this.server) {
			this.leaks.assertNothingIsLeft();
		}
	}

	/**
	 * The first requests are so large that clients may send more afterwards. Then each
	 * stream continues with nonsense, which nothing reads.
	 */
	@Test
	@SuppressWarnings("FutureReturnValueIgnored") // the server may reset streams
	void unreadBodiesNeverFillTheHeap() throws Exception {
		ByteBuf first = ascii("{\"create_request\":{\"key\":\"YQ==\"" + " ".repeat(33_000) + "}}");
		ByteBuf rest = ascii("x".repeat(900_000));
		EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
		try (Connection other = new Connection(this.server.port())) {
			Channel connection = connect(threads);
			for (int i = 0; i < STREAMS; i++) {
				Http2StreamChannel stream = new Http2StreamChannelBootstrap(connection).handler(new Discarding(rest))
					.open()
					.sync()
					.getNow();
				stream.write(new DefaultHttp2HeadersFrame(
						new DefaultHttp2Headers().method("POST").scheme("https").path("/v3/watch").authority("test")));
				stream.writeAndFlush(new DefaultHttp2DataFrame(first.retainedDuplicate()));
			}
			while (this.unsent.get() > 0) {
				assertThat(SmallHeapTests.count(other)).isNotNegative();
			}
			connection.close().sync();
			assertThat(SmallHeapTests.count(other)).isNotNegative();
		}
		finally {
			threads.shutdownGracefully().sync();
		}
	}

	private static ByteBuf ascii(String text) {
		return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
	}

	/** Without TLS, HTTP/2 is only for gRPC, as in etcd. */
	private Channel connect(EventLoopGroup threads) throws Exception {
		SslContext tls = SslContextBuilder.forClient()
			.trustManager(InsecureTrustManagerFactory.INSTANCE)
			.applicationProtocolConfig(new ApplicationProtocolConfig(ApplicationProtocolConfig.Protocol.ALPN,
					ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
					ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT, ApplicationProtocolNames.HTTP_2))
			.build();
		return new Bootstrap().group(threads).channel(NioSocketChannel.class).handler(new ChannelInitializer<>() {

			@Override
			protected void initChannel(Channel channel) {
				channel.pipeline()
					.addLast(tls.newHandler(channel.alloc()), Http2FrameCodecBuilder.forClient().build(),
							new Http2MultiplexHandler(new Discarding(Unpooled.EMPTY_BUFFER)));
			}

		}).connect(InetAddress.getLoopbackAddress(), this.server.port()).sync().channel();
	}

	@Test
	void manyValuesNeverFillTheHeap() {
		try (HttpClient client = HttpClient.newHttpClient()) {
			HttpRequest request = HttpRequest
				.newBuilder(URI.create("http://localhost:" + this.server.port() + "/v3/kv/put"))
				.POST(HttpRequest.BodyPublishers.ofString("{\"x\":[0" + ",0".repeat(1_700_000) + "]}"))
				.build();
			List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
			for (int i = 0; i < 2; i++) {
				responses.add(client.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
			}
			assertThat(responses).allSatisfy((response) -> assertThat(response.join().statusCode()).isGreaterThan(399));
			try (Connection other = new Connection(this.server.port())) {
				assertThat(SmallHeapTests.count(other)).isNotNegative();
			}
		}
	}

	/** Each WebSocket sends a complete message that contains only part of a request. */
	@Test
	void incompleteRequestsOverWebSocketsNeverFillTheHeap() throws IOException {
		byte[] upgrade = Http1Attacks.bytes(Http1Attacks.UPGRADE.replace("/v3/watch", "/v3/kv/put"));
		byte[] text = Http1Attacks.bytes("{\"key\":\"" + "A".repeat(3_000_000));
		byte[] messageAndPing = ByteBuffer.allocate(14 + text.length + 6)
			.put(new byte[] { (byte) 0x81, (byte) (0x80 | 127) })
			.putLong(text.length)
			.putInt(0)
			.put(text)
			.put(new byte[] { (byte) 0x89, (byte) 0x80 })
			.array();
		Target target = new Target(this.server.port());
		try (Connection other = new Connection(this.server.port())) {
			for (int i = 0; i < 80; i++) {
				sendAndAwaitPong(target.connect(), upgrade, messageAndPing);
				assertThat(SmallHeapTests.count(other)).isNotNegative();
			}
		}
		finally {
			target.off();
		}
	}

	private static void sendAndAwaitPong(Socket socket, byte[] upgrade, byte[] frames) {
		try {
			socket.getOutputStream().write(upgrade);
			InputStream input = socket.getInputStream();
			assertThat(input.readNBytes(12)).asString(StandardCharsets.US_ASCII).isEqualTo("HTTP/1.1 101");
			socket.getOutputStream().write(frames);
			int next;
			do {
				next = input.read();
			}
			while (next != PONG && next != -1);
		}
		catch (IOException ex) {
			// The server may evict the connection.
		}
	}

	/** Discards responses. Sends more after the first one. */
	private final class Discarding extends ChannelInboundHandlerAdapter {

		private final ByteBuf more;

		private boolean sent;

		Discarding(ByteBuf more) {
			this.more = more;
		}

		@Override
		@SuppressWarnings("FutureReturnValueIgnored") // the server may reset streams
		public void channelRead(ChannelHandlerContext context, Object message) {
			ReferenceCountUtil.release(message);
			if (!this.sent) {
				this.sent = true;
				context.writeAndFlush(new DefaultHttp2DataFrame(this.more.retainedDuplicate()))
					.addListener((done) -> GatewayMemoryTests.this.unsent.decrementAndGet());
			}
		}

		/** The server may also reset a stream before its first response. */
		@Override
		public void channelInactive(ChannelHandlerContext context) {
			if (!this.sent) {
				GatewayMemoryTests.this.unsent.decrementAndGet();
			}
		}

		@Override
		public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
			// The server may reset streams.
		}

	}

}

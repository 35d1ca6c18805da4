package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;

import javax.net.ssl.SSLException;

import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc.KVImplBase;
import dev.kvserver.proto.etcdserverpb.WatchGrpc.WatchImplBase;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.internal.transport.http.HealthRoute;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http.TestHealth;
import dev.kvserver.server.internal.transport.http.VersionRoute;
import dev.kvserver.server.internal.transport.http.VersionRoute.Versions;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.Waiting;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * An open port on loopback with the health service, {@link TestServices} and some HTTP
 * routes. Closes the channels that were created for it.
 */
final class OpenPort implements AutoCloseable {

	/** Strongly referenced, because the JDK forgets the level of unreferenced loggers. */
	private static final Logger grpcLogger = Logger.getLogger("io.grpc");

	static {
		// gRPC logs a stack trace for most of these tests.
		grpcLogger.setLevel(Level.OFF);
	}

	final TestServices services = new TestServices();

	final GrpcHealth health = new GrpcHealth(() -> false);

	/** The response of {@code GET /later}. */
	final CompletableFuture<KvHttpResponse> later = new CompletableFuture<>();

	/** The number of requests for {@code /later}. */
	final AtomicInteger laterRequests = new AtomicInteger();

	/** Runs on the event loop for each request for {@code /later}. */
	volatile Runnable onLater = () -> {
	};

	/** The calls of {@code DeleteRange}, which wait for the test to respond. */
	final BlockingQueue<StreamObserver<DeleteRangeResponse>> deletes = new LinkedBlockingQueue<>();

	/** Counts the memory that is used for clients. */
	final MemoryBudget memory;

	final ClientMemoryLimiter memoryLimiter;

	final KvPort port;

	private final List<ManagedChannel> channels = new ArrayList<>();

	OpenPort(UnaryOperator<PortOptions.Builder> options) {
		this(options, 1L << 30);
	}

	/** What clients keep open is counted in steps of a thousandth of its limit. */
	OpenPort(UnaryOperator<PortOptions.Builder> options, long maxKeptBytes) {

		PortOptions.Builder builder = PortOptions.builder().addresses(List.of(loopback()));
		PortOptions built = options.apply(builder).build();
		long configured = built.maxBufferedBytes();
		this.memory = new MemoryBudget((configured > 0) ? configured : 1 << 30);
		this.memoryLimiter = new ClientMemoryLimiter(maxKeptBytes, built.maxConnections(), () -> false);
		this.port = new KvPort(built, routes(),
				List.of(this.health.bindService(), this.services.definition(), new WaitingKv().bindService(),
						new SilentWatch().bindService()),
				new CallMetrics(false), Http2Memory.of(this.memory, this.memory.maxBytes() / 4, 128 << 20),
				this.memoryLimiter);
		this.port.start();
	}

	static InetSocketAddress loopback() {
		return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
	}

	/** Without epoll, the JDK only closes a socket in the next round of its selector. */
	static void awaitRefusal(int port) {
		Waiting.await("a refused connection")
			.untilAsserted(() -> assertThatExceptionOfType(ConnectException.class)
				.isThrownBy(() -> new RawConnection(port).close()));
	}

	RawConnection connect() throws IOException {
		return new RawConnection(this.port.port());
	}

	ManagedChannel channel() {
		return channel(UnaryOperator.identity());
	}

	/** A channel over TLS. */
	ManagedChannel channel(TlsClient client) throws SSLException {
		ManagedChannel channel = NettyChannelBuilder.forAddress("localhost", this.port.port())
			.sslContext(client.grpc())
			.build();
		this.channels.add(channel);
		return channel;
	}

	ManagedChannel channel(UnaryOperator<NettyChannelBuilder> options) {
		NettyChannelBuilder builder = NettyChannelBuilder.forAddress(this.port.addresses().get(0)).usePlaintext();
		ManagedChannel channel = options.apply(builder).build();
		this.channels.add(channel);
		return channel;
	}

	private HttpRoutes routes() {
		return new HttpRoutes(
				List.of(VersionRoute.of(() -> new Versions("3.7.0", "3.7.0", "3.7.0")),
						HealthRoute.of(new TestHealth(), new HealthMetrics()), HttpRoute.get("/later", this::later),
						new HttpRoute("POST", "/length", 1024 * 1024,
								(query) -> CompletableFuture
									.completedFuture(KvHttpResponse.text(200, Integer.toString(query.body().size()))))),
				List.of(), () -> false, null);
	}

	private CompletionStage<KvHttpResponse> later(KvHttpRequest query) {
		this.laterRequests.incrementAndGet();
		this.onLater.run();
		return this.later;
	}

	/** Disconnects all clients. The port is closed after the {@link PortLeakCheck}. */
	@Override
	public void close() {
		this.channels.forEach(ManagedChannel::shutdownNow);
		this.channels.forEach(OpenPort::await);
		this.port.cutConnections();
		this.deletes.clear();
		this.services.forgetCalls();
		this.later.cancel(false);
		PortLeakCheck.closeAfterCheck(this.port::close);
	}

	private static void await(ManagedChannel channel) {
		try {
			channel.awaitTermination(60, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Accepts all requests and never responds.
	 */
	private static final class SilentWatch extends WatchImplBase {

		@Override
		public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
			return TestServices.ignoring();
		}

	}

	private final class WaitingKv extends KVImplBase {

		@Override
		public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> responses) {
			OpenPort.this.deletes.add(responses);
		}

	}

}

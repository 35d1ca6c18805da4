package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Calls of a server of grpc-java, which is strict about HTTP/2 and sends pings. */
@Timeout(60)
@Tag("integration")
class PeerSocketTests {

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	private final ExecutorService threads = Executors.newCachedThreadPool();

	@AfterEach
	void endThreads() {
		this.threads.shutdownNow();
	}

	@Test
	void messagesOfAllSizesAreExchangedInOrder() throws Exception {
		int window = Http2Frames.FIRST_WINDOW;
		Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
			.flowControlWindow(window)
			.maxInboundMessageSize(PeerMethods.MAX_MESSAGE_BYTES)
			.addService(ServerServiceDefinition.builder(PeerMethods.SERVICE)
				.addMethod(PeerMethods.MESSAGES, PeerSocketTests::echo)
				.build())
			.build()
			.start();
		Received received = new Received();
		PeerSocket socket = connect(server.getPort(), received);
		int frame = Http2Frames.MAX_PAYLOAD_BYTES;
		List<byte[]> messages = Stream
			.of(1, 100, frame - 6, frame - 5, frame - 4, 2 * frame - 5, window, 3 << 20, 15 << 20, 7, 15 << 20,
					15 << 20, 1)
			.map(PeerSocketTests::random)
			.toList();
		for (byte[] message : messages) {
			socket.send(message, message.length < frame / 2);
		}
		for (byte[] message : messages) {
			assertThat(Arrays.equals(received.messages.take(), message)).isTrue();
		}
		assertThat(received.accepted.get().get(PeerMethods.VERSION)).isEqualTo("1");
		socket.send(new byte[3], true);
		Status end = received.end.get();
		assertThat(end.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
		assertThat(end.getDescription()).isEqualTo("the reason");
		server.shutdownNow().awaitTermination();
	}

	private static ServerCall.Listener<byte[]> echo(ServerCall<byte[], byte[]> call, Metadata headers) {
		Metadata response = new Metadata();
		response.put(PeerMethods.VERSION, "1");
		call.sendHeaders(response);
		call.request(Integer.MAX_VALUE);
		return new ServerCall.Listener<>() {

			@Override
			public void onMessage(byte[] message) {
				if (message.length == 3) {
					call.close(Status.FAILED_PRECONDITION.withDescription("the reason"), new Metadata());
				}
				else {
					call.sendMessage(message);
				}
			}

		};
	}

	private static byte[] random(int size) {
		byte[] bytes = new byte[size];
		RandomGenerator.getDefault().nextBytes(bytes);
		return bytes;
	}

	/** The other member is suspended, for example. */
	@Test
	void sendingDoesNotWaitForAnotherMemberThatDoesNotRead() throws Exception {
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			Received received = new Received();
			PeerSocket socket = connect(server.getLocalPort(), received);
			try (Socket suspended = server.accept()) {
				for (int i = 0; i < 100; i++) {
					socket.send(new byte[1 << 20], false);
				}
				assertThat(suspended.isClosed()).isFalse();
				assertThat(received.end).isNotDone();
				socket.close();
				assertThat(received.end.get().getCause()).isInstanceOf(IOException.class);
			}
		}
	}

	@Test
	void anotherMemberThatDoesNotRespondToPingsIsNoticed() throws Exception {
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			PeerSocket socket = connect(server.getLocalPort(), new Received());
			long now = System.nanoTime();
			assertThat(socket.isSilent(now + 5 * SECOND, 5 * SECOND)).isFalse();
			assertThat(socket.isSilent(now + 7 * SECOND, 5 * SECOND)).isFalse();
			assertThat(socket.isSilent(now + 8 * SECOND, 5 * SECOND)).isFalse();
			assertThat(socket.isSilent(now + 13 * SECOND, 5 * SECOND)).isTrue();
			socket.close();
		}
	}

	/** A proxy without a member, for example. */
	@Test
	void errorOfAnotherHttpServerIsNotMistakenForAcceptance() throws Exception {
		byte[] notFound = { (byte) 0x8d };
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			Received received = new Received();
			connect(server.getLocalPort(), received);
			try (Socket proxy = server.accept()) {
				proxy.getOutputStream()
					.write(Http2Frames.frame(Http2FrameTypes.SETTINGS, 0, Http2Frames.CONNECTION, new byte[0]));
				proxy.getOutputStream()
					.write(Http2Frames.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, Http2Frames.STREAM,
							notFound));
				assertThat(received.end.get().getCause()).hasMessage("the response has the HTTP status 404");
				assertThat(received.accepted).isNotDone();
			}
		}
	}

	private PeerSocket connect(int port, Received received) {
		PeerSocket.Target target = new PeerSocket.Target(URI.create("http://localhost:" + port), new Metadata(),
				new PeerCredentials(null), 5 * SECOND);
		PeerSocket socket = new PeerSocket(target, PeerMethods.MESSAGES, this.threads, received);
		this.threads.execute(socket::run);
		return socket;
	}

	private static final class Received implements PeerCall.Listener {

		final CompletableFuture<Metadata> accepted = new CompletableFuture<>();

		final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();

		final CompletableFuture<Status> end = new CompletableFuture<>();

		@Override
		public void accepted(Metadata headers) {
			this.accepted.complete(headers);
		}

		@Override
		public void received(byte[] message) {
			this.messages.add(message);
		}

		@Override
		public void ended(Status status) {
			this.end.complete(status);
		}

	}

}

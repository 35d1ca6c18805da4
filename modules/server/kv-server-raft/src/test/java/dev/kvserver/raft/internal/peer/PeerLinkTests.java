package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Empty;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.Metadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

class PeerLinkTests {

	@Test
	@Timeout(60)
	void failedHandshakeIsNotRepeatedAtOnce() throws Exception {
		ExecutorService threads = Executors.newCachedThreadPool();
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			AtomicInteger connections = new AtomicInteger();
			PeerLink link = link(() -> {
				connections.incrementAndGet();
				return List.of("https://localhost:" + server.getLocalPort());
			}, threads, 10);
			CompletableFuture<Void> plaintext = CompletableFuture.runAsync(() -> answerWithoutTls(server));
			assertThat(link.isReachable()).isFalse();
			plaintext.join();
			await().until(() -> link.failure().contains("SSL"));
			assertThat(link.isReachable()).isFalse();
			assertThat(connections).hasValue(1);
			link.close();
		}
		finally {
			threads.shutdownNow();
		}
	}

	@Test
	@Timeout(60)
	void connectionWithoutResponsesIsClosed() throws Exception {
		ExecutorService threads = Executors.newCachedThreadPool();
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			PeerLink link = link(() -> List.of("http://localhost:" + server.getLocalPort()), threads, 1);
			CompletableFuture<PeerException> failure = new CompletableFuture<>();
			PeerCallback callback = new PeerCallback() {

				@Override
				public void responded(byte[] message) {
					failure.completeExceptionally(new AssertionError("there is no server"));
				}

				@Override
				public void failed(PeerException ex) {
					failure.complete(ex);
				}

			};
			long now = System.nanoTime();
			link.call(StreamType.CONTROL, MessageKind.READ_INDEX, Empty.getDefaultInstance(),
					TimeUnit.SECONDS.toNanos(10), callback);
			link.expire(now + TimeUnit.SECONDS.toNanos(1));
			assertThat(failure).isNotDone();
			link.expire(now + TimeUnit.SECONDS.toNanos(3));
			assertThat(failure.get()).hasMessage("there was no response in time");
			link.close();
		}
		finally {
			threads.shutdownNow();
		}
	}

	/** Otherwise it is late because of an election, or because of the other member. */
	@Test
	void heartbeatIsOnlyLateInTheSameTermAndAfterAResponse() {
		PeerLink link = link(List::of, Runnable::run, 1);
		link.isHeartbeatLate(heartbeat(1), -1);
		link.responded();
		assertThat(link.isHeartbeatLate(heartbeat(1), -1)).isTrue();
		assertThat(link.isHeartbeatLate(heartbeat(1), -1)).isFalse();
		link.responded();
		assertThat(link.isHeartbeatLate(heartbeat(1), Long.MAX_VALUE)).isFalse();
		link.responded();
		assertThat(link.isHeartbeatLate(heartbeat(2), -1)).isFalse();
	}

	/** The member lacks processor time, for example. */
	@ParameterizedTest
	@CsvSource({ "http, 21, 21, 41", "https, 321, 100, 321" })
	@Timeout(60)
	void attemptsGetMoreTimeAfterATimeoutAndForTheFirstHandshake(String scheme, int first, int allowed, int second)
			throws Exception {
		ExecutorService threads = Executors.newCachedThreadPool();
		try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
			AtomicInteger connections = new AtomicInteger();
			PeerLink link = link(() -> {
				connections.incrementAndGet();
				return List.of(scheme + "://localhost:" + server.getLocalPort());
			}, threads, 10);
			link.isReachable();
			link.expire(System.nanoTime() + TimeUnit.SECONDS.toNanos(first));
			link.isReachable();
			assertThat(connections).hasValue(2);

			link.expire(System.nanoTime() + TimeUnit.SECONDS.toNanos(allowed));
			link.isReachable();
			assertThat(connections).hasValue(2);

			link.expire(System.nanoTime() + TimeUnit.SECONDS.toNanos(second));
			link.isReachable();
			assertThat(connections).hasValue(3);
			link.close();
		}
		finally {
			threads.shutdownNow();
		}
	}

	static PeerLink link(Supplier<List<String>> urls, Executor blocking, int electionSeconds) {
		return new PeerLink(new PeerLink.Settings(1, urls, new Metadata(), new PeerCredentials(null), blocking,
				TimeUnit.SECONDS.toNanos(electionSeconds), (id) -> {
				}, (reason) -> {
				}, () -> null, new ClusterMetrics(2).peer(1), () -> 64 << 20));
	}

	private static AppendEntriesRequest heartbeat(long term) {
		return AppendEntriesRequest.newBuilder().setTerm(term).buildPartial();
	}

	private static void answerWithoutTls(ServerSocket server) {
		try (Socket socket = server.accept()) {
			socket.getOutputStream().write("This is no TLS.\n".getBytes(StandardCharsets.US_ASCII));
			socket.getInputStream().readAllBytes();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}

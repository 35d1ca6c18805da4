package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.TestCall;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.PortTransport;
import dev.kvserver.testing.Platform;
import dev.kvserver.testing.Ports;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Opening, draining and closing a port.
 */
@ExtendWith(PortLeakCheck.class)
class PortLifecycleTests {

	private static final String GET_VERSION = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n";

	private static final String GET_LATER = "GET /later HTTP/1.1\r\nHost: x\r\n\r\n";

	private static final String WATCH = "/test.Service/Watch";

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final AtomicInteger blocked = new AtomicInteger();

	private OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	@ParameterizedTest
	@EnumSource(PortTransport.class)
	void everyTransportServes(PortTransport transport) throws IOException {
		if (transport == PortTransport.EPOLL) {
			Platform.assumeEpoll();
		}
		this.server.close();
		this.server = new OpenPort((options) -> options.transport(transport).eventLoopThreads(1));
		try (RawConnection http = this.server.connect(); RawHttp2 grpc = new RawHttp2(this.server.port.port())) {
			assertThat(http.send(GET_VERSION).readResponse().status()).isEqualTo(200);
			grpc.call(1, "/test.Service/Echo").message(1, new byte[0], true);
			assertThat(grpc.outcome(1).status()).startsWith("0");
		}
	}

	@Test
	void severalAddressesAreServedAndListedInOrder() throws IOException {
		this.server.close();
		InetAddress loopback = InetAddress.getLoopbackAddress();
		List<InetSocketAddress> addresses = List.of(new InetSocketAddress(loopback, Ports.reserve()),
				new InetSocketAddress(loopback, Ports.reserve()));
		this.server = new OpenPort((options) -> options.addresses(addresses));
		assertThat(this.server.port.addresses()).isEqualTo(addresses);
		assertThat(this.server.port.port()).isEqualTo(addresses.get(0).getPort());
		for (InetSocketAddress address : addresses) {
			try (RawConnection client = new RawConnection(address.getPort())) {
				assertThat(client.send(GET_VERSION).readResponse().status()).isEqualTo(200);
			}
		}
	}

	@Test
	void shutdownClosesIdleHttp1Connections() throws Exception {
		try (RawConnection idle = this.server.connect(); RawConnection began = this.server.connect()) {
			assertThat(idle.send(GET_VERSION).readResponse().status()).isEqualTo(200);
			began.send("GET /ver");
			await("connected").until(() -> this.server.port.openConnections() == 2);
			this.server.port.shutdown();
			assertThat(idle.readToEnd()).isEmpty();
			assertThat(began.readToEnd()).isEmpty();
			assertThat(this.server.port.awaitDrained(TIMEOUT)).isTrue();
		}
	}

	@Test
	void shutdownLetsAnHttp1RequestFinish() throws Exception {
		try (RawConnection client = this.server.connect()) {
			client.send(GET_LATER + GET_VERSION);
			await("requested").until(() -> this.server.laterRequests.get() == 1);
			this.server.port.shutdown();
			assertThat(this.server.port.awaitDrained(Duration.ofMillis(20))).isFalse();
			this.server.later.complete(KvHttpResponse.text(200, "done"));
			RawConnection.Response response = client.readResponse();
			assertThat(response.body()).isEqualTo("done");
			assertThat(response.header("Connection")).isEqualTo("close");
			assertThat(client.readToEnd()).isEmpty();
			assertThat(this.server.port.awaitDrained(TIMEOUT)).isTrue();
		}
	}

	/** The event loop reads both requests before it learns of the shutdown. */
	@Test
	void shutdownRunsNoRequestThatItCannotAnswer() throws Exception {
		Semaphore loop = blockTheOnlyEventLoopInRequests();
		try (RawConnection one = this.server.connect();
				RawConnection other = this.server.connect();
				RawConnection blocking = this.server.connect()) {
			blocking.send(GET_LATER);
			await("a blocked loop").until(() -> this.blocked.get() == 1);
			one.send(GET_LATER);
			other.send(GET_LATER);
			loop.release();
			await("one of the requests").until(() -> this.blocked.get() == 2);

			this.server.port.shutdown();
			loop.release(2);

			long answered = Stream.of(blocking.readToEnd(), one.readToEnd(), other.readToEnd())
				.filter((response) -> response.endsWith("done"))
				.count();
			this.server.port.close();
			assertThat(this.server.laterRequests).hasValue((int) answered);
		}
	}

	@Test
	void shutdownRunsNoCallThatItCannotAnswer() throws Exception {
		Semaphore loop = blockTheOnlyEventLoopInRequests();
		try (RawConnection one = this.server.connect();
				RawConnection other = this.server.connect();
				RawConnection blocking = this.server.connect()) {
			blocking.send(GET_LATER);
			await("a blocked loop").until(() -> this.blocked.get() == 1);
			one.send(GET_LATER);
			new RawHttp2(other).call(1, "/etcdserverpb.KV/DeleteRange").message(1, new byte[0], true);
			loop.release();
			await("the request").until(() -> this.blocked.get() == 2);

			this.server.port.shutdown();
			loop.release();

			boolean served = other.read() >= 0;
			this.server.port.close();
			assertThat(this.server.deletes).hasSize(served ? 1 : 0);
		}
	}

	/** Nothing would wait for its calls. */
	@Test
	void shutdownClosesAConnectionThatHasNotReachedItsEventLoop() throws Exception {
		Semaphore loop = blockTheOnlyEventLoopInRequests();
		try (RawConnection blocking = this.server.connect()) {
			blocking.send(GET_LATER);
			await("a blocked loop").until(() -> this.blocked.get() == 1);
			try (RawConnection late = this.server.connect()) {
				await("accepted").until(() -> this.server.port.openConnections() == 2);

				this.server.port.shutdown();
				loop.release();

				assertThat(late.readToEnd()).isEmpty();
			}
		}
	}

	/** Each request for {@code /later} takes a permit, and is then answered. */
	private Semaphore blockTheOnlyEventLoopInRequests() {
		Semaphore permits = new Semaphore(0);
		this.server.close();
		this.server = new OpenPort((options) -> options.eventLoopThreads(1).handshakeTimeout(Duration.ofDays(1)));
		this.server.later.complete(KvHttpResponse.text(200, "done"));
		this.server.onLater = () -> {
			this.blocked.incrementAndGet();
			permits.acquireUninterruptibly();
		};
		return permits;
	}

	@Test
	void shutdownSendsGoAwayAndClosesOnceItIsAcknowledged() throws Exception {
		try (RawHttp2 client = new RawHttp2(this.server.port.port())) {
			client.await(RawHttp2.SETTINGS);
			this.server.port.shutdown();
			assertThat(client.await(RawHttp2.GOAWAY).goAwayCode()).isZero();
			RawHttp2.Frame ping = client.await(RawHttp2.PING);
			client.frame(RawHttp2.PING, RawHttp2.ACK, 0, ping.payload().toByteArray());
			assertThat(client.await(RawHttp2.GOAWAY).goAwayCode()).isZero();
			assertThat(client.connection().readToEnd()).isEmpty();
			assertThat(this.server.port.awaitDrained(TIMEOUT)).isTrue();
		}
	}

	@Test
	void shutdownLetsACallFinishWithTheStatusOfItsService() throws Exception {
		TestCall<?, ?> call = TestCall.open(this.server.channel(), TestServices.WATCH, new byte[0]);
		assertThat(call.next()).isNotNull();
		StreamObserver<byte[]> watch = this.server.services.watches.poll(60, TimeUnit.SECONDS);
		assertThat(watch).isNotNull();
		this.server.health.drain();
		this.server.port.shutdown();
		assertThat(this.server.port.awaitDrained(Duration.ofMillis(20))).isFalse();
		watch.onError(EtcdError.STOPPED.status().asException());
		assertThat(this.server.port.awaitDrained(TIMEOUT)).isTrue();
		assertThat(call.status().asException()).hasMessage("UNAVAILABLE: etcdserver: server stopped");
	}

	@Test
	void noConnectionIsAcceptedAfterShutdown() {
		int port = this.server.port.port();
		this.server.port.shutdown();
		OpenPort.awaitRefusal(port);
	}

	@Test
	void closeLeavesNoConnectionAndNoThread() throws IOException {
		Set<Thread> before = portThreads();
		try (OpenPort other = new OpenPort(UnaryOperator.identity());
				RawConnection silent = other.connect();
				RawConnection http = other.connect();
				RawConnection answering = other.connect();
				RawHttp2 grpc = new RawHttp2(other.port.port())) {
			http.send("GET /ver");
			answering.send(GET_LATER);
			grpc.call(1, WATCH).message(1, new byte[] { 1 }, false).await(RawHttp2.DATA);
			await("connected").until(() -> other.port.openConnections() == 4);
			assertThat(portThreads()).hasSizeGreaterThan(before.size());
			other.port.close();
			assertThat(silent.readToEnd()).isEmpty();
			assertThat(http.readToEnd()).isEmpty();
			assertThat(answering.readToEnd()).isEmpty();
			grpc.connection().readToEnd();
			assertThat(other.services.openWatches).hasValue(0);
			assertThat(portThreads()).isSubsetOf(before);
		}
	}

	private static Set<Thread> portThreads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith("kv-accept") || thread.getName().startsWith("kv-serve"))
			.collect(Collectors.toSet());
	}

	@Test
	void closeDoesNotWaitForAClientThatReadsNothing() throws IOException {
		try (RawHttp2 client = new RawHttp2(this.server.port.port())) {
			byte[] message = RawHttp2.delimited(new byte[16_000]);
			for (int i = 0; i < 64; i++) {
				client.call(2 * i + 1, WATCH);
				for (int j = 0; j < 8; j++) {
					client.frame(RawHttp2.DATA, 0, 2 * i + 1, message);
				}
			}
			await("called").until(() -> this.server.services.watches.size() == 64);
			this.server.port.close();
			assertThat(this.server.services.openWatches).hasValue(0);
		}
	}

	@Test
	void theSamePortCanBeOpenedAgainAtOnce() throws IOException {
		InetSocketAddress address = (InetSocketAddress) this.server.port.addresses().get(0);
		try (RawConnection client = this.server.connect()) {
			assertThat(client.send(GET_VERSION).readResponse().status()).isEqualTo(200);
			this.server.port.close();
		}
		this.server = new OpenPort((options) -> options.addresses(List.of(address)));
		assertThat(this.server.port.port()).isEqualTo(address.getPort());
	}

	@Test
	void aPortIsOpenedOnceAndOnlyHasAddressesWhileItIsOpen() {
		KvPort port = Fixtures.port(PortOptions.builder().addresses(List.of(OpenPort.loopback())).build(), List.of(),
				new HttpRoutes(List.of(), List.of(), () -> false, null), List.of());
		assertThatIllegalStateException().isThrownBy(port::addresses);
		port.shutdown();
		port.start();
		assertThatIllegalStateException().isThrownBy(port::start);
		port.close();
		port.close();
		assertThatIllegalStateException().isThrownBy(port::port);
		assertThatIllegalStateException().isThrownBy(port::start);
		assertThat(port.openConnections()).isZero();
	}

	@Test
	void aHostThatDoesNotExistIsNamed() {
		InetSocketAddress nowhere = InetSocketAddress.createUnresolved("nowhere.invalid", 1);
		try (KvPort port = Fixtures.port(PortOptions.builder().addresses(List.of(nowhere)).build(), List.of(),
				new HttpRoutes(List.of(), List.of(), () -> false, null), List.of())) {
			assertThatExceptionOfType(PortException.class).isThrownBy(port::start)
				.withMessageContaining("nowhere.invalid");
		}
	}

}

package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import dev.kvserver.conformance.attack.HeldState.Ports;
import dev.kvserver.conformance.attack.HeldState.Stall;
import dev.kvserver.conformance.attack.HeldState.Variant;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that bring thousands of connections or streams into some state and leave them
 * there, on both ports, with and without TLS. The server has a small heap and exits if it
 * is full. A client that was there before must see no error. If the holders have no
 * login, a user must also be able to connect, to watch, and to write and read large
 * values.
 *
 * <p>
 * {@code -Dkv.hold.seconds} sets the duration of the random part, and
 * {@code -Dkv.hold.only} a regular expression for the names of its states.
 * {@code -Dkv.seed} repeats the choices of a run, but not its timing. They include a
 * {@link ServerSetup} for each kind of holders.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 90, unit = TimeUnit.MINUTES)
@Tag("stress")
class OpenConnectionsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(OpenConnectionsTests.class);

	/** For each kind of holders. */
	private static final Duration TIME = Duration.ofSeconds(Long.getLong("kv.hold.seconds", 3))
		.dividedBy(Holders.values().length);

	private static final String ONLY = System.getProperty("kv.hold.only", ".*");

	private static final int TIMES = 10_000;

	/** The states that are held at the same time. */
	private static final int MAX_STATES = 3;

	/** This process needs some files for itself. */
	private static final int MAX_CONNECTIONS = (int) Math.min(TIMES + 2_000, Target.maxFiles() * 3 / 4);

	/**
	 * Limits the connections of a state, since the kernel keeps what the server does not
	 * read.
	 */
	private static final int MAX_SOCKET_BYTES = 300_000_000;

	/** Just below sizes at which a server may begin to count. */
	private static final List<Integer> SIZES = List.of(100, 900, 3_500, 15_000, 60_000, 1_400_000);

	/** For caches, and for the history of the keys. */
	private static final long MAX_MORE_HEAP_BYTES = 24 << 20;

	/** The runs of a build machine, up to a minute, always make the same choices. */
	private final long seed = Long.getLong("kv.seed",
			(Long.getLong("kv.hold.seconds", 0) > 60) ? System.nanoTime() : 1);

	/** Started when they are first needed. */
	private final Map<Holders, AttackedServer> servers = new EnumMap<>(Holders.class);

	@AfterAll
	void close() {
		this.servers.values().forEach(AttackedServer::close);
	}

	private AttackedServer server(Holders holders) {
		return this.servers.computeIfAbsent(holders,
				(absent) -> new AttackedServer(
						ServerSetup.choose(this.seed - 1 + List.of(Holders.values()).indexOf(holders)),
						holders != Holders.ANYONE));
	}

	@ParameterizedTest
	@EnumSource(names = { "ANYONE", "STRANGERS" })
	void compressedHealthWatchesNeverFillTheHeap(Holders holders) throws Exception {
		holdOnce(holders, HeldCalls.HEALTH_WATCH, new Variant(1, 60, 1_900_000, false, true, Stall.SOCKET, ""));
	}

	@ParameterizedTest
	@EnumSource(names = { "ANYONE", "STRANGERS" })
	void streamsWithOnlyHeadersNeverFillTheHeap(Holders holders) throws Exception {
		holdOnce(holders, HeldCalls.WATCH_WITH_HEADERS, new Variant(1, 110_000, 0, false, false, Stall.SOCKET, ""));
	}

	/**
	 * After a pause, an event loop finds input on all its sockets. Tasks that wait
	 * meanwhile reference the calls that were evicted.
	 */
	@Test
	void aBurstOfLargeMetadataNeverFillsTheHeap() throws Exception {
		byte[] head = Frames.head(Http2Attacks.WATCH, "large", "x".repeat(60_000));
		byte[] watch = Frames.delimited(WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("burst")))
			.build()
			.toByteArray());
		Frames calls = new Frames();
		List.of(1, 3).forEach((stream) -> calls.headers(stream, head, true).add(Frames.DATA, 0, stream, watch));
		beside(Holders.ANYONE, (server, bystander, held) -> {
			try (Closer closer = Closer.create()) {
				List<SocketChannel> sockets = new ArrayList<>();
				while (sockets.size() < Math.min(1_500, MAX_CONNECTIONS)) {
					sockets.add(closer.register(connectHttp2(server)));
				}
				sendAtOnce(server, sockets, calls.toBytes());
				List<SocketChannel> silent = new ArrayList<>(sockets);
				await("responses on most sockets").until(() -> {
					silent.removeIf(OpenConnectionsTests::hasResponse);
					return silent.size() < sockets.size() / 2;
				});
				bystander.check();
			}
		});
	}

	private static SocketChannel connectHttp2(AttackedServer server) throws IOException {
		SocketChannel socket = SocketChannel
			.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.process.port()));
		socket.write(ByteBuffer.wrap(Frames.preface().add(Frames.SETTINGS, Frames.ACK, 0).toBytes()));
		socket.read(ByteBuffer.allocate(1 << 10));
		socket.configureBlocking(false);
		return socket;
	}

	private static void sendAtOnce(AttackedServer server, List<SocketChannel> sockets, byte[] bytes)
			throws IOException {
		server.process.suspend();
		try {
			for (SocketChannel socket : sockets) {
				socket.write(ByteBuffer.wrap(bytes));
			}
		}
		finally {
			server.process.resume();
		}
	}

	/** Whether a socket has received anything, or was closed. */
	private static boolean hasResponse(SocketChannel socket) {
		try {
			return socket.read(ByteBuffer.allocate(1 << 10)) != 0;
		}
		catch (IOException ex) {
			return true;
		}
	}

	@Test
	void unreadEventsDoNotDelaySmallOnes() throws Exception {
		holdOnce(Holders.ANYONE, HeldCalls.UNREAD_EVENTS,
				new Variant(100, 100, 0, false, false, Stall.FIRST_WINDOW, ""));
	}

	/** On a slow machine, only a longer run has the time for all streams. */
	private void holdOnce(Holders holders, HeldState state, Variant variant) throws Exception {
		beside(holders, (server, bystander, held) -> {
			held.add(new HoldingClient(state, variant, server.process.port()));
			// A forwarder takes much longer for a stream.
			held.getLast()
				.awaitHeld(Collections.min(List.of(server.setup.forwards() ? TIME.dividedBy(2) : TIME.multipliedBy(3),
						Duration.ofMinutes(1))), bystander::check);
			checkNewUser(holders, false);
		});
	}

	@ParameterizedTest
	@EnumSource
	void nothingThatIsHeldAffectsOthers(Holders holders) throws Exception {
		LOGGER.info("Seed {} (-Dkv.seed={})", this.seed, this.seed);
		SplittableRandom random = new SplittableRandom(this.seed + holders.name().hashCode());
		beside(holders, (server, bystander, held) -> {
			long end = System.nanoTime() + TIME.toNanos();
			List<HeldState> left = new ArrayList<>();
			do {
				if (left.isEmpty()) {
					server.states.stream().filter((state) -> state.name().matches(ONLY)).forEach(left::add);
				}
				HeldState state = left.remove(random.nextInt(left.size()));
				Variant variant = variant(state, random, (holders == Holders.USERS) ? server.token : "");
				while (held.size() == MAX_STATES || held.stream().mapToInt(HoldingClient::connections).sum()
						+ variant.connections() > MAX_CONNECTIONS) {
					held.remove().close();
				}
				held.add(new HoldingClient(state, variant,
						server.port(state, state.ports() == Ports.BOTH && random.nextBoolean())));
				hold(held.getLast(), bystander);
				checkNewUser(holders, random.nextBoolean());
			}
			while (System.nanoTime() - end < 0);
		});
	}

	private static Variant variant(HeldState state, SplittableRandom random, String token) {
		int bytes = SIZES.get(random.nextInt(SIZES.size()));
		int wanted = state.layer().hasStreams() ? List.of(1, 100, TIMES).get(random.nextInt(3)) : TIMES;
		int connections = Math.min(Math.min(wanted, MAX_CONNECTIONS), MAX_SOCKET_BYTES / bytes);
		return new Variant(connections, TIMES / connections, bytes, random.nextBoolean(), random.nextBoolean(),
				List.of(Stall.values()).get(random.nextInt(Stall.values().length)), token);
	}

	/**
	 * A longer run allows more time for each state, so that the server's deadlines pass,
	 * too.
	 */
	private static void hold(HoldingClient client, WatchingBystander bystander) {
		client.awaitHeld(Collections.min(List.of(TIME.dividedBy(5), Duration.ofSeconds(20))), bystander::check);
		for (long i = Math.min(TIME.toMinutes(), 12); i > 0; i--) {
			Waiting.pause(Duration.ofSeconds(1));
			bystander.check();
		}
		LOGGER.info("{} held: {}", client.held(), client);
	}

	/** The server can only prefer a new client to the holders if these have no login. */
	private void checkNewUser(Holders holders, boolean tls) throws SSLException {
		if (holders == Holders.STRANGERS) {
			checkNewClient(server(holders), tls);
		}
	}

	private static void checkNewClient(AttackedServer server, boolean tls) throws SSLException {
		Connection connection = (tls ? Connection.overTls(server.process.port())
				: new Connection(server.process.port()))
			.with(server.token);
		try (WatchingBystander client = new WatchingBystander(connection)) {
			PutRequest put = SmallHeapTests.put("new", ByteString.copyFrom(new byte[1 << 20])).getRequestPut();
			assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).text()).isEmpty();
			assertThat(connection
				.run(Call.of(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(put.getKey()).build()))
				.text()).isEmpty();
			client.check();
		}
	}

	/**
	 * Runs an attack beside a client. Afterwards, the server must have its memory back.
	 */
	private void beside(Holders holders, Holding attack) throws Exception {
		AttackedServer server = server(holders);
		Deque<HoldingClient> held = new ArrayDeque<>();
		try {

			try (WatchingBystander bystander = new WatchingBystander(
					new Connection(server.process.port()).with(server.token))) {
				attack.run(server, bystander, held);
				held.forEach(HoldingClient::close);
				bystander.check();
			}
			assertThat(server.leaks.assertNothingIsLeft()).isLessThan(MAX_MORE_HEAP_BYTES);
			checkNewClient(server, false);
			assertThat(server.process.output()).noneMatch(Vitals::isFailure);
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError(server.setup + " with -Dkv.seed=" + this.seed + " and " + held + ": "
					+ ex.getMessage() + "\nend of the server's output:\n" + String.join("\n", server.process.output()),
					ex);
		}
		finally {
			held.forEach(HoldingClient::close);
		}
	}

	/** The client that holds the states. */
	enum Holders {

		/** Authentication is disabled. */
		ANYONE,

		/** Authentication is enabled, and they have no login. */
		STRANGERS,

		/** Authentication is enabled, and they have a login. */
		USERS

	}

	@FunctionalInterface
	private interface Holding {

		/** Adds the clients that it starts to those that the caller closes. */
		void run(AttackedServer server, WatchingBystander bystander, Deque<HoldingClient> held) throws IOException;

	}

}

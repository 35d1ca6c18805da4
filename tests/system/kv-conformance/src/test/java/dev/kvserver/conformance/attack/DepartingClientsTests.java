package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.conformance.attack.HeldState.Layer;
import dev.kvserver.conformance.attack.HeldState.Stall;
import dev.kvserver.conformance.attack.HeldState.Variant;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.testing.LeakCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static dev.kvserver.conformance.attack.RandomCalls.any;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks the promise that the server counts everything that it keeps for a client. In
 * each round, groups of random clients make {@link RandomCalls}, and abandon them in a
 * random {@link Departure}. While they are connected, the live heap may exceed its idle
 * size by at most the counted bytes, plus 12 MB. Then they disconnect, and the
 * {@link LeakCheck} must find nothing.
 *
 * <p>
 * Each round has its own seed, and {@code -Dkv.seed} sets the first one. That repeats the
 * clients, but not their timing. {@code -Dkv.departures.seconds} sets the duration for
 * each {@link ServerSetup}, and {@code -Dkv.setup} selects one. The store in a database
 * needs PostgreSQL and {@code -Dkv.departures.database=true}.
 */
@Timeout(90 * 60)
class DepartingClientsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(DepartingClientsTests.class);

	private static final int HEAP_FACTOR = 1;

	/**
	 * For the caches of the store and the log, and for requests that are being parsed.
	 */
	private static final long SLACK_BYTES = 12 << 20;

	private static final int GROUPS = 10;

	/** Just above and below the sizes at which the server counts in another way. */
	private static final List<Integer> SIZES = List.of(100, 5_000, 15_000, 45_000, 70_000, 400_000, 1_400_000,
			2_000_000, 3_000_000);

	/** What a group sends at most, which limits the time of a round. */
	private static final int MAX_GROUP_BYTES = 60_000_000;

	private static final Duration MAX_ROUND = Duration.ofSeconds(3);

	@Test
	@Tag("more-integration")
	void inAFewRounds() throws IOException {
		long first = Long.getLong("kv.seed", 1);
		try (AttackedServer server = new AttackedServer(ServerSetup.MEMORY, false)) {
			for (long seed = first; seed < first + 4; seed++) {
				run(server, seed);
			}
		}
	}

	/** Random rounds need minutes to find these states. */
	@Test
	@Tag("more-integration")
	void inStatesThatWereNotCountedOnce() throws IOException {
		String observe = "{\"name\":\"%s\"}".formatted(HeldConnections.base64(HeldCalls.LOCK)) + " ".repeat(3_000_000);
		String version = "GET /version HTTP/1.1\r\nHost: x\r\nPadding: " + "x".repeat(50_000) + "\r\n\r\n";
		try (AttackedServer server = new AttackedServer(ServerSetup.MEMORY, false)) {
			hold(server, Http1Attacks.post("/v3/election/observe", "A: b", Http1Attacks.bytes(observe)), 20, false,
					Departure.NONE);
			hold(server, Http1Attacks.post("/v3/maintenance/snapshot", "A: b", new byte[0]), 8, false, Departure.NONE);
			// Each client stops inside a TLS record.
			hold(server, Http1Attacks.bytes(version.repeat(3)), 400, true,
					new Departure(Departure.Kind.SILENCE, 120_000));
		}
	}

	private static void hold(AttackedServer server, byte[] request, int connections, boolean tls, Departure departure)
			throws IOException {
		HeldState state = new HeldState("request", HeldState.Ports.CLIENT, Layer.HTTP1, false,
				(variant) -> new HeldState.Script(request));
		try (HoldingClient clients = new HoldingClient(state,
				new Variant(connections, 1, 0, tls, false, Stall.SOCKET, ""), departure, server.process.port())) {
			clients.awaitHeld(MAX_ROUND.multipliedBy(5), () -> {
			});
			LOGGER.info("{}", server.leaks.assertHeapIsCounted(HEAP_FACTOR, SLACK_BYTES));
		}
		server.leaks.assertNothingIsLeft();
	}

	/** In this round, thousands of tiny renewals wait on their way to the member. */
	@Test
	@Tag("stress")
	void withRenewalsThatWaitInAForwardingInstance() throws IOException {
		try (AttackedServer server = new AttackedServer(ServerSetup.FORWARDER_WITH_INTERCEPTORS, true)) {
			run(server, 19718905488838L);
		}
	}

	@ParameterizedTest
	@MethodSource("setups")
	@Tag("stress")
	void onEachKindOfServer(ServerSetup setup) throws IOException {
		long seed = Long.getLong("kv.seed", System.nanoTime());
		Duration time = Duration.ofSeconds(Long.getLong("kv.departures.seconds", 4));
		for (boolean authentication : List.of(false, true)) {
			try (AttackedServer server = new AttackedServer(setup, authentication)) {
				long end = System.nanoTime() + time.toNanos() / 2;
				long next = seed;
				do {
					run(server, next++);
				}
				while (System.nanoTime() - end < 0);
			}
		}
	}

	static Stream<ServerSetup> setups() {
		return Stream.of(ServerSetup.values())
			.filter((setup) -> setup.name().equals(System.getProperty("kv.setup", setup.name())))
			.filter((setup) -> setup != ServerSetup.DATABASE || Boolean.getBoolean("kv.departures.database"));
	}

	private static void run(AttackedServer server, long seed) throws IOException {
		SplittableRandom random = new SplittableRandom(seed);
		List<HoldingClient> groups = new ArrayList<>();
		try {
			while (groups.size() < GROUPS) {
				groups.add(start(server, random));
			}
			HoldingClient.awaitHeld(groups, MAX_ROUND, () -> {
			});
			LOGGER.info("Seed {}: {}", seed, server.leaks.assertHeapIsCounted(HEAP_FACTOR, SLACK_BYTES));
			groups.forEach(HoldingClient::close);
			server.leaks.assertNothingIsLeft();
			try (Bystander client = new Bystander(new Connection(server.process.port()).with(server.token))) {
				client.writeAndRead(2);
			}
			assertThat(server.process.output()).noneMatch(Vitals::isFailure);
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("With -Dkv.setup=%s -Dkv.seed=%d, %s authentication: %s%nclients:%n%s%noutput:%n%s"
				.formatted(server.setup, seed, server.token.isEmpty() ? "without" : "with", ex.getMessage(),
						groups.stream().map(String::valueOf).collect(Collectors.joining("\n")),
						String.join("\n", server.process.output())),
					ex);
		}
		finally {
			groups.forEach(HoldingClient::close);
		}
	}

	/**
	 * One group in five has a state that was written by hand, such as those of members.
	 */
	private static HoldingClient start(AttackedServer server, SplittableRandom random) throws IOException {
		SplittableRandom own = random.split();
		HeldState state = (own.nextInt(5) == 0) ? any(server.states, own) : RandomCalls.next(own);
		int bytes = any(SIZES, own);
		int calls = Math.min(MAX_GROUP_BYTES / bytes, state.layer().hasStreams() ? 1_000 : 100);
		int connections = state.layer().hasStreams() ? Math.min(calls, any(List.of(1, 10, 50), own)) : calls;
		Variant variant = new Variant(connections, calls / connections, bytes, own.nextInt(3) == 0, own.nextInt(4) == 0,
				any(List.of(Stall.values()), own), own.nextBoolean() ? server.token : "");
		return new HoldingClient(state, variant, departure(state, variant, own),
				server.port(state, own.nextInt(5) == 0));
	}

	private static Departure departure(HeldState state, Variant variant, SplittableRandom random) {
		Departure.Kind kind = any(List.of(Departure.Kind.values()), random);
		HeldState.Script script = state.script().apply(variant);
		if (random.nextInt(3) == 0) {
			return Departure.NONE;
		}
		if (kind == Departure.Kind.CANCEL) {
			return new Departure(kind, random.nextBoolean() ? script.length() : random.nextLong(script.length() + 1L));
		}
		long bytes = (long) (script.head(1).length + script.length())
				* (state.layer().hasStreams() ? variant.streams() : 1);
		boolean handshakes = variant.tls() || state.layer() == Layer.REQUEST;
		return new Departure(kind, 1 + random.nextLong(1 + bytes + (handshakes ? 1_000 : 0)));
	}

}

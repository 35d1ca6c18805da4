package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.testing.LeakCheck;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Each attack runs while another client writes and reads. The server has a small heap and
 * exits if it is full, so it cannot keep everything that attackers send.
 *
 * <p>
 * The server has a single event loop, and an attack only ends when the other client has
 * been served. So an attack that keeps the loop or the memory for responses fails the
 * test. {@code -Dkv.attack.only} selects attacks by a regular expression.
 * {@link AttackBenchmark} measures how long the other client waits.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("more-integration")
class AttackTests {

	/** A key with a large value. */
	static final String LARGE = "large";

	static final int LARGE_BYTES = 1 << 20;

	private static final int REQUESTS = 40;

	private static final String ONLY = System.getProperty("kv.attack.only", ".*");

	/** The number of connections that an attacker keeps open. */
	private static final int HELD = 3;

	private static final int IDLE_CONNECTIONS = 10_000;

	/** Created once, since some are large. */
	private static final Map<String, Attack> ATTACKS = attacksOfAllKinds();

	private final OursProcess server = new OursProcess(false, Duration.ofMinutes(10), "simple").withHeap("160m")
		.withOneProcessor();

	@SuppressWarnings("NullAway.Init")
	private LeakCheck leaks;

	@BeforeAll
	void start() {
		this.server.start();
		try (Bystander client = new Bystander(this.server.port())) {
			client.putLarge(LARGE, LARGE_BYTES);
		}
		this.leaks = this.server.leakCheck();
	}

	/** Checks that no failure was logged. Their stack traces could fill the disk. */
	@AfterAll
	void closeWithoutFailures() {
		try (this.server) {
			assertThat(this.server.output()).noneMatch(Vitals::isFailure);
			this.leaks.assertNothingIsLeft();
		}
	}

	private static Map<String, Attack> attacksOfAllKinds() {
		Map<String, Attack> attacks = new LinkedHashMap<>(Http2Attacks.all());
		attacks.putAll(Http1Attacks.all());
		return attacks;
	}

	static List<String> attacks() {
		return ATTACKS.keySet().stream().filter((name) -> name.matches(ONLY)).toList();
	}

	static Attack attack(String name) {
		return Objects.requireNonNull(ATTACKS.get(name));
	}

	@ParameterizedTest
	@MethodSource("attacks")
	void otherClientsAreServed(String name) throws Exception {
		try (Bystander connected = new Bystander(this.server.port())) {
			connected.writeAndRead(2);
			Target target = new Target(this.server.port());
			Attacker attacker = new Attacker(attack(name), target);
			try {
				target.awaitAttack();
				connected.writeAndRead(REQUESTS);
				try (Bystander newcomer = new Bystander(this.server.port())) {
					assertThat(newcomer.read(LARGE).size()).isEqualTo(LARGE_BYTES);
				}
			}
			finally {
				attacker.stop();
			}
		}
	}

	/** Fewer if the limit of open files is lower. */
	@Test
	void tenThousandIdleConnectionsDoNotAffectOthers() throws Exception {
		int count = (int) Math.min(IDLE_CONNECTIONS, Target.maxFiles() / 2 - 100);
		try (OursProcess own = new OursProcess(false, Duration.ofMinutes(10), "simple").withHeap("512m")) {
			own.start();
			Target target = new Target(own.port());
			try (Bystander client = new Bystander(own.port())) {
				List<Socket> idle = new ArrayList<>();
				byte[] preface = Frames.preface().toBytes();
				byte[] head = "GET /version HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII);
				for (int i = 0; i < count; i++) {
					Socket socket = target.connect();
					socket.getOutputStream().write((i % 2 == 0) ? preface : head);
					idle.add(socket);
				}
				client.writeAndRead(REQUESTS);
				Socket old = idle.get(1);
				old.setSoTimeout(20_000);
				old.getOutputStream().write("Host: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
				assertThat(old.getInputStream().readNBytes(12)).asString(StandardCharsets.US_ASCII)
					.isEqualTo("HTTP/1.1 200");
			}
			finally {
				target.off();
			}
		}
	}

	/** Sends bytes on some connections, and keeps them open without reading responses. */
	static void hold(Target target, byte[] bytes) throws IOException, InterruptedException {
		List<Socket> held = new ArrayList<>();
		for (int i = 0; i < HELD; i++) {
			held.add(target.connect());
		}
		target.write(held, bytes);
		target.awaitOff();
	}

}

package dev.kvserver.conformance.attack;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.testing.LeakCheck;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random frames, while another client writes and reads. With valid frames, each call must
 * have a response. Invalid frames must not affect the other client. The server has a
 * small heap and must not log errors.
 *
 * <p>
 * {@code -Dkv.frames.seconds} sets the duration, {@code -Dkv.seed} the first connection.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("stress")
class RandomFramesTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(RandomFramesTests.class);

	private static final Duration TIME = Duration.ofSeconds(Long.getLong("kv.frames.seconds", 4));

	private static final int TIMEOUT_MILLIS = 20_000;

	@Test
	void callsSucceedAndOthersAreNotAffected() throws Exception {
		long first = Long.getLong("kv.seed", System.nanoTime());
		LOGGER.info("Seed {} (-Dkv.seed={})", first, first);
		try (OursProcess server = new OursProcess(false, Duration.ofMinutes(10), "simple").withHeap("128m")) {
			server.start();
			LeakCheck leaks = server.leakCheck();
			try (Bystander bystander = new Bystander(server.port())) {
				long end = System.nanoTime() + TIME.toNanos();
				CompletableFuture<Long> attack = CompletableFuture.supplyAsync(() -> attack(server.port(), first, end));
				while (!attack.isDone()) {
					bystander.writeAndRead(50);
				}
				LOGGER.info("{} connections", attack.get() - first);
				bystander.writeAndRead(50);
			}
			leaks.assertNothingIsLeft();
			assertThat(server.output()).noneMatch((line) -> line.contains("ERROR"));
		}
	}

	private static long attack(int port, long first, long end) {
		Target target = new Target(port);
		long seed = first;
		for (; System.nanoTime() < end; seed++) {
			try {
				converse(target, new RandomFrames(seed));
				sendDamaged(target, new RandomFrames(seed));
			}
			catch (IOException | AssertionError ex) {
				throw new AssertionError("With -Dkv.seed=" + seed, ex);
			}
		}
		return seed;
	}

	/** The server may close the connection early, and must close it after the client. */
	private static void sendDamaged(Target target, RandomFrames frames) throws IOException {
		try {
			target.send(frames.damaged());
		}
		catch (SocketException ex) {
			LOGGER.debug("Cut off", ex);
		}
	}

	private static void converse(Target target, RandomFrames frames) throws IOException {
		Http2HeadersDecoder headers = new DefaultHttp2HeadersDecoder();
		Set<Integer> missing = new TreeSet<>(frames.answered());
		try (Socket socket = target.connect()) {
			socket.setSoTimeout(TIMEOUT_MILLIS);
			socket.getOutputStream().write(frames.legal());
			DataInputStream answers = new DataInputStream(socket.getInputStream());
			while (!missing.isEmpty()) {
				int lengthAndType = answers.readInt();
				int flags = answers.readByte();
				int stream = answers.readInt();
				byte[] payload = answers.readNBytes(lengthAndType >>> 8);
				int type = lengthAndType & 0xff;
				assertThat(type).as("GOAWAY").isNotEqualTo(Frames.GOAWAY);
				if (type == Frames.HEADERS) {
					Http2Headers fields = headers.decodeHeaders(stream, Unpooled.wrappedBuffer(payload));
					if ((flags & Frames.END_STREAM) != 0 && missing.remove(stream)) {
						assertThat(fields.get("grpc-status")).as("%s", fields).hasToString("0");
					}
				}
				assertThat(type == Frames.RST_STREAM && missing.contains(stream)).as("reset of %d", stream).isFalse();
			}
		}
		catch (EOFException | Http2Exception ex) {
			throw new AssertionError("Not answered: " + missing, ex);
		}
	}

}

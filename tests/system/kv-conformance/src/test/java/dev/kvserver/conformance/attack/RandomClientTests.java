package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.testing.LeakCheck;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that send random requests to a server with a small heap, while another client
 * writes and reads. Afterwards, all acknowledged writes must exist, also after a kill,
 * and the server must have the same threads and free memory as before.
 *
 * <p>
 * {@code -Dkv.attack.seconds} sets the duration. {@code -Dkv.seed} repeats the choices of
 * a run, but not its timing. They include the {@link ServerSetup}. The log shows the
 * longest call, and the threads of the server if a call has stalled.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("stress")
class RandomClientTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(RandomClientTests.class);

	private static final Duration TIME = Duration.ofSeconds(Long.getLong("kv.attack.seconds", 5));

	private static final int CLIENTS = 3;

	/** For caches, and for data that the clients have written. */
	private static final long MAX_MORE_HEAP_BYTES = 32 << 20;

	private final long seed = Long.getLong("kv.seed", System.nanoTime());

	private final ServerSetup setup = ServerSetup.choose(this.seed);

	@Test
	void nothingIsLostWhateverIsSent() throws Exception {

		LOGGER.info("{} with -Dkv.seed={}", this.setup, this.seed);
		try (OursProcess server = this.setup.create()) {
			server.start();
			try (Bystander bystander = new Bystander(server.port())) {
				bystander.writeAndRead(100);
				LeakCheck leaks = server.leakCheck();
				List<String> before = Vitals.threads(server.pid());
				CallTimes times = new CallTimes(() -> logThreads(server));
				long requests = attack(server.port(), bystander, times);
				LOGGER.info("The longest call was {}", times.longest());
				long moreBytes = leaks.assertNothingIsLeft();
				List<String> after = Vitals.threads(server.pid());
				LOGGER.info("{} requests, {} more bytes of heap", requests, moreBytes);
				assertThat(after).containsAll(before);
				assertThat(moreBytes).isLessThan(MAX_MORE_HEAP_BYTES);
				assertThat(server.output()).noneMatch(Vitals::isFailure);
				int hash = bystander.verifyAll();
				if (this.setup.isDurable()) {
					server.kill();
					server.start();
					bystander.reconnect(server.port());
					assertThat(bystander.verifyAll()).isEqualTo(hash);
				}
			}
			catch (AssertionError | StatusRuntimeException | CompletionException ex) {
				throw new AssertionError(this.setup + " with -Dkv.seed=" + this.seed + ": " + ex.getMessage()
						+ "\nend of the server's output:\n" + String.join("\n", server.output()), ex);
			}
		}
	}

	private long attack(int port, Bystander bystander, CallTimes times) throws Exception {
		long end = System.nanoTime() + TIME.toNanos();
		List<CompletableFuture<Long>> clients = new ArrayList<>();
		for (int i = 0; i < CLIENTS; i++) {
			long own = this.seed + i;
			clients.add(CompletableFuture.supplyAsync(() -> attack(port, own, end, times)));
		}
		while (!clients.stream().allMatch(CompletableFuture::isDone)) {
			clients.stream().filter(CompletableFuture::isCompletedExceptionally).forEach(CompletableFuture::join);
			Runnable ended = times.begin("a write and a read of the bystander");
			bystander.writeAndRead(2);
			ended.run();
		}
		return clients.stream().mapToLong(CompletableFuture::join).sum();
	}

	private static void logThreads(OursProcess server) {
		server.pids().forEach((pid) -> LOGGER.warn("The threads of the process {}:\n{}", pid, Vitals.dump(pid)));
	}

	private long attack(int port, long seed, long end, CallTimes times) {
		try (RandomClient client = new RandomClient(this.setup, port, seed, times)) {
			return client.attackUntil(end);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}

package dev.kvserver.conformance.coordination;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.conformance.cluster.PeerNetwork;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Three processes that count in one file while they hold a lock. They are killed,
 * suspended, disconnected, and isolated from the server, the latter two for longer than
 * their leases last. No number is written twice or left out: there are never two writers.
 * Set {@code -Dkv.holders.rounds} for more, and {@code -Dkv.seed} to repeat the choices
 * of a run.
 */
@Tag("stress")
class HolderProcessTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(HolderProcessTests.class);

	private static final int ROUNDS = Integer.getInteger("kv.holders.rounds", 2);

	/** Enough to include the end of the lease of a process that does not respond. */
	private static final int CHANGES_PER_ROUND = 40;

	private static final int HOLDERS = 3;

	private final long seed = Long.getLong("kv.seed", System.nanoTime());

	private final Dice dice = new Dice(this.seed);

	/** The server has the last number. */
	private final PeerNetwork network = PeerNetwork.open(HOLDERS + 1);

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(this.network.host(HOLDERS), PeerNetwork.PORT)))
			.build())
		.build());

	private final KvClient client = KvClient.builder(this.server.store()).build();

	private final List<ChildProcess> holders = new ArrayList<>();

	private final BlockingQueue<KvEvent> changes = new LinkedBlockingQueue<>();

	@AfterEach
	void close() {
		this.holders.forEach(ChildProcess::close);
		this.client.close();
		this.server.close();
		this.network.close();
	}

	@Test
	void thereAreNeverTwoWriters(@TempDir Path directory) throws Exception {
		LOGGER.info("Seed {} (-Dkv.seed={})", this.seed, this.seed);
		Path file = directory.resolve("counter");
		this.server.listen();
		this.client.watch(KvWatchRequest.prefix(HolderMain.NAME + "/").onlyDeletes(), this.changes::addAll);
		for (int i = 0; i < HOLDERS; i++) {
			this.holders.add(start(i, file, 3));
		}
		awaitChanges();
		for (int round = 0; round < ROUNDS; round++) {
			disturb(round, this.dice.below(this.holders.size()), file);
		}
		this.holders.forEach(ChildProcess::close);
		assertThat(check(new FencedFile(file).lines())).isGreaterThan(ROUNDS * CHANGES_PER_ROUND / 2);
	}

	@Test
	void isolatedHolderNoticesThatItHasLostTheLock(@TempDir Path directory) throws Exception {
		Path path = directory.resolve("counter");
		FencedFile file = new FencedFile(path);
		this.server.listen();
		ChildProcess first = start(0, path, Integer.MAX_VALUE);
		this.holders.add(first);
		awaitWriter(file, first);
		ChildProcess second = start(1, path, Integer.MAX_VALUE);
		this.holders.add(second);
		this.network.isolate(0);
		awaitWriter(file, second);
		await().until(() -> file.losses().contains(first.pid()));
		this.network.heal();
		second.close();
		awaitWriter(file, first);
		first.close();
		assertThat(check(file.lines())).isGreaterThanOrEqualTo(3);
	}

	private static void awaitWriter(FencedFile file, ChildProcess writer) {
		await().until(() -> file.last().writer() == writer.pid());
	}

	private ChildProcess start(int holder, Path file, int writes) throws IOException {
		return ChildProcess.java(HolderMain.class, "-Xmx64m", "-XX:TieredStopAtLevel=1")
			.arguments(this.network.proxy(holder, HOLDERS) + ":" + PeerNetwork.PORT, file.toString(),
					Integer.toString(writes))
			.start();
	}

	private void disturb(int round, int index, Path file) throws Exception {
		ChildProcess holder = this.holders.get(index);
		switch (round % 4) {
			case 0 -> {
				// If it were suspended with the lock of the file, all others would wait.
				try (FileChannel channel = FileChannel.open(Path.of(file + ".lock"), StandardOpenOption.CREATE,
						StandardOpenOption.WRITE); FileLock lock = channel.lock()) {
					assertThat(lock.isValid()).isTrue();
					holder.signal("STOP");
					// A thread may end while it is checked.
					await().ignoreExceptionsInstanceOf(IOException.class).until(() -> isStopped(holder));
				}
				awaitChanges();
				holder.signal("CONT");
			}
			case 1 -> ServerInternals.of(this.server).controls().cutConnections();
			case 2 -> {
				this.network.isolate(index);
				awaitChanges();
				this.network.heal();
			}
			default -> {
				holder.close();
				awaitChanges();
				this.holders.set(index, start(index, file, 3));
			}
		}
		awaitChanges();
	}

	/**
	 * Until all its threads are stopped, one of them may still acquire the file's lock.
	 */
	private static boolean isStopped(ChildProcess process) throws IOException {
		Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
		if (!Files.isDirectory(threads)) {
			return true;
		}
		try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
			for (Path thread : all) {
				if (!Files.readString(thread.resolve("stat")).contains(") T ")) {
					return false;
				}
			}
		}
		return true;
	}

	private void awaitChanges() throws InterruptedException {
		this.changes.clear();
		for (int i = 0; i < CHANGES_PER_ROUND; i++) {
			assertThat(this.changes.poll(60, TimeUnit.SECONDS)).as("with seed %d", this.seed).isNotNull();
		}
	}

	/** Returns the number of holders that have written something. */
	private int check(List<FencedFile.Line> lines) {
		Map<Long, Long> writers = new HashMap<>();
		FencedFile.Line before = new FencedFile.Line(0, 0, 0);
		for (FencedFile.Line line : lines) {
			assertThat(line.number()).as("%s after %s, with seed %d", line, before, this.seed)
				.isEqualTo(before.number() + 1);
			assertThat(line.token()).isGreaterThanOrEqualTo(before.token());
			assertThat(writers.computeIfAbsent(line.token(), (any) -> line.writer())).isEqualTo(line.writer());
			before = line;
		}
		LOGGER.info("{} holders have written {} numbers", writers.size(), lines.size());
		return writers.size();
	}

}

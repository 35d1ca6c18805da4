package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.raft.internal.ToyCluster.Answer;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Members are stopped, isolated and made leaders at random during writes and reads. Every
 * acknowledged write must be visible to all later reads, and must be in the final state
 * of all members exactly once. {@code -Dfaults=COUNT} sets the number of faults, and
 * {@code -Dfaults.seed} their seed.
 */
@Tag("integration")
class FaultsTests {

	private static final int WRITERS = 3;

	private static final long FAULT_MILLIS = 400;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	/** Numbers that were acknowledged; guarded by itself. */
	private final BitSet acknowledged = new BitSet();

	private final AtomicInteger lastNumber = new AtomicInteger();

	private final AtomicInteger reads = new AtomicInteger();

	private volatile boolean over;

	@Test
	void acknowledgedWritesAreNeitherLostNorReadLate() {
		long seed = Long.getLong("faults.seed", 1);
		SplittableRandom random = new SplittableRandom(seed);
		try (ToyCluster cluster = new ToyCluster(this.directory, 3)) {
			cluster.leader();
			List<CompletableFuture<Void>> clients = new ArrayList<>();
			for (int i = 0; i < WRITERS; i++) {
				SplittableRandom own = random.split();
				clients.add(CompletableFuture.runAsync(() -> write(cluster, own), ToyCluster.THREADS));
				clients.add(CompletableFuture.runAsync(() -> read(cluster, own.split()), ToyCluster.THREADS));
			}
			for (int fault = Integer.getInteger("faults", 6); fault > 0; fault--) {
				disturb(cluster, random);
			}
			this.over = true;
			clients.forEach(CompletableFuture::join);
			cluster.proposeAll(cluster.leader(), 1);
			cluster.awaitSameState();
			BitSet found = numbers(cluster.member(0));
			assertThat(found.cardinality()).isEqualTo(cluster.member(0).applied().count());
			assertThat(missing(this.acknowledged, found)).isEmpty();
			assertThat(this.acknowledged.cardinality()).isPositive();
			assertThat(this.reads).hasPositiveValue();
		}
	}

	private static void disturb(ToyCluster cluster, SplittableRandom random) {
		ToyMember member = cluster.member(random.nextInt(3));
		switch (random.nextInt(4)) {
			case 0 -> {
				member.stop();
				Waiting.pause(Duration.ofMillis(random.nextLong(FAULT_MILLIS)));
				member.start(false);
			}
			case 1, 2 -> {
				member.isolate(true);
				Waiting.pause(Duration.ofMillis(random.nextLong(2 * FAULT_MILLIS)));
				member.isolate(false);
			}
			default -> cluster.leader().consensus().transferLeadership(member.id(), new Answer());
		}
		Waiting.pause(Duration.ofMillis(random.nextLong(FAULT_MILLIS)));
		member.reopenIfFailed();
	}

	private void write(ToyCluster cluster, SplittableRandom random) {
		while (!this.over) {
			int number = 1_000_000 + this.lastNumber.incrementAndGet();
			Consensus target = cluster.member(random.nextInt(3)).current();
			if (target != null) {
				ToyCluster.propose(target, number).handle((response, failure) -> {
					if (failure == null) {
						synchronized (this.acknowledged) {
							this.acknowledged.set(number);
						}
					}
					return null;
				}).orTimeout(60, TimeUnit.SECONDS).join();
			}
		}
	}

	private void read(ToyCluster cluster, SplittableRandom random) {
		while (!this.over) {
			ToyMember member = cluster.member(random.nextInt(3));
			Consensus target = member.current();
			if (target != null) {
				BitSet expected;
				synchronized (this.acknowledged) {
					expected = (BitSet) this.acknowledged.clone();
				}
				ToyState state = member.state();
				CompletableFuture<BitSet> seen = new CompletableFuture<>();
				target.readIndex(new ReadBarrier.Reader() {

					@Override
					public void ready() {
						seen.complete(numbers(state));
					}

					@Override
					public void failed(Throwable failure) {
						seen.complete(expected);
					}

				});
				assertThat(missing(expected, seen.orTimeout(60, TimeUnit.SECONDS).join()))
					.as("acknowledged, but not read from " + member.id())
					.isEmpty();
				this.reads.incrementAndGet();
			}
		}
	}

	private static BitSet numbers(ToyMember member) {
		return numbers(member.state());
	}

	private static BitSet numbers(ToyState state) {
		BitSet numbers = new BitSet();
		state.applied().numbers().forEach(numbers::set);
		return numbers;
	}

	private static List<Integer> missing(BitSet expected, BitSet found) {
		BitSet missing = (BitSet) expected.clone();
		missing.andNot(found);
		return missing.stream().boxed().toList();
	}

}

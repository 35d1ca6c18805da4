package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;

import static dev.kvserver.client.TwoInstances.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** A read-write lock that two instances share. */
class KvReadWriteLockTests {

	private static final int WRITER = 1_000;

	private final TwoInstances instances = new TwoInstances();

	private final KvReadWriteLock near = this.instances.locks(this.instances.near).readWriteLock("a");

	private final KvReadWriteLock far = this.instances.locks(this.instances.far).readWriteLock("a");

	@AfterEach
	void stop() {
		this.instances.close();
	}

	@Test
	void callWithManyNamesExcludesReadersAndIsExcludedByThem() throws Exception {
		List<String> names = IntStream.range(0, 200).mapToObj((i) -> (i == 0) ? "a" : "" + i).sorted().toList();
		LockEntries call = SeveralLocksTests.entries(this.instances.locks(this.instances.far));
		assertThat(call.acquire(names, Duration.ofMinutes(1))).isNull();
		assertThat(call.ownerships().stream().map(OwnedKey::token).distinct()).hasSize(2);
		assertThat(this.near.tryAcquireRead()).isNull();
		assertThat(call.leave()).isNull();
		assertThat(this.near.tryAcquireRead()).isNotNull();
		assertThat(call.acquire(names, Duration.ZERO)).isEqualTo("a");
		assertThat(call.leave()).isNull();
	}

	@Test
	void readersShareItAndAWaitingWriterHoldsBackLaterOnes() throws Exception {
		List<KvOwnership> readers = List.of(this.near.acquireRead(), this.near.acquireRead(),
				requireNonNull(this.far.tryAcquireRead()));
		assertThat(this.near.tryAcquireWrite()).isNull();
		CompletableFuture<KvOwnership> writing = this.far.acquireWriteAsync();
		this.instances.awaitKeys("a/write/", 1);
		assertThat(this.near.tryAcquireRead()).isNull();
		List<CompletableFuture<KvOwnership>> later = List.of(this.near.acquireReadAsync(),
				this.near.acquireReadAsync());
		for (KvOwnership reader : readers) {
			assertThat(writing).isNotDone();
			((OwnedKey) reader).release().join();
		}
		KvOwnership writer = get(writing);
		assertThat(readers).allMatch((reader) -> reader.token() < writer.token());
		assertThat(this.far.tryAcquireWrite()).isNull();
		assertThat(later).noneMatch(CompletableFuture::isDone);
		this.instances.expire(writer);
		for (CompletableFuture<KvOwnership> reader : later) {
			assertThat(get(reader).token()).isGreaterThan(writer.token());
		}
	}

	@Test
	void writerThatGivesUpAdmitsTheReadersBehindIt() throws Exception {
		this.far.acquireRead();
		assertThat(this.near.tryAcquireWrite(Duration.ofMillis(20))).isNull();
		assertThat(this.near.tryAcquireRead(TwoInstances.LONG)).isNotNull();
		this.instances.awaitKeys("a/write/", 0);
		CompletableFuture<KvOwnership> writing = this.near.acquireWriteAsync();
		this.instances.awaitKeys("a/write/", 1);
		CompletableFuture<KvOwnership> reading = this.far.acquireReadAsync();
		this.instances.awaitKeys("a/read/", 3);
		writing.cancel(true);
		assertThat(get(reading).isHeld()).isTrue();
	}

	@Test
	void writerIsAlwaysAlone() throws Exception {
		AtomicInteger inside = new AtomicInteger();
		List<Future<Boolean>> threads = new ArrayList<>();
		for (int i = 0; i < 40; i++) {
			KvReadWriteLock lock = (i % 2 == 0) ? this.near : this.far;
			int weight = (i % 3 == 0) ? WRITER : 1;
			threads.add(this.instances.start(() -> {
				try (KvOwnership hold = (weight == WRITER) ? lock.acquireWrite() : lock.acquireRead()) {
					int others = inside.getAndAdd(weight);
					this.instances.far.put("work", hold.name());
					inside.addAndGet(-weight);
					return others < ((weight == WRITER) ? 1 : WRITER);
				}
			}));
		}
		for (Future<Boolean> thread : threads) {
			assertThat(get(thread)).isTrue();
		}
		this.instances.awaitKeys("a/", 0);
	}

}

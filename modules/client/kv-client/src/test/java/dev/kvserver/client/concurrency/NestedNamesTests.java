package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvException;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.client.TwoInstances.LONG;
import static dev.kvserver.client.TwoInstances.get;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A name is text, even if it begins with another name and a slash. */
@Timeout(120)
class NestedNamesTests {

	private final TwoInstances instances = new TwoInstances();

	private final KvLocks locks = this.instances.locks(this.instances.near);

	private final KvLocks others = this.instances.locks(this.instances.far);

	@AfterEach
	void close() {
		this.instances.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "tea/green", "tea/", "tea//", "tea/1f", "tea/read", "tea/write", "tea/read/x" })
	void longerNameBlocksNoKindOfLock(String longer) throws InterruptedException {
		this.others.acquire(longer);
		assertThat(this.locks.queue("tea")).isEmpty();
		assertThat(this.locks.queue(longer)).singleElement().extracting(KvClaim::identity).isNotEqualTo("");
		assertThat(this.locks.tryAcquire(longer)).isNull();
		assertFree(this.locks.acquire("tea"));
		assertFree(this.locks.tryAcquire("tea"));
		assertFree(this.locks.readWriteLock("tea").tryAcquireWrite());
		assertFree(this.locks.readWriteLock("tea").tryAcquireRead());
		assertFree(this.locks.semaphore("tea", 1).acquire());
		assertFree(this.locks.semaphore("tea", 1).tryAcquire());
	}

	private static void assertFree(@Nullable KvOwnership lock) {
		assertThat(lock).isNotNull();
		lock.close();
	}

	@Test
	void waiterSkipsLongerNamesButNotTheHolderBehindThem() throws Exception {
		this.others.acquire("tea/white");
		KvOwnership holder = this.others.acquire("tea");
		this.others.acquire("tea/green");
		this.others.acquire("tea/black");
		assertThat(this.locks.tryAcquire("tea", Duration.ofMillis(50))).isNull();
		CompletableFuture<KvOwnership> waiter = this.locks.acquireAsync("tea");
		await().until(() -> this.others.queue("tea").size() == 2);
		assertThat(waiter).isNotDone();
		holder.close();
		assertThat(get(waiter).isHeld()).isTrue();
	}

	@Test
	void semaphoreCountsAndChecksOnlyItsOwnPermits() throws Exception {
		this.others.semaphore("jobs/large", 5).acquire();
		KvOwnership first = this.others.semaphore("jobs", 2).acquire();
		assertThat(this.locks.semaphore("jobs", 2).tryAcquire()).isNotNull();
		assertThat(this.locks.semaphore("jobs", 2).tryAcquire()).isNull();
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> this.locks.semaphore("jobs", 5).acquire())
			.withMessageContaining("in use with '2'");
		CompletableFuture<KvOwnership> waiter = this.locks.semaphore("jobs", 2).acquireAsync();
		await().until(() -> this.others.queue("jobs").size() == 3);
		first.close();
		assertThat(get(waiter).isHeld()).isTrue();
	}

	@Test
	void readersAndPlainHoldersExcludeEachOther() throws Exception {
		KvOwnership plain = this.others.acquire("tea");
		assertThat(this.locks.readWriteLock("tea").tryAcquireRead()).isNull();
		CompletableFuture<KvOwnership> reader = this.locks.readWriteLock("tea").acquireReadAsync();
		await().until(() -> this.others.queue("tea").size() == 2);
		assertThat(reader).isNotDone();
		plain.close();
		assertThat(get(reader).isHeld()).isTrue();
		assertThat(this.others.tryAcquire("tea")).isNull();
	}

	@Test
	void electionIgnoresALongerNameOfAnotherClient() throws InterruptedException {
		this.others.acquire("tea/green");
		try (KvElection election = KvElection.join(this.instances.near, "", "tea", "blue", LONG, LONG, (won) -> {
		})) {
			await().until(() -> election.leadership() != null && election.candidates().equals(List.of("blue")));
			assertThat(election.queue()).hasSize(1);
		}
	}

}

package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class MemoryBudgetTests {

	private final MemoryBudget budget = new MemoryBudget(100);

	private final List<String> ran = new ArrayList<>();

	@Test
	void callerRunsAtOnceIfThereIsMemory() {
		this.budget.whenFree(100, () -> this.ran.add("all"));
		assertThat(this.ran).containsExactly("all");
		assertThat(this.budget.bytes()).isEqualTo(100);
	}

	@Test
	void oldestAndNewestCallerTakeTurns() {
		this.budget.take(100);
		for (String name : List.of("a", "b", "c", "d")) {
			this.budget.whenFree(60, () -> this.ran.add(name));
		}
		assertThat(this.budget.waiting()).isEqualTo(4);
		this.budget.release(40);
		assertThat(this.budget.tryTake(1)).isFalse();
		for (int i = 0; i < 4; i++) {
			this.budget.release(60);
		}
		assertThat(this.ran).containsExactly("d", "a", "c", "b");
	}

	@Test
	void largeCallerIsOnlyOvertakenByTheSizeOfTheBudget() {
		this.budget.take(60);
		this.budget.whenFree(50, () -> this.ran.add("large"));
		for (int i = 0; i < 4; i++) {
			this.budget.whenFree(30, () -> {
				this.ran.add("small");
				this.budget.release(30);
			});
		}
		this.budget.release(60);
		assertThat(this.ran).containsExactly("small", "small", "small", "large", "small");
	}

	@Test
	void cancelledCallerDoesNotRun() {
		this.budget.take(100);
		assertThat(Objects.requireNonNull(this.budget.whenFree(50, () -> this.ran.add("cancelled"))).cancel()).isTrue();
		this.budget.release(100);
		assertThat(this.ran).isEmpty();
		assertThat(this.budget.bytes()).isZero();
	}

	@Test
	void stalledClientsGetLessTimeAfterTheFirstOne() {
		this.budget.take(100);
		assertThat(this.budget.givesUpAfter(100)).isFalse();
		this.budget.whenFree(50, () -> this.ran.add("other"));
		assertThat(this.budget.givesUpAfter(5)).isFalse();
		assertThat(this.budget.givesUpAfter(6)).isTrue();
		assertThat(this.budget.givesUpAfter(2)).isTrue();
		this.budget.release(100);
		this.budget.whenFree(60, () -> this.ran.add("later"));
		assertThat(this.budget.givesUpAfter(2)).isFalse();
	}

	@Test
	void takeCanExceedTheBudget() {
		this.budget.take(250);
		assertThat(this.budget.bytes()).isEqualTo(250);
		this.budget.release(200);
		assertThat(this.budget.tryTake(50)).isTrue();
	}

	@Test
	void moreThanTheWholeBudgetIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.budget.whenFree(101, () -> this.ran.add("never")))
			.withMessage("wanted: 101 (expected: at most 100)");
	}

	/** A caller that does not get memory must not keep it from one that is waiting. */
	@Test
	@Tag("integration")
	void failedAttemptsDoNotDelayWaitingCallers() throws InterruptedException {
		AtomicBoolean ended = new AtomicBoolean();
		Thread other = new Thread(() -> {
			while (!ended.get()) {
				if (this.budget.tryTake(80)) {
					this.budget.release(80);
				}
			}
		});
		other.start();
		try {
			for (int round = 0; round < 200_000; round++) {
				CountDownLatch taken = new CountDownLatch(1);
				this.budget.take(60);
				this.budget.whenFree(50, taken::countDown);
				this.budget.release(60);
				assertThat(taken.await(1, TimeUnit.MINUTES)).as("round " + round).isTrue();
				this.budget.release(50);
			}
		}
		finally {
			ended.set(true);
			other.join();
		}
	}

	@Test
	void allWaitingCallersRunWhenManyThreadsTakeAndRelease() throws InterruptedException {
		int threads = 4;
		int rounds = 20_000;
		CountDownLatch left = new CountDownLatch(threads * rounds);
		for (int i = 0; i < threads; i++) {
			SplittableRandom random = new SplittableRandom(i);
			new Thread(() -> {
				for (int round = 0; round < rounds; round++) {
					int bytes = random.nextInt(1, 80);
					this.budget.whenFree(bytes, () -> {
						this.budget.release(bytes);
						left.countDown();
					});
				}
			}).start();
		}
		assertThat(left.await(1, TimeUnit.MINUTES)).isTrue();
		assertThat(this.budget.bytes()).isZero();
		assertThat(this.budget.waiting()).isZero();
	}

}

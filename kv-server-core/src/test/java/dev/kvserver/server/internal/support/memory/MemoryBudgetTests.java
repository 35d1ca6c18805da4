package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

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
	void callersWaitInTheOrderOfTheirCalls() {
		this.budget.take(60);
		this.budget.whenFree(50, () -> this.ran.add("large"));
		this.budget.whenFree(10, () -> this.ran.add("small"));
		assertThat(this.budget.tryTake(1)).isFalse();
		assertThat(this.ran).isEmpty();
		assertThat(this.budget.waiting()).isEqualTo(2);
		this.budget.release(60);
		assertThat(this.ran).containsExactly("large", "small");
		assertThat(this.budget.bytes()).isEqualTo(60);
		assertThat(this.budget.waiting()).isZero();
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
			new Thread(() -> {
				for (int round = 0; round < rounds; round++) {
					int bytes = ThreadLocalRandom.current().nextInt(1, 80);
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

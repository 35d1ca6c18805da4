package com.example.orders;

import java.util.List;

import org.junit.jupiter.api.Test;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.transaction.TransactionalTestExecutionListener;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What also holds for MySQL and MariaDB, whose default is {@code REPEATABLE READ}. */
abstract class SnapshotsContract extends TransactionsContract {

	@Override
	boolean hasSnapshots() {
		return true;
	}

	private void reserveBoth() {
		reserve(this.tea);
		reserve(this.coffee);
	}

	@Test
	void secondLockIsRefusedAndBothRemediesWork() {
		assertThatExceptionOfType(IllegalTransactionStateException.class)
			.isThrownBy(() -> this.app.transaction(this::reserveBoth))
			.withMessageContainingAll(this.coffee, "Take all locks", "READ_COMMITTED");
		assertThat(isLocked(this.tea) || isLocked(this.coffee)).isFalse();
		this.app.locked().all(List.of(this.coffee, this.tea), this::reserveBoth);
		readCommitted(this::reserveBoth);
		assertThat(List.of(this.shop.reserved(this.tea), this.shop.reserved(this.coffee))).containsExactly(2, 2);
	}

	@Test
	void beanRefusesTheLockToo() {
		this.app.transaction(() -> {
			this.app.stocks().count();
			assertThatExceptionOfType(IllegalTransactionStateException.class)
				.isThrownBy(() -> this.app.locks().acquire("a"));
			assertThatExceptionOfType(IllegalTransactionStateException.class)
				.isThrownBy(() -> this.app.locks().lock("a").lock());
		});
	}

	@Test
	void transactionWithoutASnapshotTakesSeveralLocks() {
		this.app.transaction(() -> this.app.locked().required(this.tea, () -> {
			reserveElsewhere(this.coffee);
			reserve(this.coffee);
			reserve(this.tea);
		}));
		assertThat(this.shop.reserved(this.coffee)).isEqualTo(2);
	}

	@Test
	void separateMethodMustNotChangeAnEntityFromAnOldSnapshot() {
		assertThatExceptionOfType(IllegalTransactionStateException.class).isThrownBy(() -> this.app
			.transaction(() -> this.app.locked().reserveSeparately(this.tea, this.app.stocks().findByItem(this.tea))));
		assertThat(this.shop.reserved(this.tea)).isZero();
	}

	@Test
	void transactionOfATestTakesAnyLock() throws Exception {
		TransactionalTestExecutionListener listener = new TransactionalTestExecutionListener() {

			@Override
			protected PlatformTransactionManager getTransactionManager(TestContext context, String qualifier) {
				return SnapshotsContract.this.app.bean(PlatformTransactionManager.class);
			}

		};
		TestContext test = new TestContextManager(TransactionalTest.class).getTestContext();
		test.updateState(new TransactionalTest(), TransactionalTest.class.getDeclaredMethod("test"), null);
		listener.beforeTestMethod(test);
		try {
			reserveBoth();
		}
		finally {
			listener.afterTestMethod(test);
		}
		assertThat(this.shop.reserved(this.tea)).isZero();
	}

	static class TransactionalTest {

		@Transactional
		void test() {
		}

	}

}

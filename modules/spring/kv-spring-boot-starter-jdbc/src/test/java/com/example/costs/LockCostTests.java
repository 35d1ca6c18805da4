package com.example.costs;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** The cost of locks that are free. */
@Tag("transactions")
@ExtendWith(CountedApplication.Shared.class)
class LockCostTests {

	private final CountedApplication app;

	private final Warehouse warehouse;

	LockCostTests(CountedApplication app) {
		this.app = app;
		this.warehouse = app.bean(Warehouse.class);
	}

	private static List<Integer> items(int count) {
		return IntStream.range(0, count).boxed().toList();
	}

	/** The first call may have to grant a lease for each batch, and is not counted. */
	private void assertCost(int requests, Runnable call) throws Exception {
		call.run();
		Cost cost = this.app.count(call::run);
		assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(requests);
		assertThat(cost.commits()).as("%s", cost).isEqualTo(requests);
	}

	@ParameterizedTest
	@CsvSource({ "1, 2", "3, 2", "200, 4", "1000, 16" })
	void eachBatchIsTakenAndReleasedWithOneCommit(int locks, int requests) throws Exception {
		assertCost(requests, () -> this.warehouse.reserve(items(locks)));
	}

	@Test
	void transactionOfTheCallerReleasesTheLocksTogether() throws Exception {
		TransactionTemplate caller = new TransactionTemplate(this.app.bean(PlatformTransactionManager.class));
		assertCost(4, () -> caller.executeWithoutResult((status) -> this.warehouse.ship(items(200))));
	}

}

package com.example.rollbacks;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.transaction.support.TransactionTemplate;

@Tag("transactions")
class MariaDbRollbacksTests extends RollbacksContract {

	private static final int RECORD_HAS_CHANGED = 1020;

	@Override
	DatabaseServer createServer() {
		return MariaDb.create("--innodb-snapshot-isolation=ON");
	}

	@ParameterizedTest
	@MethodSource("managers")
	void nothingOutlastsASnapshotConflict(TransactionTemplate transactions) {
		assertNothingOutlasts(transactions, () -> {
			jdbc().queryForList("select * from price");
			executeElsewhere("update price set cents = cents + 1 where id = 2");
			catchError(RECORD_HAS_CHANGED, "update price set cents = 0 where id = 2");
		});
	}

}

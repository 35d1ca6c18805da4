package com.example.costs;

import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.databasepb.Batch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("transactions")
@ExtendWith(CountedApplication.Shared.class)
class CountedApplicationTests {

	private final CountedApplication app;

	CountedApplicationTests(CountedApplication app) {
		this.app = app;
	}

	@Test
	void countsEqualTheRowsInTheDatabase() throws Exception {
		KvStore store = this.app.bean(KvStore.class);
		KvClient client = this.app.bean(KvClient.class);
		this.app.count(() -> client.get("counted"));
		long before = rowsWithRequests();

		Cost cost = this.app.count(() -> {
			store.put("counted", Keys.of("1"), Duration.ofMinutes(1));
			store.get("counted", Duration.ofMinutes(1));
			store.range(Requests.range(Keys.of("counted")).toBuilder().setSerializable(true).build()).join();
			store.txn(Requests.txnIf(Requests.createdAt(Keys.of("counted"), 0), Requests.deleteOp(Keys.of("counted"))))
				.join();
		});

		assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(3);
		assertThat(cost.commits()).as("%s", cost).isEqualTo(2).isEqualTo(rowsWithRequests() - before);
	}

	private long rowsWithRequests() throws SQLException, IOException {
		long count = 0;
		try (Connection connection = this.app.connect();
				Statement statement = connection.createStatement();
				ResultSet rows = statement.executeQuery("SELECT payload FROM kv_log")) {
			while (rows.next()) {
				count += (Batch.parseFrom(rows.getBytes(1)).getRequestsCount() > 0) ? 1 : 0;
			}
		}
		return count;
	}

}

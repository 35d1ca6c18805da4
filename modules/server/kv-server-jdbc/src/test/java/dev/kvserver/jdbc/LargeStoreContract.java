package dev.kvserver.jdbc;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import dev.kvserver.server.KvServer;
import dev.kvserver.testing.DatabaseServer;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a large store costs its database, by the counters of that database. A page counts
 * each time that it is read, also from the cache. {@code -Dkv.database-megabytes=N} sets
 * the size, from 64 on.
 * <p>
 * The test holds a snapshot, as an instance does that starts. That decides when the
 * leader deletes rows and writes the next snapshot, so the steps do not overlap.
 */
@Tag("large-store")
@SuppressWarnings("NullAway.Init")
abstract class LargeStoreContract extends OnDatabase {

	private static final int MEGABYTES = Integer.getInteger("kv.database-megabytes", 64);

	private static final long BYTES = (long) MEGABYTES << 20;

	private static final long MAX_IDLE_BYTES = 512 << 10;

	/** The databases keep a small value within its row, and a large one outside. */
	private static final String SMALL = "s".repeat(4 << 10);

	private static final String LARGE = "l".repeat((1 << 20) - 2 * SMALL.length());

	private static final String NEWEST = "SELECT MAX(seq) FROM kv_snapshot WHERE part = 0";

	private static final String LAST_ROW = "SELECT MAX(seq) FROM kv_log";

	private static final String HOLD = " WHERE id = 0 AND part = -1";

	@AutoClose
	DatabaseServer server;

	private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();

	private final SoftAssertions limits = new SoftAssertions();

	abstract DatabaseServer createServer();

	/** Returns the SQL for the time that the instances write. */
	abstract String now();

	/** Returns the size of all pages that the database has read so far. */
	abstract long readBytes();

	/** Returns the most that one transaction has inserted or deleted. */
	abstract long largestTransactionBytes() throws SQLException;

	@BeforeEach
	void createDatabase() {
		this.server = createServer();
		this.database = new SharedDatabase(this.server);
		this.database.rewriteUrls((proxied) -> this.server.url(this.database.name()));
	}

	@AfterEach
	void stopInstances() {
		this.renewals.shutdownNow();
		closeClusterAndDatabase();
	}

	@Test
	void noStatementGrowsWithTheStore(@TempDir Path directory) throws SQLException {
		start(directory.resolve("first")).close();
		this.database.execute("INSERT INTO kv_snapshot VALUES (0, -1, 0, 0, " + now() + ", 0, '')");
		var unused = this.renewals.scheduleWithFixedDelay(
				() -> this.database.execute("UPDATE kv_snapshot SET created = " + now() + HOLD), 10, 10,
				TimeUnit.SECONDS);
		KvServer leader = start(directory.resolve("leader"));
		write(leader, MEGABYTES);
		awaitNextSnapshot();
		// The log is longest when it has just outgrown the snapshot.
		write(leader, MEGABYTES + 4);

		expect("An idle statement", idleBytes(leader), MAX_IDLE_BYTES);
		expect("A start", startBytes(directory.resolve("second")), 8 * BYTES);
		awaitNextSnapshot();
		// The databases visit a page about ten times until it is free.
		expect("Trimming", trimmingBytes(), 64 * BYTES);
		assertThat(metric(leader, "kvserver_database_snapshot_failures_total")).isZero();
		leader.close();
		expect("The largest transaction", largestTransactionBytes(), 8 << 20);
		this.limits.assertAll();
	}

	/** The quota includes the history, and counts a large value twice. */
	private KvServer start(Path copy) {
		return startInstance((database,
				options) -> options.store(options.build()
					.store()
					.toBuilder()
					.copyDirectory(copy)
					.quotaBytes(8 * BYTES)
					.keyQuotaBytes(16 << 20)
					.build()));
	}

	private static void write(KvServer instance, int megabytes) {
		for (int i = 0; i < megabytes; i++) {
			put(instance, "large" + i % MEGABYTES, LARGE);
			put(instance, "small" + i % MEGABYTES, SMALL);
			put(instance, "other" + i % MEGABYTES, SMALL);
		}
		instance.admin().compact();
	}

	private void awaitNextSnapshot() {
		long newest = this.database.number(NEWEST);
		this.database.execute("UPDATE kv_snapshot SET seq = " + newest + HOLD);
		ageNewestSnapshot();
		awaitAbove(NEWEST, newest);
	}

	private void ageNewestSnapshot() {
		long id = this.database.number("SELECT id FROM kv_snapshot WHERE part = 0 ORDER BY seq DESC");
		this.database.execute("UPDATE kv_snapshot SET created = '2020-01-01 00:00:00' WHERE part = 0 AND id = " + id);
	}

	/**
	 * Returns the average over five heartbeats, which includes the leader's checks. It is
	 * measured again if it is too high, since InnoDB also counts what it cleans up after
	 * the writes.
	 */
	private long idleBytes(KvServer leader) {
		long average = Long.MAX_VALUE;
		for (int i = 0; i < 12 && average > MAX_IDLE_BYTES; i++) {
			long bytes = readBytes();
			long statements = statements(leader);
			awaitAbove(LAST_ROW, this.database.number(LAST_ROW) + 5);
			average = (readBytes() - bytes) / (statements(leader) - statements);
		}
		return average;
	}

	private static long statements(KvServer instance) {
		return (long) metric(instance, "kvserver_database_statements_total");
	}

	private long startBytes(Path copy) {
		long before = readBytes();
		try (KvServer second = start(copy)) {
			assertThat(second.status().keys()).isEqualTo(3L * MEGABYTES);
			return readBytes() - before;
		}
	}

	/** Lets the leader delete a log and a snapshot, each of the size of the store. */
	private long trimmingBytes() {
		long newest = this.database.number(NEWEST);
		long before = readBytes();
		ageNewestSnapshot();
		this.database.execute("DELETE FROM kv_snapshot" + HOLD);
		awaitAbove("SELECT MIN(seq) FROM kv_snapshot", newest - 1);
		assertThat(this.database.number("SELECT MIN(seq) FROM kv_log")).isGreaterThanOrEqualTo(newest);
		return readBytes() - before;
	}

	/** Asks seldom, since the query counts, too. */
	private void awaitAbove(String query, long number) {
		await(query).pollInterval(1, TimeUnit.SECONDS)
			.atMost(10, TimeUnit.MINUTES)
			.until(() -> this.database.number(query) > number);
	}

	private void expect(String work, long bytes, long maxBytes) {
		LoggerFactory.getLogger(getClass()).info("{} takes {} KB in a store of {} MB", work, bytes >> 10, MEGABYTES);
		this.limits.assertThat(bytes).as(work).isBetween(1L, maxBytes);
	}

}

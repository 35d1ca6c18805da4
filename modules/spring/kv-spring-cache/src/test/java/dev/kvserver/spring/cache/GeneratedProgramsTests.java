package dev.kvserver.spring.cache;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

import javax.sql.DataSource;

import dev.kvserver.spring.cache.ProgramRows.CaughtError;
import dev.kvserver.spring.cache.ProgramRun.Read;
import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Postgres;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGConnectionPoolDataSource;

import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.core.NestedExceptionUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs generated programs on two instances. The database judges whether a value is stale,
 * and plain Caffeine whether an entry is lost, apart from {@link CachePromises}. The
 * first difference of each kind is shrunk and printed. {@code -Dkv.seed} chooses the
 * first program, and {@code -Dkv.programs} their number.
 */
class GeneratedProgramsTests {

	@ParameterizedTest(name = "shared: {0}")
	@ValueSource(booleans = { false, true })
	void programsDoWhatTheyDoOnCaffeine(boolean shared) throws SQLException {
		compare(JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", ""), CaughtError.HARMLESS_DUPLICATE,
				shared, 60);
	}

	@Tag("spring")
	@ParameterizedTest(name = "shared: {0}")
	@ValueSource(booleans = { false, true })
	void programsDoWhatTheyDoOnCaffeineOnPostgres(boolean shared) throws SQLException {
		try (Postgres postgres = Postgres.create()) {
			PGConnectionPoolDataSource connections = new PGConnectionPoolDataSource();
			connections.setUrl(postgres.url(postgres.createDatabase()));
			connections.setUser(Postgres.USER);
			connections.setPassword(Postgres.PASSWORD);
			connections.setOptions("-c synchronous_commit=off");
			compare(JdbcConnectionPool.create(connections), CaughtError.ABORTING_DUPLICATE, shared, 500);
		}
	}

	@Tag("spring")
	@ParameterizedTest(name = "shared: {0}")
	@ValueSource(booleans = { false, true })
	void programsDoWhatTheyDoOnCaffeineOnMariaDb(boolean shared) throws SQLException {
		try (MariaDb mariaDb = MariaDb.create("--innodb-rollback-on-timeout", "--transaction-isolation=READ-COMMITTED",
				"--innodb-flush-log-at-trx-commit=0")) {
			String database = mariaDb.createDatabase();
			mariaDb.execute(database, "create table busy (id int primary key)", "insert into busy values (1)");
			MariaDbDataSource connections = new MariaDbDataSource(mariaDb.url(database));
			connections.setUser(MariaDb.USER);
			connections.setPassword(MariaDb.PASSWORD);
			try (Connection holder = mariaDb.connect(database); Statement lock = holder.createStatement()) {
				holder.setAutoCommit(false);
				lock.execute("select * from busy for update");
				compare(JdbcConnectionPool.create(connections), CaughtError.LOCK_TIMEOUT, shared, 500);
			}
		}
	}

	private static void compare(JdbcConnectionPool database, CaughtError error, boolean shared, int programs)
			throws SQLException {
		Map<String, String> differences = new TreeMap<>();
		long first = Long.getLong("kv.seed", 0);
		try (ProgramRows rows = new ProgramRows(database, error); Judge judge = new Judge(database, rows, shared)) {
			for (long seed = first; seed < first + Integer.getInteger("kv.programs", programs); seed++) {
				CacheProgram program = CacheProgram.generate(seed);
				Difference found = judge.compare(program).orElse(null);
				if (found != null && !differences.containsKey(found.kind())) {
					CacheProgram smallest = program.shrink(
							(other) -> judge.compare(other).map(Difference::kind).equals(Optional.of(found.kind())));
					differences.put(found.kind(), "%n%s, with -Dkv.seed=%d:%n  %s%n  %s".formatted(found.kind(), seed,
							smallest, judge.compare(smallest).orElse(found).detail()));
				}
			}
		}
		finally {
			database.dispose();
		}
		assertThat(differences).withFailMessage(() -> String.join("", differences.values())).isEmpty();
	}

	private record Difference(String kind, String detail) {

	}

	/** Runs a program on both kinds of caches. */
	private static final class Judge implements AutoCloseable {

		private final DataSource database;

		private final ProgramRows rows;

		private final boolean shared;

		private final CachedTable caffeine;

		private Instances instances;

		private List<CachedTable> tables;

		Judge(DataSource database, ProgramRows rows, boolean shared) {
			this.database = database;
			this.rows = rows;
			this.shared = shared;
			CaffeineCacheManager control = new CaffeineCacheManager();
			control.setAsyncCacheMode(true);
			this.caffeine = new CachedTable(control, database);
			this.instances = new Instances(shared);
			this.tables = start();
		}

		private List<CachedTable> start() {
			return Stream.generate(() -> new CachedTable(this.instances.start().manager(), this.database))
				.limit(2)
				.toList();
		}

		Optional<Difference> compare(CacheProgram program) {
			List<Read> control = new ProgramRun(program, List.of(this.caffeine, this.caffeine), this.rows, this.shared)
				.run();
			try {
				List<Read> reads = new ProgramRun(program, this.tables, this.rows, this.shared).run();
				this.tables.forEach(Judge::assertStillWorks);
				return compare(reads, control);
			}
			catch (RuntimeException | AssertionError ex) {
				stop();
				this.instances = new Instances(this.shared);
				this.tables = start();
				Throwable cause = NestedExceptionUtils.getMostSpecificCause(ex);
				return Optional.of(new Difference("fails with " + cause.getClass().getSimpleName(), cause.toString()));
			}
		}

		private static void assertStillWorks(CachedTable table) {
			Cache cache = table.cache();
			cache.clear();
			cache.put("probe", "kept");
			assertThat(cache.get("probe", String.class)).as("an entry after the program").isEqualTo("kept");
		}

		private static Optional<Difference> compare(List<Read> reads, List<Read> control) {
			assertThat(reads).extracting(Read::step).isEqualTo(control.stream().map(Read::step).toList());
			for (int i = 0; i < reads.size(); i++) {
				Read read = reads.get(i);
				String detail = "Read " + (i + 1) + " is " + read + ", and on Caffeine " + control.get(i);
				if (!read.current()) {
					return Optional.of(new Difference("stale value", detail));
				}
				if (!read.hit() && control.get(i).hit() && read.promise().isPresent()) {
					return Optional.of(new Difference("lost " + read.promise().get(), detail));
				}
			}
			return Optional.empty();
		}

		private void stop() {
			this.tables.forEach(CachedTable::close);
			this.instances.close();
		}

		@Override
		public void close() {
			stop();
			this.caffeine.close();
		}

	}

}

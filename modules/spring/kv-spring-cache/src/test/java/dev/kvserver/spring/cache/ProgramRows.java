package dev.kvserver.spring.cache;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import javax.sql.DataSource;

import dev.kvserver.spring.cache.CachePromises.Place;
import dev.kvserver.spring.cache.CachePromises.Transaction;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The table of generated programs, which has a row for each key. */
final class ProgramRows implements AutoCloseable {

	private static final String SELECT = "select content from cached where id = ?";

	private final JdbcTemplate jdbc;

	private final Connection observer;

	/** Reads the committed rows, whichever transaction the thread has. */
	private final JdbcTemplate committed;

	private final CaughtError error;

	private final Map<Integer, Transaction> locks = new HashMap<>();

	private final Map<Integer, Long> writeTimes = new HashMap<>();

	/** The last value that each thread has written to each key. */
	private final Map<List<Number>, String> lastWrites = new HashMap<>();

	private int writes;

	ProgramRows(DataSource database, CaughtError error) throws SQLException {
		this.jdbc = new JdbcTemplate(database);
		this.observer = database.getConnection();
		this.committed = new JdbcTemplate(new SingleConnectionDataSource(this.observer, true));
		this.error = error;
		this.jdbc.execute("create table cached (id int primary key, content varchar(20))");
		for (int key = 0; key < CacheProgram.KEYS; key++) {
			this.jdbc.update("insert into cached (id) values (?)", key);
		}
	}

	void reset() {
		this.jdbc.update("update cached set content = 'initial'");
		this.locks.clear();
		this.writeTimes.clear();
		this.lastWrites.clear();
		this.writes = 0;
	}

	@Nullable String read(int key) {
		return this.jdbc.queryForObject(SELECT, String.class, key);
	}

	/** A cache may be newer than a snapshot, but not older than the reader's writes. */
	boolean mayBeRead(Place place, int key, String value) {
		return (place.transaction() == null || !place.transaction().written.contains(key))
				&& value.equals(Objects.toString(this.committed.queryForObject(SELECT, String.class, key)));
	}

	/** A callback's connection still belongs to a transaction, which nobody commits. */
	boolean canWrite(Place place, int key) {
		Transaction transaction = place.transaction();
		if (place.ended() != null || (this.locks.containsKey(key) && this.locks.get(key) != transaction)) {
			return false;
		}
		return transaction == null || !(transaction.readOnly
				|| (transaction.snapshot && this.writeTimes.getOrDefault(key, 0L) > transaction.begin));
	}

	String nextText() {
		this.writes++;
		return "value " + this.writes;
	}

	@Nullable String write(Place place, int key, @Nullable String text, long time) {
		if (!canWrite(place, key)) {
			throw new ProgramRun.CannotWrite();
		}
		this.jdbc.update("update cached set content = ? where id = ?", text, key);
		this.lastWrites.put(List.of(place.thread(), key), Objects.toString(text));
		if (place.transaction() != null) {
			this.locks.put(key, place.transaction());
			place.transaction().written.add(key);
		}
		else {
			this.writeTimes.put(key, time);
		}
		return text;
	}

	/** A program that puts a value after it has written a newer one is wrong itself. */
	boolean isLastWrite(Place place, int key, @Nullable Object value) {
		return value != null && value.toString().equals(this.lastWrites.get(List.<Number>of(place.thread(), key)));
	}

	void unlock(Transaction transaction, long time) {
		for (int key : transaction.written) {
			this.locks.remove(key);
			this.writeTimes.put(key, time);
		}
	}

	void takeSnapshot() {
		this.jdbc.queryForList("select * from cached");
	}

	void catchAnError() {
		this.writes++;
		this.jdbc.update("insert into cached (id) values (?)", -this.writes);
		if (this.error == CaughtError.LOCK_TIMEOUT) {
			assertThatExceptionOfType(DataAccessException.class)
				.isThrownBy(() -> this.jdbc.queryForList("select * from busy for update nowait"))
				.withMessageContaining("Lock wait timeout");
			// The next statement clears the connection's list of errors.
			takeSnapshot();
			return;
		}
		assertThatExceptionOfType(DuplicateKeyException.class)
			.isThrownBy(() -> this.jdbc.update("insert into cached (id) values (?)", -this.writes));
		if (!abortsAfterAnError()) {
			this.jdbc.update("delete from cached where id = ?", -this.writes);
		}
	}

	boolean abortsAfterAnError() {
		return this.error != CaughtError.HARMLESS_DUPLICATE;
	}

	@Override
	public void close() throws SQLException {
		this.observer.close();
	}

	/** The error that a program catches. */
	enum CaughtError {

		/** A duplicate key, which only fails its statement. */
		HARMLESS_DUPLICATE,

		/** A duplicate key, which aborts the transaction. */
		ABORTING_DUPLICATE,

		/**
		 * A timeout for the locked rows of the table {@code busy}, after which the
		 * database rolls back, and goes on with a new transaction.
		 */
		LOCK_TIMEOUT

	}

}

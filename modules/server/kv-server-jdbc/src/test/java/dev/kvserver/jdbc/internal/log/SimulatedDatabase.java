package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.SharedLog;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.LogCheckpoint;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * The log in a primary with a standby. If that is synchronous, a commit whose wait for it
 * is cancelled stays visible, as in PostgreSQL, and a later commit makes it durable.
 * Otherwise each commit counts as durable, and a test says which ones a failover loses.
 */
final class SimulatedDatabase {

	static final LogPosition FIRST_ROW = new LogPosition(1, 1, 0);

	private static final int TIMEOUT_MILLIS = 1_000 * DatabaseLog.TIMEOUT_SECONDS;

	static final int PAGE_ROWS = 50;

	private final SimulatedTime time;

	private final SplittableRandom random;

	private final boolean synchronous;

	private final List<SharedLog.Row> rows = new ArrayList<>(
			List.of(new SharedLog.Row(FIRST_ROW, Batch.getDefaultInstance())));

	/** The number of rows that the standby has. */
	private int durableRows = 1;

	private long lastId = 1;

	private long server = 1;

	private Condition condition = Condition.HEALTHY;

	private int statements;

	SimulatedDatabase(SimulatedTime time, SplittableRandom random, boolean synchronous) {
		this.time = time;
		this.random = random;
		this.synchronous = synchronous;
	}

	void set(Condition next) {
		this.condition = next;
	}

	int statements() {
		return this.statements;
	}

	int durableRows() {
		return this.durableRows;
	}

	boolean isDurable(LogPosition position) {
		return position.seq() <= this.durableRows && contains(position);
	}

	/**
	 * Whether the standby has all puts up to a row, unless a failover has removed that.
	 */
	boolean hasDurableWrites(LogPosition position) {
		LogState rules = new LogState(LogCheckpoint.getDefaultInstance());
		return isDurable(position) || !contains(position)
				|| this.rows.stream()
					.limit(position.seq())
					.noneMatch((row) -> rules.accept(row.position().seq(), row.batch())
						.getRequestsList()
						.stream()
						.anyMatch(InternalRaftRequest::hasPut) && !isDurable(row.position()));
	}

	private boolean contains(LogPosition position) {
		return position.seq() <= this.rows.size()
				&& this.rows.get((int) position.seq() - 1).position().equals(position);
	}

	/** Promotes the standby. */
	void failOver() {
		restore(this.durableRows);
		restart();
	}

	/** Keeps all rows, also those that the standby lacks. */
	void restart() {
		this.server++;
	}

	void restore(int keptRows) {
		this.rows.subList(keptRows, this.rows.size()).clear();
		this.durableRows = keptRows;
	}

	private void commit(Batch batch, long expectedServer, boolean replicated) {
		if (expectedServer == this.server) {
			this.rows.add(new SharedLog.Row(new LogPosition(this.rows.size() + 1L, ++this.lastId, 0), batch));
			if (!this.synchronous || (replicated && this.condition != Condition.NO_STANDBY)) {
				this.durableRows = this.rows.size();
			}
		}
	}

	private SharedLog.Page select(LogPosition known) {
		if (!contains(known)) {
			return new SharedLog.Page(SharedLog.Outcome.LOST, List.of());
		}
		int end = Math.min(this.rows.size(), (int) known.seq() + PAGE_ROWS);
		return new SharedLog.Page((end == this.rows.size()) ? SharedLog.Outcome.COMPLETE : SharedLog.Outcome.PARTIAL,
				List.copyOf(this.rows.subList((int) known.seq(), end)));
	}

	private void admit(SimulatedInstance client) throws SQLException {
		this.statements++;
		for (int waited = 0; this.condition == Condition.HANGING; waited += 100) {
			if (waited >= TIMEOUT_MILLIS) {
				throw new SQLException("timed out");
			}
			client.block(100);
		}
		if (this.condition == Condition.DOWN) {
			throw new SQLException("connection refused");
		}
		if (this.condition == Condition.LOGIN_REFUSED) {
			throw new SQLInvalidAuthorizationSpecException("wrong password");
		}
	}

	private void insert(SimulatedInstance client, Batch batch, long expectedServer) throws SQLException {
		if (this.condition == Condition.FULL) {
			throw new SQLException("no space left");
		}
		if (this.synchronous && this.condition == Condition.NO_STANDBY) {
			client.block(this.random.nextInt(2_000));
			commit(batch, expectedServer, false);
			throw new SQLException("the wait for the standby was cancelled");
		}
		if (this.condition == Condition.UNRELIABLE && this.random.nextInt(4) == 0) {
			boolean replicated = this.random.nextBoolean();
			if (this.random.nextInt(4) > 0) {
				this.time.after(this.random.nextInt(1 << this.random.nextInt(14)),
						() -> commit(batch, expectedServer, replicated));
			}
			throw new SQLException("connection reset");
		}
		commit(batch, expectedServer, true);
	}

	enum Condition {

		HEALTHY,

		/** Some commits are lost, late or not replicated, and so are their answers. */
		UNRELIABLE,

		NO_STANDBY, FULL, HANGING, DOWN, LOGIN_REFUSED

	}

	/** The connection of one engine. */
	final class LogConnection implements SharedLog {

		private final SimulatedInstance client;

		private long answering;

		LogConnection(SimulatedInstance client) {
			this.client = client;
		}

		@Override
		public SharedLog.Page read(LogPosition known) throws SQLException {
			send();
			return answer(known);
		}

		@Override
		public SharedLog.Page append(Batch batch, LogPosition known) throws SQLException {
			send();
			insert(this.client, batch, this.answering);
			return answer(known);
		}

		@Override
		public LogPosition last() throws SQLException {
			send();
			return SimulatedDatabase.this.rows.get(SimulatedDatabase.this.rows.size() - 1).position();
		}

		@Override
		public long server() {
			return this.answering;
		}

		@Override
		public boolean waitsForStandby() {
			return SimulatedDatabase.this.synchronous;
		}

		private void send() throws SQLException {
			this.client.crossNetwork();
			admit(this.client);
		}

		/** Other commits can come between an append and its query. */
		private SharedLog.Page answer(LogPosition known) {
			this.client.block(SimulatedDatabase.this.random.nextInt(4));
			SharedLog.Page page = select(known);
			this.answering = SimulatedDatabase.this.server;
			this.client.crossNetwork();
			return page;
		}

	}

}

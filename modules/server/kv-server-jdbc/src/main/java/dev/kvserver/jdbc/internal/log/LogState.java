package dev.kvserver.jdbc.internal.log;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import com.google.common.collect.Maps;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.LogCheckpoint;
import dev.kvserver.proto.databasepb.Quota;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

import static java.util.Objects.requireNonNull;

/**
 * Decides what a row of the log means. Any row can arrive at any time, even from an
 * instance that was paused, or from a statement that an instance has abandoned. So the
 * order of the rows decides, by rules that give the same result on every instance:
 * <ul>
 * <li>A row only counts if its writer is listed, and had seen its own previous row. Of
 * two rows that were sent from the same state, at most one counts. So a request can be
 * sent again after a lost response, once the log has been searched for it, and is applied
 * once.
 * <li>The first claim of a term makes its writer the leader. Decisions only count in the
 * term in which they were made.
 * <li>A decision about a lease does not count if the lease was renewed since the leader's
 * previous row, because the leader may not have seen the renewal.
 * <li>The format level only rises if every listed instance wants that.
 * <li>An instance only joins if it can hold the quota, which follows {@link Quotas}.
 * </ul>
 * Uses neither a clock nor random numbers. Only {@link #instances()} is thread-safe.
 */
final class LogState {

	private long term;

	private long leader;

	/**
	 * Whether the leader offers to step down. This is only a hint for claims, and each of
	 * the leader's rows repeats it, so snapshots do not store it.
	 */
	private boolean leaderGivingWay;

	/** The listed instances, by member id. Immutable, and replaced by each change. */
	private volatile Map<Long, Instance> instances;

	private final Map<Long, Long> lastRows;

	private final Set<Long> renewed;

	private long server;

	private long serverSince;

	private Quota quota;

	LogState(LogCheckpoint checkpoint) {
		this.quota = Quotas.with(Quotas.DEFAULT, checkpoint.getQuota());
		this.server = checkpoint.getServer();
		this.serverSince = checkpoint.getServerSince();
		this.term = checkpoint.getTerm();
		this.leader = checkpoint.getLeader();
		this.instances = Maps.uniqueIndex(checkpoint.getInstancesList(), (instance) -> instance.getMember().getID());
		this.lastRows = new HashMap<>(checkpoint.getLastRowsMap());
		this.renewed = new HashSet<>(checkpoint.getRenewedList());
	}

	LogCheckpoint checkpoint() {
		return LogCheckpoint.newBuilder()
			.setTerm(this.term)
			.setLeader(this.leader)
			.addAllInstances(this.instances.values())
			.putAllLastRows(this.lastRows)
			.addAllRenewed(this.renewed)
			.setServer(this.server)
			.setServerSince(this.serverSince)
			.setQuota(this.quota)
			.build();
	}

	Quota quota() {
		return this.quota;
	}

	long term() {
		return this.term;
	}

	/** Returns the member id of the leader, 0 if any instance may claim the next term. */
	long leader() {
		return this.leader;
	}

	boolean isLeaderGivingWay() {
		return this.leaderGivingWay;
	}

	Map<Long, Instance> instances() {
		return this.instances;
	}

	/** Returns the number of each instance's last accepted row, by member id. */
	Map<Long, Long> lastRows() {
		return this.lastRows;
	}

	/**
	 * Whether every listed instance has written its last row to the given database
	 * server.
	 */
	boolean allHaveReached(long databaseServer) {
		return this.server == databaseServer
				&& this.lastRows.values().stream().allMatch((row) -> row >= this.serverSince);
	}

	/** Processes the next row, and returns it with only the fields that take effect. */
	Batch accept(long seq, Batch row) {
		long writer = row.getWriter();
		Long previous = this.lastRows.get(writer);
		Batch.Builder counting = Batch.newBuilder()
			.setWriter(writer)
			.setNonce(row.getNonce())
			.setMinRevision(row.getMinRevision());
		// A writer that has seen a later row follows a history that the database has
		// lost.
		if (row.getSeen() >= seq || ((previous != null) ? row.getSeen() < previous : !mayJoin(row))) {
			return counting.build();
		}
		this.lastRows.put(writer, seq);
		if (row.getServer() != this.server) {
			this.server = row.getServer();
			this.serverSince = seq;
		}
		if (row.hasJoin()) {
			list(writer, row.getJoin());
		}
		if (row.getClaim() == this.term + 1) {
			this.term++;
			this.leader = writer;
			counting.setClaim(this.term);
		}
		if (writer == this.leader) {
			this.leaderGivingWay = row.getGivesWay();
		}
		if (previous != null) {
			acceptRequests(row, counting);
		}
		Instance listed = this.instances.get(writer);
		if (listed != null && !Quotas.with(this.quota, listed.getSetting()).equals(this.quota)) {
			this.quota = Quotas.next(this.quota, this.instances.values());
		}
		return counting.build();
	}

	private boolean mayJoin(Batch row) {
		return row.hasJoin() && Quotas.admits(this.quota, row.getJoin());
	}

	private void acceptRequests(Batch row, Batch.Builder counting) {
		for (InternalRaftRequest request : row.getRequestsList()) {
			if (request.hasLeaseGrant()) {
				this.renewed.add(request.getLeaseGrant().getID());
			}
			else if (request.hasLeaseRenew()) {
				this.renewed.add(request.getLeaseRenew().getID());
			}
		}
		counting.addAllRequests(row.getRequestsList()).putAllQuestions(row.getQuestionsMap());
		boolean leading = row.getWriter() == this.leader && row.getTerm() == this.term;
		if (leading) {
			row.getDecisionsList().stream().map(this::limit).forEach(counting::addDecisions);
			counting.putAllAnswers(row.getAnswersMap());
		}
		if (row.getWriter() == this.leader) {
			this.renewed.clear();
		}
		for (long id : row.getLeaveList()) {
			if (leading || id == row.getWriter()) {
				list(id, null);
			}
		}
	}

	/** Removes the parts of a leader's decision that other rows have made obsolete. */
	private InternalRaftRequest limit(InternalRaftRequest decision) {
		int level = decision.getFormatLevel();
		if (level != 0 && this.instances.values().stream().anyMatch((each) -> build(each).defaultLevel() < level)) {
			return decision.toBuilder().clearFormatLevel().setNoOp(true).build();
		}
		return LeaseEntries.retain(decision, (lease, seconds) -> !this.renewed.contains(lease));
	}

	static Build build(Instance instance) {
		return requireNonNull(Build.decode(instance.getBuild()));
	}

	private void list(long id, @Nullable Instance instance) {
		Map<Long, Instance> changed = new HashMap<>(this.instances);
		if (instance != null) {
			changed.put(id, instance);
		}
		else {
			changed.remove(id);
			this.lastRows.remove(id);
			this.leader = (this.leader == id) ? 0 : this.leader;
		}
		this.instances = Map.copyOf(changed);
	}

	/** Ends the term, which invalidates all pending decisions of its leader. */
	void depose() {
		this.leader = 0;
	}

}

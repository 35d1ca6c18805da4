package dev.kvserver.jdbc.internal.log;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.server.internal.replication.consensus.Leadership;

/**
 * Keeps this instance listed, and replaces a leader that has become silent. Silence is
 * measured by the local clock, and only while the database responds. A wrong guess does
 * no harm: the leader only decides about leases, and an instance that was removed joins
 * again.
 * <p>
 * A leader whose stalls have prolonged the leases by three seconds offers to step down.
 * Only an instance that has had no stall for three seconds takes over, so the leader
 * stays if the database is slow for all instances.
 * <p>
 * Used by the log thread, unless a method says otherwise.
 */
final class Presence {

	/** The longest time between two rows of an instance. */
	static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long LEADER_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

	private static final long INSTANCE_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

	/** Earlier stalls are forgotten after this time without a new one. */
	private static final long FORGIVEN_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final long self;

	private final LogState log;

	private final Leadership leadership;

	private final DatabaseContact contact;

	/** The observed time at which each instance was last heard of, by its member id. */
	private final Map<Long, Heard> heard = new HashMap<>();

	private volatile Instance description;

	/** This instance does not lead in terms up to this one. */
	private long endedTerm;

	/** By how much this instance has prolonged the leases in its term. */
	private long prolongedNanos;

	Presence(Instance description, LogState log, Leadership leadership, DatabaseContact contact) {
		this.self = description.getMember().getID();
		this.description = description;
		this.log = log;
		this.leadership = leadership;
		this.contact = contact;
	}

	/** Sets the client URLs of this instance. Any thread. */
	void advertise(List<String> clientUrls) {
		Instance.Builder changed = this.description.toBuilder();
		changed.getMemberBuilder().clearClientURLs().addAllClientURLs(clientUrls);
		this.description = changed.build();
	}

	boolean isListed() {
		return this.log.instances().containsKey(this.self);
	}

	/**
	 * Makes this instance claim a new term if it is the leader, which voids its earlier
	 * decisions.
	 */
	void endTerm() {
		this.endedTerm = this.log.term();
	}

	/** Notes which instances have written, after a round has succeeded. */
	void update(long nowNanos, long uncountedNanos) {
		boolean recent = this.contact.steadyNanos(nowNanos) < FORGIVEN_NANOS;
		this.prolongedNanos = (isLeading() && recent) ? this.prolongedNanos + uncountedNanos : 0;
		this.heard.keySet().retainAll(this.log.lastRows().keySet());
		this.log.lastRows()
			.forEach((id, row) -> this.heard.merge(id, new Heard(row, this.contact.observedNanos()),
					(before, now) -> (before.row() == now.row()) ? before : now));
	}

	boolean isGivingWay() {
		return this.prolongedNanos > LEADER_SILENCE_NANOS;
	}

	private boolean isLeading() {
		return this.log.leader() == this.self && this.log.term() > this.endedTerm;
	}

	/**
	 * Tells the engine who the leader is. If there is none, reports this instance, which
	 * is about to claim the next term.
	 */
	synchronized void publish() {
		if (isLeading()) {
			this.leadership.lead(this.log.term());
		}
		else {
			this.leadership.follow(this.log.term(), (this.log.leader() != 0) ? this.log.leader() : this.self);
		}
	}

	/**
	 * Tells the engine that there is no leader while the database is unavailable. Any
	 * thread.
	 */
	synchronized void checkOutage(long nowNanos) {
		if (this.contact.gapNanos(nowNanos) > LEADER_SILENCE_NANOS) {
			this.leadership.follow(this.leadership.term(), Leadership.NO_LEADER);
		}
	}

	/**
	 * Adds this instance's status to a row, including the term in which it may make
	 * decisions. Returns whether the row now has a join, a claim or a removal, and so
	 * must be sent.
	 */
	boolean addTo(Batch.Builder row, long nowNanos) {
		Instance own = this.description;
		if (!Objects.equals(own, this.log.instances().get(this.self))) {
			row.setJoin(own);
		}
		long leader = this.log.leader();
		if (!isLeading()) {
			boolean faster = this.log.isLeaderGivingWay() && this.contact.steadyNanos(nowNanos) >= LEADER_SILENCE_NANOS;
			if (faster || leader == 0 || leader == this.self || isSilent(leader, LEADER_SILENCE_NANOS)) {
				row.setClaim(this.log.term() + 1);
			}
		}
		else if (!this.contact.isStalled(nowNanos)) {
			row.setTerm(this.log.term());
			this.heard.keySet().stream().filter((id) -> isSilent(id, INSTANCE_SILENCE_NANOS)).forEach(row::addLeave);
		}
		row.setGivesWay(isGivingWay());
		return row.hasJoin() || row.getClaim() != 0 || row.getLeaveCount() > 0;
	}

	private boolean isSilent(long id, long limitNanos) {
		Heard last = this.heard.get(id);
		return id != this.self && last != null && this.contact.observedNanos() - last.nanos() > limitNanos;
	}

	/** Whether the log has accepted a row of this instance after the given row. */
	boolean hasWrittenAfter(long seq) {
		return this.log.lastRows().getOrDefault(this.self, 0L) > seq;
	}

	private record Heard(long row, long nanos) {
	}

}

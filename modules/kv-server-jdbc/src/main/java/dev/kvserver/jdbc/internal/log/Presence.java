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
 * measured by the own clock, and only while the database answers. A wrong guess does no
 * harm: the leader only decides about leases, and an instance that was removed joins
 * again.
 * <p>
 * A leader that had no contact with the database for a moment cannot know which renewals
 * were held up. It claims a new term, which starts the time of all leases again.
 * <p>
 * Used by the thread of the log, unless a method says otherwise.
 */
final class Presence {

	/** The longest time between two rows of an instance. */
	static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** Less than the time that the shortest lease has left when it is renewed. */
	private static final long INTERRUPTION_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** The time without contact after which this instance reports that nobody leads. */
	private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long LEADER_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

	private static final long INSTANCE_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

	private final long self;

	private final LogState log;

	private final Leadership leadership;

	/** When the last row of each instance was found, by its member id. */
	private final Map<Long, Heard> heard = new HashMap<>();

	private volatile Instance description;

	private volatile long contactNanos = System.nanoTime();

	/** This instance does not lead in terms up to this one. */
	private long interruptedTerm;

	Presence(Instance description, LogState log, Leadership leadership) {
		this.self = description.getMember().getID();
		this.description = description;
		this.log = log;
		this.leadership = leadership;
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

	/** Returns whether the contact with the database is or was interrupted. */
	boolean checkInterruption(long nowNanos) {
		boolean interrupted = nowNanos - this.contactNanos > INTERRUPTION_NANOS;
		if (interrupted) {
			interrupt();
		}
		return interrupted;
	}

	/** Ends the own term, and forgets for how long the others have been silent. */
	void interrupt() {
		this.interruptedTerm = this.log.term();
		this.heard.clear();
	}

	/** Notes that the database has answered, and that its rows were applied. */
	void contact(long nowNanos) {
		checkInterruption(nowNanos);
		this.contactNanos = nowNanos;
		this.heard.keySet().retainAll(this.log.lastRows().keySet());
		this.log.lastRows()
			.forEach((id, row) -> this.heard.merge(id, new Heard(row, nowNanos),
					(before, now) -> (before.row() == now.row()) ? before : now));
	}

	private boolean isLeading() {
		return this.log.leader() == this.self && this.log.term() > this.interruptedTerm;
	}

	/** Tells the engine who leads. If nobody does, this instance is about to. */
	synchronized void publish() {
		if (isLeading()) {
			this.leadership.lead(this.log.term());
		}
		else {
			this.leadership.follow(this.log.term(), (this.log.leader() != 0) ? this.log.leader() : this.self);
		}
	}

	/** Tells the engine that nobody leads while the database is away. Any thread. */
	synchronized void checkOutage(long nowNanos) {
		if (nowNanos - this.contactNanos > OUTAGE_NANOS) {
			this.leadership.follow(this.leadership.term(), Leadership.NO_LEADER);
		}
	}

	/** Adds the own term to a row, and returns whether it has added more than that. */
	boolean addTo(Batch.Builder row, long nowNanos) {
		Instance own = this.description;
		if (!Objects.equals(own, this.log.instances().get(this.self))) {
			row.setJoin(own);
		}
		long leader = this.log.leader();
		if (isLeading()) {
			row.setTerm(this.log.term());
			this.heard.keySet()
				.stream()
				.filter((id) -> isSilent(id, INSTANCE_SILENCE_NANOS, nowNanos))
				.forEach(row::addLeave);
		}
		else if (leader == 0 || leader == this.self || isSilent(leader, LEADER_SILENCE_NANOS, nowNanos)) {
			row.setClaim(this.log.term() + 1);
		}
		return row.hasJoin() || row.getClaim() != 0 || row.getLeaveCount() > 0;
	}

	private boolean isSilent(long id, long limitNanos, long nowNanos) {
		Heard last = this.heard.get(id);
		return id != this.self && last != null && nowNanos - last.nanos() > limitNanos;
	}

	/** Whether a row of this instance has counted after a given one. */
	boolean hasWrittenAfter(long seq) {
		return this.log.lastRows().getOrDefault(this.self, 0L) > seq;
	}

	/** Whether all other instances have written a row after a given one. */
	boolean othersHaveWrittenAfter(long seq) {
		return this.log.lastRows()
			.entrySet()
			.stream()
			.allMatch((last) -> last.getKey() == this.self || last.getValue() > seq);
	}

	private record Heard(long row, long nanos) {
	}

}

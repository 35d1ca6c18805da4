package dev.kvserver.server.internal.replication.consensus;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The leader of the cluster as known by this member. Only changed by the
 * {@link Consensus}. Thread-safe; no method blocks.
 */
public final class Leadership {

	/** The id that stands for no leader. */
	public static final long NO_LEADER = 0;

	private final long memberId;

	private final boolean alone;

	private volatile State state;

	/** Written under the lock. */
	private volatile long changesSeen;

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	/**
	 * Creates a leadership without a leader.
	 * @param memberId the id of this member
	 * @param term the last known term
	 */
	public Leadership(long memberId, long term) {
		this(memberId, false, State.following(term, NO_LEADER));
	}

	private Leadership(long memberId, boolean alone, State state) {
		this.memberId = memberId;
		this.alone = alone;
		this.state = state;
	}

	/**
	 * Creates the leadership of a single server, which is the leader from the start.
	 * @param memberId the id of the only member
	 * @param term the term
	 * @return the leadership, which never changes
	 */
	static Leadership ofOnlyMember(long memberId, long term) {
		Leadership leadership = new Leadership(memberId, true, State.leading(term, memberId));
		leadership.changesSeen = 1;
		return leadership;
	}

	/**
	 * Whether this is a single server and not a member of a cluster.
	 * @return {@code true} if no other member can become the leader
	 */
	public boolean isStandalone() {
		return this.alone;
	}

	/**
	 * Returns the current term.
	 * @return the term, which never decreases
	 */
	public long term() {
		return this.state.term;
	}

	/**
	 * Returns the leader.
	 * @return the id of the member, {@link #NO_LEADER} if there is no leader
	 */
	public long leaderId() {
		return this.state.leaderId;
	}

	public boolean hasLeader() {
		return this.state.leaderId != NO_LEADER;
	}

	/**
	 * Whether this member is the leader and has applied all entries of earlier terms.
	 * Another member may already have become the leader without this member knowing.
	 */
	public boolean isLeading() {
		return this.state.leading;
	}

	/**
	 * Returns the term in which this member is the leader.
	 * @return the term, 0 while {@link #isLeading()} is false
	 */
	public long leadingTerm() {
		State now = this.state;
		return now.leading ? now.term : 0;
	}

	/** Returns how many leader changes this member has seen since startup. */
	public long changesSeen() {
		return this.changesSeen;
	}

	/**
	 * Adds a listener for changes.
	 * @param listener called after each change by the thread that made it; must not block
	 */
	public void onChange(Runnable listener) {
		this.listeners.add(listener);
	}

	/**
	 * Makes this member the leader. Called when it has applied the first entry of its
	 * term, and thus all earlier entries.
	 * @param term the term, not below the current one
	 */
	public void lead(long term) {
		change(State.leading(term, this.memberId));
	}

	/**
	 * Records that another member is the leader, or that there is no leader.
	 * @param term the term, not below the current one
	 * @param leaderId the id of the leader, or {@link #NO_LEADER} for none. This is the
	 * member's own id if it was elected but has not applied all earlier entries yet
	 */
	public void follow(long term, long leaderId) {
		change(State.following(term, leaderId));
	}

	/**
	 * Ends the leadership of this member, unless it has already ended.
	 * @param term the term in which it was the leader
	 */
	public synchronized void resign(long term) {
		if (leadingTerm() == term) {
			follow(term, NO_LEADER);
		}
	}

	private synchronized void change(State next) {
		State before = this.state;
		if (next.term < before.term) {
			throw new IllegalArgumentException("term: " + next.term + " (expected: at least " + before.term + ")");
		}
		if (next.equals(before)) {
			return;
		}
		if (next.leaderId != NO_LEADER && next.leaderId != before.leaderId) {
			this.changesSeen = this.changesSeen + 1;
		}
		this.state = next;
		this.listeners.forEach(Runnable::run);
	}

	private record State(long term, long leaderId, boolean leading) {

		static State leading(long term, long memberId) {
			return new State(term, memberId, true);
		}

		static State following(long term, long leaderId) {
			return new State(term, leaderId, false);
		}

	}

}

package dev.kvserver.raft.internal.files;

import java.security.SecureRandom;

/**
 * The Raft state that a member has acknowledged to other members. Its log and its vote
 * must never be older than this state.
 *
 * @param owner a random number that identifies the data directory and is also stored in
 * its log
 * @param history the history to which the data belongs
 * @param term the last term of the member, 0 before its first election
 * @param votedFor the id of the member for which it has voted in that term, 0 for none
 * @param lastIndex the index of the last entry that it has acknowledged, 0 if unknown
 * @param lastTerm the term of that entry
 * @param committedIndex the index up to which the entries in its log are known to be
 * committed
 */
public record MemberProgress(long owner, LogIdentity history, long term, long votedFor, long lastIndex, long lastTerm,
		long committedIndex) {

	/**
	 * The index and the term of restored data, after which the log of its cluster starts.
	 */
	public static final long RESTORED = 1;

	/** The progress of a member that has not taken part in a cluster yet. */
	public static MemberProgress ofNewMember() {
		return ofNewMember(LogIdentity.EMPTY, 0);
	}

	/**
	 * The progress of a member whose data was just restored.
	 * @param origin the hash of the data, not {@link LogIdentity#EMPTY}
	 */
	public static MemberProgress ofRestored(long origin) {
		return ofNewMember(origin, RESTORED);
	}

	private static MemberProgress ofNewMember(long origin, long term) {
		SecureRandom random = new SecureRandom();
		return new MemberProgress(random.nextLong(), new LogIdentity(origin, random.nextLong(), false), term, 0, 0, 0,
				0);
	}

	public MemberProgress withHistory(LogIdentity next) {
		return new MemberProgress(this.owner, next, this.term, this.votedFor, this.lastIndex, this.lastTerm,
				this.committedIndex);
	}

	public MemberProgress withVote(long nextTerm, long member) {
		return new MemberProgress(this.owner, this.history, nextTerm, member, this.lastIndex, this.lastTerm,
				this.committedIndex);
	}

	public MemberProgress withLast(long index, long entryTerm) {
		return new MemberProgress(this.owner, this.history, this.term, this.votedFor, index, entryTerm,
				this.committedIndex);
	}

	public MemberProgress withCommitted(long index) {
		return new MemberProgress(this.owner, this.history, this.term, this.votedFor, this.lastIndex, this.lastTerm,
				index);
	}

	/**
	 * The progress after a new cluster was forced. The new history differs from the
	 * history of every old member, including members that this member does not know.
	 */
	public MemberProgress forced() {
		LogIdentity next = new LogIdentity(this.history.origin, new SecureRandom().nextLong(), true);
		return withHistory(next).withLast(0, 0).withCommitted(0);
	}

	/** Whether the member has received an entry since its cluster was formed. */
	public boolean hasEntries() {
		return this.history.confirmed || this.lastIndex > (this.history.isRestored() ? RESTORED : 0);
	}

	/**
	 * Whether a log that ends with the given entry lacks entries that this member has
	 * acknowledged.
	 */
	public boolean isAfter(long index, long entryTerm) {
		return this.lastTerm > entryTerm || (this.lastTerm == entryTerm && this.lastIndex > index);
	}

	/** Combines two copies, of which one can be older. */
	MemberProgress merge(MemberProgress other) {
		MemberProgress merged = withCommitted(Math.max(this.committedIndex, other.committedIndex));
		if (other.history.confirmed) {
			merged = merged.withHistory(other.history);
		}
		if (other.term > this.term || (other.term == this.term && this.votedFor == 0)) {
			merged = merged.withVote(other.term, other.votedFor);
		}
		return other.isAfter(this.lastIndex, this.lastTerm) ? merged.withLast(other.lastIndex, other.lastTerm) : merged;
	}

	/**
	 * Distinguishes clusters that have the same id, since they were started with the same
	 * options. Their entries have the same indexes and terms, but not the same content.
	 *
	 * @param origin the hash of the restored data with which the cluster has started, or
	 * {@link #EMPTY}
	 * @param id a random number chosen by the first leader
	 * @param confirmed whether an entry was committed in this history. Until then, the
	 * member adopts the history of each leader
	 */
	public record LogIdentity(long origin, long id, boolean confirmed) {

		/** The origin of a cluster that has started without data. */
		public static final long EMPTY = 0;

		/**
		 * The history of a log whose progress files are missing.
		 */
		public static final LogIdentity UNNAMED = new LogIdentity(EMPTY, 0, false);

		public boolean isRestored() {
			return this.origin != EMPTY;
		}

	}

}

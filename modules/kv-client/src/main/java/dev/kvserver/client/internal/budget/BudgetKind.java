package dev.kvserver.client.internal.budget;

/** A feature that has a budget. */
public enum BudgetKind {

	SESSIONS("sessions", 3.0 / 4, 4),

	CACHES("caches", 1.0 / 2, 1),

	/** A bucket that was evicted would get its tokens back, so none is. */
	RATE_LIMITS("rate-limits", 1.0 / 3, 0);

	private final String tag;

	private final double share;

	private final int ranks;

	BudgetKind(String tag, double share, int ranks) {
		this.tag = tag;
		this.share = share;
		this.ranks = ranks;
	}

	/** The name in meters, in the console and in messages. */
	public String tag() {
		return this.tag;
	}

	/** Which part the feature may take of the space that all other keys leave. */
	double share() {
		return this.share;
	}

	/** The number of ranks of its evictable entries. Rank 0 is evicted first. */
	int ranks() {
		return this.ranks;
	}

	/**
	 * The number of the newest leases of a rank that stay, or a flood of a higher rank
	 * would evict each new visitor before the second request. The sessions of login pages
	 * have the rank 1 and keep more, since all instances open their next lease at the
	 * same time, while visitors on the previous ones still fill in the form.
	 */
	int sparedLeases(int rank) {
		return (this == SESSIONS && rank == 1) ? 16 : 4;
	}

}

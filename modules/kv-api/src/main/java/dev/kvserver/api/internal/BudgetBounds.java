package dev.kvserver.api.internal;

/** Bounds that the server can rely on for the budgets that {@code KvClient} uses. */
public final class BudgetBounds {

	/** The fraction of each store limit that a client's budgets must stay within. */
	public static final double BUDGETED_SHARE = 0.9;

	/** No session is evicted while live data stays within this fraction of each limit. */
	public static final double EVICTION_FREE_SHARE = 2.0 / 3;

	private BudgetBounds() {
	}

}

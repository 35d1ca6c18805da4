package dev.kvserver.api.internal;

/** What the server may assume about the budgets of our client. */
public final class BudgetBounds {

	/** The part of each limit within which all budgets of a client have to stay. */
	public static final double BUDGETED_SHARE = 0.9;

	/** While live data stays within this part of each limit, no session gives way. */
	public static final double EVICTION_FREE_SHARE = 2.0 / 3;

	private BudgetBounds() {
	}

}

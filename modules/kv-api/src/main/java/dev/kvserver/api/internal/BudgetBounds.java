package dev.kvserver.api.internal;

/** What the server may assume about the budgets of our client. */
public final class BudgetBounds {

	/** The part of each limit within which all budgets of a client have to stay. */
	public static final double BUDGETED_SHARE = 0.9;

	/**
	 * With the default limits, no budget evicts or refuses anything in a store that is so
	 * many times as large as all current data, even if an eighth of it is history. A
	 * server relies on this when it makes the store smaller.
	 */
	public static final int AMPLE_FACTOR = 6;

	private BudgetBounds() {
	}

}

package dev.kvserver.api.internal;

/** What the server may assume about the budgets of our client. */
public final class BudgetBounds {

	/** The part of each limit within which all budgets of a client have to stay. */
	public static final double BUDGETED_SHARE = 0.9;

	private BudgetBounds() {
	}

}

package dev.kvserver.client.internal.budget;

/** A feature that has a budget. */
public enum BudgetKind {

	SESSIONS("sessions"), CACHES("caches"), RATE_LIMITS("rate-limits");

	private final String tag;

	BudgetKind(String tag) {
		this.tag = tag;
	}

	/** The name in meters, in the console and in messages. */
	public String tag() {
		return this.tag;
	}

	/** The property that sets the limit. */
	public String property() {
		return "kv.client.budgets." + this.tag;
	}

}

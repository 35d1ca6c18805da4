package dev.kvserver.client.internal.budget;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import dev.kvserver.api.internal.SpaceFields;
import dev.kvserver.proto.spacepb.SpaceLimit;
import org.jspecify.annotations.Nullable;

/**
 * One measurement of a budget. Immutable.
 * <p>
 * A fixed share of the store would be too much once the application's own data has grown,
 * or if several applications use the store. So a budget is a share of what all
 * <em>other</em> keys leave free, which network switches know as a dynamic threshold. It
 * shrinks when they grow, and any number of budgets together never fill the store.
 *
 * @param kind the feature
 * @param limits the limits of the store, at least one
 */
record Usage(BudgetKind kind, List<SpaceLimit> limits) {

	/** Even a write that replaces a value adds to the history. */
	private static final double REWRITES_UP_TO = 0.95;

	/**
	 * Eviction does not free a history that nobody compacts, so large entries stop early.
	 */
	private static final double LARGE_ENTRIES_UP_TO = 0.8;

	/** Which part of the budget is used; above 1 if it is exceeded. */
	double fill() {
		return fill(tightest());
	}

	private double fill(SpaceLimit limit) {
		return (limit.getRangeBytes() + 1.0) / (budgetBytes(limit) + 1);
	}

	/** The limit of which the budget is used most. */
	SpaceLimit tightest() {
		return Collections.max(this.limits, Comparator.comparingDouble(this::fill));
	}

	long budgetBytes(SpaceLimit limit) {
		return (long) (this.kind.share()
				* Math.max(0, SpaceFields.BUDGETED_SHARE * limit.getCapacityBytes() - othersBytes(limit)));
	}

	private static long othersBytes(SpaceLimit limit) {
		return Math.max(0, limit.getUsedBytes() - limit.getRangeBytes());
	}

	/**
	 * Which part of the budget so many keys and bytes take. A tiny budget is rounded up.
	 */
	double share(long keys, long bytes) {
		double share = 0;
		for (SpaceLimit limit : this.limits) {
			share = Math.max(share,
					cost(limit, keys, bytes) / Math.max((double) budgetBytes(limit), limit.getCapacityBytes() / 64.0));
		}
		return share;
	}

	private static long cost(SpaceLimit limit, long keys, long bytes) {
		return keys * limit.getBytesPerKey() + (limit.getHoldsValues() ? bytes : 0);
	}

	/** Whether the application could need the feature's space, or space is short. */
	boolean needsAttention() {
		return this.limits.stream()
			.anyMatch((limit) -> limit.getRangeBytes() > limit.getCapacityBytes() / 32
					|| limit.getUsedBytes() >= LARGE_ENTRIES_UP_TO * limit.getCapacityBytes());
	}

	/** Returns the limit that has no room for a write, or {@code null}. */
	@Nullable SpaceLimit refusing(WriteCost write, boolean evictable) {
		for (SpaceLimit limit : this.limits) {
			long growth = cost(limit, write.newKeys(), write.growthBytes());
			boolean large = evictable && write.isLarge() && limit.getHoldsValues();
			if (limit.getUsedBytes() >= REWRITES_UP_TO * limit.getCapacityBytes()
					|| (growth > 0 && limit.getRangeBytes() + growth > budgetBytes(limit))
					|| (growth > 0 && large && othersBytes(limit) >= LARGE_ENTRIES_UP_TO * limit.getCapacityBytes())) {
				return limit;
			}
		}
		return null;
	}

	/** Returns sentences with the figures of a limit and the remedy. */
	String describe(SpaceLimit limit) {
		String remedy = switch (limit.getName()) {
			case "heap" -> "raise the server's heap (-Xmx) or 'kv.server.memory'";
			case "disk" -> "enlarge the server's disk";
			default -> "raise 'kv.server.store.quota' (etcd: --quota-backend-bytes)";
		};
		String own = "They take %d KB of the store's %s, and their budget is %d KB. "
			.formatted(limit.getRangeBytes() >> 10, limit.getName(), budgetBytes(limit) >> 10);
		long others = 100 * othersBytes(limit) / limit.getCapacityBytes();
		return own + ((others < 50) ? "Unless this is an attack, "
				: "Other keys and history take " + others + " % of it. Delete keys and compact the history, or ")
				+ remedy;
	}

}

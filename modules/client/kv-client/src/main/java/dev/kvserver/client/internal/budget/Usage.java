package dev.kvserver.client.internal.budget;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.proto.extensionpb.SpaceLimit;

/**
 * One measurement of a budget. The limit applies to the heap and to the quota of the
 * store. It does not depend on the disk, because a growing log file would otherwise cause
 * sessions to be evicted.
 *
 * @param resources what limits the store, at least the heap or the quota
 * @param limit returns the limit of the feature in a resource
 */
record Usage(List<SpaceLimit> resources, ToLongFunction<SpaceLimit> limit) {

	/**
	 * Eviction starts at this fraction of the limit. The rest is headroom for the writes
	 * that arrive during an eviction.
	 */
	static final double EVICTED_FROM = 0.9;

	/**
	 * Writes that do not enlarge the data are admitted until the store is this full. They
	 * need a limit, too, since they add to the history.
	 */
	private static final double REWRITES_UP_TO = 0.95;

	private Stream<SpaceLimit> divided() {
		return this.resources.stream().filter((resource) -> resource.getResource() != SpaceLimit.Resource.DISK);
	}

	long limitBytes(SpaceLimit resource) {
		return this.limit.applyAsLong(resource);
	}

	/** The fraction of the limit that is used; above 1 if the limit is exceeded. */
	double fill() {
		return fill(tightest());
	}

	private double fill(SpaceLimit resource) {
		return (resource.getRangeBytes() + 1.0) / limitBytes(resource);
	}

	/** The resource in which the feature is closest to its limit. */
	SpaceLimit tightest() {
		return divided().max(Comparator.comparingDouble(this::fill)).orElseThrow();
	}

	/** The fraction of the limit that the given keys and bytes take. */
	double share(long count, long bytes) {
		return divided().mapToDouble((resource) -> (double) cost(resource, count, bytes) / limitBytes(resource))
			.max()
			.orElseThrow();
	}

	static long cost(SpaceLimit resource, long count, long bytes) {
		return count * resource.getBytesPerKey() + (resource.getHoldsValues() ? bytes : 0);
	}

	private static long growth(SpaceLimit resource, WriteCost write) {
		return cost(resource, write.newKeys(), write.growthBytes());
	}

	/** Returns the resource in which a write would exceed the limit, or {@code null}. */
	@Nullable SpaceLimit overLimit(WriteCost write) {
		return divided().filter((resource) -> growth(resource, write) > room(resource)).findFirst().orElse(null);
	}

	private long room(SpaceLimit resource) {
		return Math.max(0, limitBytes(resource) - resource.getRangeBytes());
	}

	/**
	 * Returns a resource that is so full that its remaining space is reserved for the
	 * application's own writes, or {@code null}.
	 */
	@Nullable SpaceLimit nearlyFull(WriteCost write) {
		for (SpaceLimit resource : this.resources) {
			double upTo = (growth(resource, write) > 0) ? BudgetBounds.BUDGETED_SHARE : REWRITES_UP_TO;
			if (resource.getUsedBytes() >= upTo * resource.getCapacityBytes()) {
				return resource;
			}
		}
		return null;
	}

	/** Returns the resource that has no room for a write, or {@code null}. */
	@Nullable SpaceLimit refusing(WriteCost write) {
		SpaceLimit full = nearlyFull(write);
		return (full != null) ? full : overLimit(write);
	}

	/**
	 * Whether nothing would be evicted if other data were smaller by an eighth of the
	 * store's capacity.
	 */
	boolean isDisplacedByOtherData(SpaceLimit resource) {
		long lessBytes = Math.max(0, resource.getOtherBytes() - resource.getCapacityBytes() / 8);
		return fill(resource.toBuilder().setOtherBytes(lessBytes).build()) <= EVICTED_FROM;
	}

	/** Whether the store would be nearly full before an eviction begins. */
	boolean isCrowded(SpaceLimit resource) {
		return outsideBytes(resource) + EVICTED_FROM * limitBytes(resource) > BudgetBounds.BUDGETED_SHARE
				* resource.getCapacityBytes();
	}

	/**
	 * Returns the space that other data uses, including the history that counts against
	 * the resource.
	 */
	private static long outsideBytes(SpaceLimit resource) {
		return Math.max(0, resource.getUsedBytes() - resource.getRangeBytes());
	}

	/** Returns sentences with the figures of a resource and the remedy. */
	String describe(BudgetKind kind, SpaceLimit resource) {
		if (resource.getResource() == SpaceLimit.Resource.DISK) {
			return "The server's disk is nearly full. Delete keys and compact the history, or enlarge the disk";
		}
		String enlarge = switch (resource.getResource()) {
			case HEAP -> "the server's heap (-Xmx) or 'kv.server.memory'";
			case KEY_QUOTA -> "'kv.server.store.jdbc.key-quota' (the command: --database-key-quota-bytes)";
			default -> "'kv.server.store.quota' (etcd: --quota-backend-bytes)";
		};
		String own = "They take %d KB of the store's %s, and their budget is %d KB. ".formatted(
				resource.getRangeBytes() >> 10,
				resource.getResource().name().toLowerCase(Locale.ROOT).replace('_', ' '), limitBytes(resource) >> 10);
		if (isCrowded(resource)) {
			return own + "Other keys and history take " + 100 * outsideBytes(resource) / resource.getCapacityBytes()
					+ " % of the store. Delete keys and compact the history, lower 'kv.client.budgets', or raise "
					+ enlarge;
		}
		if (kind == BudgetKind.SESSIONS) {
			return own + "If they need more, raise " + enlarge + ", or set '" + kind.property()
					+ "' (up to three quarters of the store)";
		}
		return own + "If they need more, raise '" + kind.property() + "' (up to three quarters of the store), or "
				+ enlarge;
	}

}

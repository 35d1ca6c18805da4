package dev.kvserver.server.internal.service.kv;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.proto.extensionpb.SpaceReport;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.browse.LargestPrefixes;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.store.mvcc.index.KeyCost;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Reports how the space of the store is used. This project's client gets a
 * {@link SpaceReport}, from which it derives the budgets of sessions, caches and rate
 * limits. The operator gets a warning with the largest prefixes when the store is full or
 * nearly so. Any thread.
 */
final class SpaceReporter {

	private static final Logger logger = LoggerFactory.getLogger(SpaceReporter.class);

	/**
	 * The assumed length of a key, excluding its prefix. An assumption is needed because
	 * the index records only the combined size of keys and values.
	 */
	private static final int BYTES_AFTER_PREFIX = 40;

	private final MvccStore store;

	private final Lessor lessor;

	private final SpaceQuota quota;

	private final boolean compactsEarly;

	private final Executor readers;

	private final LogLimit warnings;

	SpaceReporter(MvccStore store, Lessor lessor, SpaceQuota quota, KvServerOptions options, Executor readers) {
		this.store = store;
		this.lessor = lessor;
		this.quota = quota;
		this.compactsEarly = options.earlyCompaction();
		this.readers = readers;
		this.warnings = new LogLimit(1, options.clock()::nanoTime);
	}

	/** Returns the limits of this member, and how much of each limit a key range uses. */
	SpaceReport report(RangeRequest request) {
		KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
		StoreView view = this.store.view();
		long keys = view.count(range);
		long bytes = (keys > 0) ? view.dataBytes(range) : 0;
		int keyLength = request.getKey().size() + BYTES_AFTER_PREFIX;
		HistorySize history = this.store.historySize();
		HeapQuota heap = this.quota.heap();
		SpaceReport.Builder report = SpaceReport.newBuilder();
		for (HeapQuota.Limit limit : heap.limits()) {
			KeyCost cost = KeyCost.of(keyLength, limit.holdsValues());
			long rangeBytes = keys * cost.heapBytes() + (cost.storedInHeap() ? bytes : 0);
			report.addLimitsBuilder()
				.setResource(resource(limit))
				.setCapacityBytes(limit.maxBytes())
				.setUsedBytes(
						heap.bytes(limit) - (this.compactsEarly ? history.obsoleteHeapBytes(limit.holdsValues()) : 0))
				.setRangeBytes(rangeBytes)
				.setOtherBytes(Math.max(0, this.quota.liveHeapBytes(this.store, limit) - rangeBytes))
				.setBytesPerKey((int) cost.heapBytes())
				.setHoldsValues(cost.storedInHeap());
		}
		long storedPerKey = this.store.keyCost(keyLength).storedBytes();
		SpaceLimit.Builder stored = SpaceLimit.newBuilder()
			.setRangeBytes(keys * storedPerKey + bytes)
			.setBytesPerKey((int) storedPerKey)
			.setHoldsValues(true);
		stored.setOtherBytes(Math.max(0, history.liveBytes() - stored.getRangeBytes()));
		if (this.quota.maxBytes() != Long.MAX_VALUE) {
			report.addLimits(stored.setResource(SpaceLimit.Resource.QUOTA)
				.setCapacityBytes(this.quota.maxBytes())
				.setUsedBytes(this.quota.sizeBytes())
				.build());
		}
		long diskRoom = this.quota.diskRoomBytes();
		if (diskRoom < Long.MAX_VALUE / 2) {
			long size = history.liveBytes() + history.obsoleteBytes();
			report.addLimits(stored.setResource(SpaceLimit.Resource.DISK)
				.setCapacityBytes(Math.max(1, size + diskRoom))
				.setUsedBytes(size)
				.build());
		}
		// Warn at the level at which the client starts to reject new sessions.
		if (report.getLimitsList()
			.stream()
			.anyMatch((limit) -> limit.getUsedBytes() >= BudgetBounds.BUDGETED_SHARE * limit.getCapacityBytes())) {
			warn();
		}
		return report.build();
	}

	private static SpaceLimit.Resource resource(HeapQuota.Limit limit) {
		return switch (limit.source()) {
			case HEAP -> SpaceLimit.Resource.HEAP;
			case QUOTA -> SpaceLimit.Resource.QUOTA;
			case KEY_QUOTA -> SpaceLimit.Resource.KEY_QUOTA;
		};
	}

	/**
	 * Logs a warning that lists the largest prefixes and counts the leases. The warning
	 * is logged on another thread, at most once a minute.
	 */
	void warn() {
		if (this.warnings.admit() < 0) {
			return;
		}
		try {
			this.readers.execute(() -> logger.warn("The store is short of space. {}. {}",
					LargestPrefixes.describe(this.store), describeLeases()));
		}
		catch (RejectedExecutionException ex) {
			logger.warn("The store is short of space");
		}
	}

	private String describeLeases() {
		int count = this.lessor.count();
		return "It also has " + count + ((count == 1) ? " lease" : " leases") + " with "
				+ (this.lessor.heapBytes() >> 10) + " KB";
	}

}

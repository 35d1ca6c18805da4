package dev.kvserver.jdbc.internal.log;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.Quota;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.memory.HeapQuota.Source;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Fails the startup of an instance whose heap or quota is too small, with a
 * {@link DatabaseStoreException} that names the remedies. Immutable.
 */
public final class QuotaCheck {

	private final KvServerOptions options;

	private final Instance self;

	public QuotaCheck(KvServerOptions options) {
		this.options = options;
		this.self = describe(options).build();
	}

	/** Begins the description of an instance with its memory and its setting. */
	static Instance.Builder describe(KvServerOptions options) {
		boolean hasCopy = options.store().copyDirectory() != null;
		return Instance.newBuilder()
			.setCapacityBytes(capacityBytes(options))
			.setHasCopy(hasCopy)
			.setSetting(Quotas.of(options.store().quotaBytes(), hasCopy ? options.store().keyQuotaBytes() : 0));
	}

	private static long capacityBytes(KvServerOptions options) {
		return MemoryPlan.of(options).bytes(MemoryShare.DATA);
	}

	/**
	 * Returns the quota for a store that this instance creates. Throws if the heap is too
	 * small for that quota.
	 */
	public Quota requireFirstQuota() {
		requireQuota(Quotas.DEFAULT);
		return Quotas.with(Quotas.DEFAULT, this.self.getSetting());
	}

	/**
	 * Requires room for the quota that this instance configures, or else for the stored
	 * quota.
	 */
	void requireQuota(Quota stored) {
		if (Quotas.admits(stored, this.self)) {
			return;
		}
		Quota quota = Quotas.with(stored, this.self.getSetting());
		throw new DatabaseStoreException("""
				The heap of this instance is too small for the store's quota of %s. Either set %s to at most %dMB \
				(%d bytes), which applies to all instances and requires the data to fit, or %s. A job can instead use \
				a running instance, with 'kv.server.mode=external' and 'kv.client.endpoints'""".formatted(
				Quotas.describe(quota), (this.self.getHasCopy() ? Source.KEY_QUOTA : Source.QUOTA).setting(),
				this.self.getCapacityBytes() >> 20, this.self.getCapacityBytes(),
				adviseHeap(Quotas.heapBytes(quota, this.self.getHasCopy()))), null);
	}

	/**
	 * Fails the startup if this instance would lower the quota below what the data needs.
	 * @param next the quota after this instance has joined
	 * @param needed the smallest quota that does no harm
	 * @param live the size of the live data
	 * @param historyBytes the history that is included in {@code needed}, or 0
	 */
	void requireRoom(Quota next, Quota needed, Quota live, long historyBytes) {
		List<String> settings = new ArrayList<>();
		Quota.Builder working = next.toBuilder();
		if (next.getBytes() < needed.getBytes()) {
			working.setBytes(roundUp(needed.getBytes()));
			settings.add(atLeast(Source.QUOTA, working.getBytes()));
		}
		if (this.self.getHasCopy() && next.getKeyBytes() < needed.getKeyBytes()) {
			working.setKeyBytes(roundUp(needed.getKeyBytes()));
			settings.add(atLeast(Source.KEY_QUOTA, working.getKeyBytes()));
		}
		if (settings.isEmpty()) {
			return;
		}
		long heapBytes = Quotas.heapBytes(working.build(), this.self.getHasCopy());
		String keys = this.self.getHasCopy() ? " (" + (roundUp(live.getKeyBytes()) >> 20) + " MB for the keys)" : "";
		String heap = (historyBytes == 0 && heapBytes > this.self.getCapacityBytes())
				? ". This instance then needs more heap, so " + adviseHeap(heapBytes) : "";
		String history = (historyBytes > 0) ? """
				. The history of %d MB counts, too, since this instance does not compact it when space runs short. \
				After 'etcdctl compact', a lower quota is enough""".formatted(roundUp(historyBytes) >> 20) : "";
		throw new DatabaseStoreException("""
				This instance would lower the quota of all instances to %s, but the live data takes %d MB%s, so \
				sessions could be evicted or writes refused. The store was not changed. Delete data, or set %s%s%s\
				""".formatted(Quotas.describe(next), roundUp(live.getBytes()) >> 20, keys,
				String.join(", and ", settings), heap, history), null);
	}

	private static String atLeast(Source source, long bytes) {
		return "%s to at least %dMB (%d bytes)".formatted(source.setting(), bytes >> 20, bytes);
	}

	/** Rounds up to whole megabytes. */
	private static long roundUp(long bytes) {
		return (bytes + (1 << 20) - 1) >> 20 << 20;
	}

	/** Whether this instance can load data that takes the given amount of heap. */
	public boolean canLoad(long usedBytes) {
		return !Quotas.isFarAbove(usedBytes, this.self.getCapacityBytes());
	}

	/**
	 * Rejects a snapshot that is too large, before it fills the heap. The quota in the
	 * snapshot is not checked, since a later row may have lowered it.
	 */
	public void requireSnapshot(SnapshotHeader header) {
		requireData(this.self.getHasCopy() ? header.getIndexBytes() : header.getHeapBytes(),
				header.getCheckpoint().getQuota());
	}

	/** Rejects data that was written under a larger quota than this instance can hold. */
	void requireData(long usedBytes, Quota stored) {
		if (canLoad(usedBytes)) {
			return;
		}
		requireQuota(stored);
		throw new DatabaseStoreException("""
				The heap of this instance is too small for the data and history that were stored under a larger \
				quota, which take at least %d MB. If most of that is history, run 'etcdctl compact' with the current \
				revision on a running instance, and try again after a minute. Otherwise, keep its previous heap and \
				directory with the lower quota, and lower the heap when the store has been within that quota for a \
				minute""".formatted(usedBytes >> 20), null);
	}

	/** Rejects the content of a file that is too large for the quota of a new store. */
	public static void requireRestored(SnapshotHeader header) {
		Quota quota = header.getCheckpoint().getQuota();
		if (header.getHeapBytes() > quota.getBytes() || header.getIndexBytes() > quota.getKeyBytes()) {
			boolean keys = header.getHeapBytes() <= quota.getBytes();
			long megabytes = ((keys ? header.getIndexBytes() : header.getHeapBytes()) >> 20) + 1;
			throw new DatabaseStoreException("""
					The quota of %s is too small for the restored file. Raise %s to at least %dMB, or to %dMB so \
					that no session is evicted. The history in the file counts, too. To leave it out, run \
					'etcdctl compact --physical' with the current revision before 'etcdctl snapshot save'\
					""".formatted(Quotas.describe(quota), (keys ? Source.KEY_QUOTA : Source.QUOTA).setting(), megabytes,
					megabytes * 3 / 2), null);
		}
	}

	private String adviseHeap(long neededBytes) {
		long memory = megabytesFor(neededBytes,
				(bytes) -> capacityBytes(this.options.toBuilder().memoryBytes(bytes).build()));
		return """
				start it with -Xmx%dm (the command: -Xmx%dm). If you set 'kv.server.memory' (the command: \
				--memory-bytes), raise that to %dMB""".formatted(heapFor(memory, MemoryPlan::inApplication),
				heapFor(memory, MemoryPlan::inOwnProcess), memory);
	}

	/** Some garbage collectors keep up to a ninth of the heap empty. */
	private long heapFor(long memoryMegabytes, LongUnaryOperator share) {
		return megabytesFor(memoryMegabytes << 20, (heap) -> share.applyAsLong(heap - heap / 9));
	}

	/** Finds the least memory, in megabytes, whose share has the given size. */
	private long megabytesFor(long bytes, LongUnaryOperator share) {
		long tooFew = this.options.memoryBytes() >> 20;
		long enough = Integer.MAX_VALUE;
		while (enough - tooFew > 1) {
			long middle = (tooFew + enough) / 2;
			if (share.applyAsLong(middle << 20) < bytes) {
				tooFew = middle;
			}
			else {
				enough = middle;
			}
		}
		return enough;
	}

}

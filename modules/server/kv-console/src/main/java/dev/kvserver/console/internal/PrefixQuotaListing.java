package dev.kvserver.console.internal;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

import dev.kvserver.proto.inspectpb.PrefixQuota;
import dev.kvserver.proto.inspectpb.Resources;
import dev.kvserver.server.internal.service.quota.PrefixQuotas;
import dev.kvserver.server.internal.store.mvcc.MvccStore;

/** Lists the prefixes that are closest to their quotas. */
final class PrefixQuotaListing {

	private static final int MAX_LISTED = 1_000;

	private static final Comparator<PrefixQuotas.Use> BY_SHARE = Comparator
		.comparingDouble((use) -> (double) use.usedBytes() / use.limitBytes());

	private PrefixQuotaListing() {
	}

	/** Returns resources in which only the prefixes are set. Can block on the disk. */
	static Resources.Builder read(PrefixQuotas quotas, MvccStore store) {
		Resources.Builder resources = Resources.newBuilder();
		Queue<PrefixQuotas.Use> fullest = new PriorityQueue<>(BY_SHARE);
		quotas.forEachUse(store, (use) -> {
			resources.setPrefixQuotaCount(resources.getPrefixQuotaCount() + 1);
			fullest.add(use);
			if (fullest.size() > MAX_LISTED) {
				fullest.remove();
			}
		});
		fullest.stream()
			.sorted(BY_SHARE.reversed())
			.forEach((use) -> resources.addPrefixQuotas(PrefixQuota.newBuilder()
				.setPrefix(use.prefix())
				.setUsedBytes(use.usedBytes())
				.setLimitBytes(use.limitBytes())));
		return resources;
	}

}

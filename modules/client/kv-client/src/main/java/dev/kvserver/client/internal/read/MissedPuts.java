package dev.kvserver.client.internal.read;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;

/**
 * Reads the keys whose last change is among the revisions that a watch has missed. The
 * parts need no common revision: a key that has changed again is left out, since the
 * watch delivers that change afterwards. Used by one thread at a time.
 */
final class MissedPuts {

	private final PagedRead read;

	/**
	 * Prepares the read.
	 * @param first the first missed revision
	 * @param last the last missed revision, above 0
	 */
	MissedPuts(StoreReader reader, KvWatchRequest request, UnusedValues unused, long first, long last) {
		this.read = new PagedRead(reader,
				RangeRequest.newBuilder()
					.setKey(request.key())
					.setRangeEnd(request.rangeEnd())
					.setKeysOnly(unused == UnusedValues.ALL)
					.setMinModRevision(first)
					.setMaxModRevision(last)
					.build());
	}

	/** Reads the next puts, oldest first. A failed part can be requested again. */
	CompletableFuture<List<KvEvent>> nextPart() {
		this.read.leaveRevision();
		return this.read.next(Long.MAX_VALUE, HeapLimit.PART_BYTES)
			.thenApply((entries) -> entries.stream()
				.sorted(Comparator.comparingLong(KvEntry::modRevision))
				.map(DeliveredKeys::initial)
				.toList());
	}

	boolean hasMore() {
		return this.read.hasMore();
	}

}

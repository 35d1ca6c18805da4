package dev.kvserver.server.internal.store.mvcc.browse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.DifferenceResponse;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.HistoryResponse;
import dev.kvserver.proto.inspectpb.KeyChange;
import dev.kvserver.proto.inspectpb.KeyDifference;
import dev.kvserver.proto.inspectpb.Period;
import dev.kvserver.proto.inspectpb.Transaction;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyPage;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;

/**
 * Uses the index to find the changes to a key, or to the keys under a prefix. Visits each
 * key once, and visits a key's earlier changes only if they can be part of the response.
 * If a revision changes a key twice, only the result counts.
 */
public final class ChangeReader {

	private static final int MAX_CHANGES = 20;

	private final VisibleKeys keys;

	public ChangeReader(VisibleKeys keys) {
		this.keys = keys;
	}

	/**
	 * Reads one page of the revisions in which the requested keys changed.
	 * @param request the request
	 * @param times returns the time at which a revision was applied
	 * @return the page
	 */
	public HistoryResponse history(HistoryRequest request, LongFunction<Period> times) {
		HistoryResponse.Builder response = HistoryResponse.newBuilder()
			.setRevision(this.keys.revision())
			.setOldestRevision(this.keys.oldestRevision());
		KeyPage page = new KeyPage(request.getLimit());
		for (Map.Entry<Long, Changed> found : newest(request, page.limit() + 1).descendingMap().entrySet()) {
			if (page.isFull()) {
				return response.setMore(true).build();
			}
			long revision = found.getKey();
			Transaction.Builder txn = Transaction.newBuilder()
				.setRevision(revision)
				.setApplied(times.apply(revision))
				.setChangeCount(found.getValue().count);
			List<KeyIndex> shown = KeyPage.first(MAX_CHANGES, found.getValue().first, (key) -> key.key().length);
			shown.forEach((key) -> txn.addChanges(change(key, revision)));
			page.add(shown.stream().mapToLong((key) -> key.key().length).sum());
			response.addTransactions(txn);
		}
		return response.build();
	}

	/** Finds the newest revisions, keeping at most {@code wanted} of them in memory. */
	private NavigableMap<Long, Changed> newest(HistoryRequest request, int wanted) {
		NavigableMap<Long, Changed> found = new TreeMap<>();
		long last = (request.getBeforeRevision() > 0) ? request.getBeforeRevision() - 1 : Long.MAX_VALUE;
		VisibleKeys.Walk walk = this.keys.walk(range(request.getPrefix(), request.getExact()), false);
		long first = this.keys.oldestRevision() + 1;
		for (KeyIndex key = walk.next(); key != null; key = walk.next()) {
			if (request.getExact() && key.isLiveAt(first - 1)) {
				first = key.mainAt(key.newestAtOrBelow(first - 1));
			}
			int change = (key.modRevision() >= first) ? key.newestAtOrBelow(last) : -1;
			while (change >= 0 && key.mainAt(change) >= first) {
				long revision = key.mainAt(change);
				found.computeIfAbsent(revision, (absent) -> new Changed()).add(key);
				if (found.size() > wanted) {
					first = found.pollFirstEntry().getKey() + 1;
				}
				change = key.newestAtOrBelow(revision - 1);
			}
		}
		return found;
	}

	private KeyChange change(KeyIndex key, long revision) {
		int change = key.newestAtOrBelow(revision);
		boolean created = (revision > this.keys.oldestRevision()) ? !key.isLiveAt(revision - 1)
				: key.createRevision() == revision;
		return KeyChange.newBuilder()
			.setKey(Bytes.wrap(key.key()))
			.setCreated(created)
			.setDeleted(key.isTombstoneAt(change))
			.setValueBytes(key.valueBytesAt(change))
			.build();
	}

	/**
	 * Reads one page of the keys that were changed between two revisions.
	 * @throws dev.kvserver.api.EtcdException {@code FUTURE_REV} or {@code COMPACTED}
	 */
	public DifferenceResponse difference(DifferenceRequest request) {
		long to = this.keys.requireReadable(request.getToRevision());
		long from = this.keys.requireReadable(request.getFromRevision());
		DifferenceResponse.Builder response = DifferenceResponse.newBuilder().setRevision(to);
		KeyPage page = new KeyPage(request.getLimit());
		KeyRange range = range(request.getPrefix(), request.getExact()).from(Bytes.of(request.getStart()));
		VisibleKeys.Walk walk = this.keys.walk(range, false);
		for (KeyIndex key = walk.next(); key != null; key = walk.next()) {
			if (key.newestAtOrBelow(from) != key.newestAtOrBelow(to) && (key.isLiveAt(from) || key.isLiveAt(to))) {
				if (page.isFull()) {
					return response.setNext(Bytes.wrap(key.key())).build();
				}
				response.addDifferences(difference(key, from, to));
				page.add(key.key().length);
			}
		}
		return response.build();
	}

	private static KeyDifference.Builder difference(KeyIndex key, long from, long to) {
		KeyDifference.Builder difference = KeyDifference.newBuilder().setKey(Bytes.wrap(key.key()));
		if (key.isLiveAt(from)) {
			difference.setFrom(VisibleKeys.state(key, key.newestAtOrBelow(from)));
		}
		if (key.isLiveAt(to)) {
			difference.setTo(VisibleKeys.state(key, key.newestAtOrBelow(to)));
		}
		if (key.isLive()) {
			difference.setCurrent(VisibleKeys.state(key, key.olderCount()));
		}
		return difference;
	}

	private static KeyRange range(ByteString prefix, boolean exact) {
		return exact ? KeyRange.single(Bytes.of(prefix)) : KeyRange.prefix(Bytes.of(prefix));
	}

	/** The keys that one revision has changed. */
	private static final class Changed {

		private final List<KeyIndex> first = new ArrayList<>(1);

		private int count;

		void add(KeyIndex key) {
			if (this.count++ < MAX_CHANGES) {
				this.first.add(key);
			}
		}

	}

}

package dev.kvserver.client.internal.read;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * The existing keys that a watch has delivered, or that were read before it, each with
 * the revision of its last change. Needs memory for the keys themselves, plus about 80
 * bytes per key. Not thread-safe.
 */
final class DeliveredKeys {

	/** The advice for a watch that exceeds the {@link HeapLimit}. */
	static final String REMEDY = "Watch fewer keys, or take them in parts with a listener that overrides "
			+ "acceptsPartialRevisions()";

	private final Map<ByteString, Change> revisions = new HashMap<>();

	/** Whether the listener keeps the values, which then count toward the limit. */
	private final boolean withValues;

	private long bytes;

	DeliveredKeys(boolean withValues) {
		this.withValues = withValues;
	}

	Set<ByteString> keys() {
		return this.revisions.keySet();
	}

	/** Whether this version of a key was delivered. */
	boolean has(KvEntry entry) {
		Change known = this.revisions.get(entry.key());
		return known != null && known.revision() == entry.modRevision();
	}

	/**
	 * Returns an equal event that uses the known instance of its key, so that the
	 * deletion of all keys does not need a second copy of them.
	 */
	KvEvent withSharedKey(KvEvent event) {
		Change known = this.revisions.get(event.key());
		if (known == null) {
			return event;
		}
		KvEntry entry = event.entry();
		return KvEvent.of(event.type(), KvEntry.of(known.key(), entry.value(), entry.createRevision(),
				entry.modRevision(), entry.version(), entry.lease()), event.previous());
	}

	/** Adds events that are about to be delivered. */
	void add(List<KvEvent> events) {
		for (KvEvent event : events) {
			Change before = this.revisions.remove(event.key());
			this.bytes -= (before != null) ? before.bytes() : 0;
			if (!event.isDelete()) {
				int size = HeapLimit.ENTRY_BYTES + event.key().size() + (this.withValues ? event.value().size() : 0);
				this.revisions.put(event.key(), new Change(event.key(), event.revision(), size));
				this.bytes += size;
			}
		}
	}

	/** Throws {@link HeapLimit.Exceeded} if too much is kept. */
	void checkSize() {
		HeapLimit.check(this.bytes, this.withValues ? "The local copy of the watched keys" : "The watched keys",
				"Watch fewer keys");
	}

	/** An initial value. */
	static KvEvent initial(KvEntry entry) {
		return KvEvent.of(KvEvent.Type.PUT, entry, null);
	}

	/** Creates the event for a key that was deleted at or before a revision. */
	static KvEvent deleted(ByteString key, long revision) {
		return KvEvent.of(KvEvent.Type.DELETE, KvEntry.of(key, ByteString.EMPTY, 0, revision, 0, 0), null);
	}

	/**
	 * Creates a request that detects a server with another history: at the last delivered
	 * revision, the server must have the same number of keys, and the same version of the
	 * most recently changed key.
	 * @param request the watched keys
	 * @param revision the last delivered revision
	 * @return the request and the expected response
	 */
	Check check(KvWatchRequest request, long revision) {
		RangeRequest.Builder count = RangeRequest.newBuilder()
			.setKey(request.key())
			.setRangeEnd(request.rangeEnd())
			.setRevision(revision)
			.setCountOnly(true);
		TxnRequest.Builder comparison = TxnRequest.newBuilder().addSuccess(Requests.op(count.build()));
		Change last = this.revisions.values().stream().max(Comparator.comparingLong(Change::revision)).orElse(null);
		if (last != null) {
			RangeRequest.Builder newest = Requests.range(last.key()).toBuilder().setRevision(revision);
			comparison.addSuccess(Requests.op(newest.setKeysOnly(true).build()));
		}
		return new Check(comparison.build(), this.revisions.size(), (last != null) ? last.revision() : 0);
	}

	/** The last change of a key, and the memory that is kept for it. */
	private record Change(ByteString key, long revision, int bytes) {
	}

	/**
	 * A request and its expected response.
	 *
	 * @param request the request
	 * @param keys the expected number of keys
	 * @param newest the revision of the key that was changed last, 0 if there are none
	 */
	record Check(TxnRequest request, int keys, long newest) {

		/** Whether a response comes from a server with the same history. */
		boolean matches(TxnResponse response) {
			if (response.getResponses(0).getResponseRange().getCount() != this.keys) {
				return false;
			}
			if (this.newest == 0) {
				return true;
			}
			RangeResponse range = response.getResponses(1).getResponseRange();
			return range.getKvsCount() == 1 && range.getKvs(0).getModRevision() == this.newest;
		}

	}

}

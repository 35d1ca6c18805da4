package dev.kvserver.server.internal.service.quota;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * The keys that a request puts below one prefix with a quota. Deletions and values that
 * shrink earn no room, since any number of concurrent requests could claim the same room.
 * Not thread-safe while puts are added.
 */
final class PrefixPuts {

	private static final long MAX_SMALL_BYTES = 4 << 10;

	/** What each key counts against the quota after its put. */
	private final Map<ByteString, Long> bytesByKey = new HashMap<>();

	private long bytes;

	private boolean leased = true;

	/**
	 * Returns the puts of a request for each prefix with a quota. Of the two branches of
	 * a transaction, each prefix gets the one that would grow it more.
	 * @param request a request whose nesting was checked
	 */
	static Map<ByteString, PrefixPuts> of(InternalRaftRequest request, PrefixQuotas quotas, StoreView view) {
		Map<ByteString, PrefixPuts> found = new HashMap<>();
		if (request.hasPut()) {
			collect(request.getPut(), quotas, view, found);
		}
		else if (request.hasTxn()) {
			collect(request.getTxn(), quotas, view, found);
		}
		return found;
	}

	private static void collect(PutRequest put, PrefixQuotas quotas, StoreView view,
			Map<ByteString, PrefixPuts> found) {
		if (put.getIgnoreValue()) {
			return;
		}
		for (ByteString prefix : quotas.prefixesOf(put.getKey())) {
			PrefixPuts puts = found.computeIfAbsent(prefix, (any) -> new PrefixPuts());
			puts.add(put.getKey(), PrefixQuotas.BYTES_PER_KEY + put.getKey().size() + put.getValue().size());
			puts.leased &= put.getLease() != 0 || (put.getIgnoreLease() && hasLease(view, put.getKey()));
		}
	}

	private static boolean hasLease(StoreView view, ByteString key) {
		KeyIndex stored = view.find(Bytes.of(key));
		return stored != null && stored.lease() != 0;
	}

	private static void collect(TxnRequest txn, PrefixQuotas quotas, StoreView view,
			Map<ByteString, PrefixPuts> found) {
		Map<ByteString, PrefixPuts> larger = ofBranch(txn.getSuccessList(), quotas, view);
		ofBranch(txn.getFailureList(), quotas, view).forEach((prefix, puts) -> larger.merge(prefix, puts,
				(success, failure) -> (success.growthBytes(view) >= failure.growthBytes(view)) ? success : failure));
		larger.forEach((prefix, puts) -> found.merge(prefix, puts, PrefixPuts::addAll));
	}

	private static Map<ByteString, PrefixPuts> ofBranch(List<RequestOp> ops, PrefixQuotas quotas, StoreView view) {
		Map<ByteString, PrefixPuts> found = new HashMap<>();
		for (RequestOp op : ops) {
			if (op.hasRequestPut()) {
				collect(op.getRequestPut(), quotas, view, found);
			}
			else if (op.hasRequestTxn()) {
				collect(op.getRequestTxn(), quotas, view, found);
			}
		}
		return found;
	}

	/** Adds other puts, and returns this object. A key that both have counts once. */
	PrefixPuts addAll(PrefixPuts other) {
		other.bytesByKey.forEach(this::add);
		this.leased &= other.leased;
		return this;
	}

	private void add(ByteString key, long keyBytes) {
		long before = this.bytesByKey.getOrDefault(key, 0L);
		if (keyBytes > before) {
			this.bytesByKey.put(key, keyBytes);
			this.bytes += keyBytes - before;
		}
	}

	/** Returns the growth of the prefix if all keys were new. */
	long bytes() {
		return this.bytes;
	}

	/** Returns the growth of the prefix if the puts were applied to a view. */
	long growthBytes(StoreView view) {
		long growth = 0;
		for (Map.Entry<ByteString, Long> put : this.bytesByKey.entrySet()) {
			KeyIndex stored = view.find(Bytes.of(put.getKey()));
			long storedBytes = (stored != null) ? PrefixQuotas.BYTES_PER_KEY + stored.dataBytes() : 0;
			growth += Math.max(0, put.getValue() - storedBytes);
		}
		return growth;
	}

	/** Whether the puts are like those of a lock, an election or a registration. */
	boolean isSmallAndLeased() {
		return this.leased && this.bytes - this.bytesByKey.size() * PrefixQuotas.BYTES_PER_KEY <= MAX_SMALL_BYTES;
	}

}

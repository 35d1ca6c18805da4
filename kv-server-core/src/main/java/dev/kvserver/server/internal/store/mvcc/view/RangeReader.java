package dev.kvserver.server.internal.store.mvcc.view;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import org.jspecify.annotations.Nullable;

/**
 * Executes a Range request on one state of the index (etcd-contract section 2.3).
 * <p>
 * It first selects the keys of the response without reading values. The index has all the
 * data needed for filtering and sorting, except for values and earlier states. The reader
 * then loads the values of the selected keys. The memory use therefore depends on the
 * size of the response, not on the number of keys in the range.
 * <p>
 * In the order of the keys, the reader selects only one key more than the limit, which is
 * enough to set {@code more}. As in etcd, a sort target without a sort order only sorts
 * the keys within the limit.
 */
public final class RangeReader {

	private final TreeIndex index;

	private final ValueReader values;

	private final long currentRevision;

	private final RangeRequest request;

	private final KeyRange range;

	/** The revision to read; the current one if the request has none. */
	private final long revision;

	private final ResponseMemory memory;

	/** The size of the selected keys and values. */
	private long foundBytes;

	public RangeReader(TreeIndex index, ValueReader values, long currentRevision, long compactRevision,
			RangeRequest request, ResponseMemory memory) {
		this.index = index;
		this.values = values;
		this.currentRevision = currentRevision;
		this.request = request;
		this.range = KeyRange.of(request.getKey(), request.getRangeEnd());
		this.revision = (request.getRevision() > 0) ? request.getRevision() : currentRevision;
		this.memory = memory;
		if (this.revision > currentRevision) {
			throw EtcdError.FUTURE_REV.exception();
		}
		if (this.revision < compactRevision) {
			throw EtcdError.COMPACTED.exception();
		}
	}

	/** Returns the response; its header only has the revision. */
	RangeResponse.Builder read() {
		RangeResponse.Builder response = RangeResponse.newBuilder()
			.setHeader(ResponseHeader.newBuilder().setRevision(this.currentRevision));
		if (this.request.getCountOnly()) {
			return response.setCount(count());
		}
		if (this.range.isSingle()) {
			return readOne(response);
		}
		return readMany(response.setCount(count()), Long.MAX_VALUE);
	}

	/**
	 * Reads one part of the range in key order, up to the request's limit. The part ends
	 * earlier if its keys and values exceed {@code maxBytes}. The header and the count
	 * are not set.
	 */
	public RangeChunk readChunk(long maxBytes) {
		RangeResponse.Builder response = RangeResponse.newBuilder();
		if (this.range.isSingle()) {
			return new RangeChunk(readOne(response).clearCount(), () -> 0);
		}
		readMany(response, maxBytes);
		return new RangeChunk(response, () -> count(after(response.getKvs(response.getKvsCount() - 1).getKey())));
	}

	/**
	 * The first key after a part. As in etcd, this is derived from the last key in the
	 * part, even if that key is not the largest one because of sorting.
	 */
	private static byte[] after(ByteString key) {
		return Arrays.copyOf(key.toByteArray(), key.size() + 1);
	}

	private RangeResponse.Builder readMany(RangeResponse.Builder response, long maxBytes) {
		long limit = (this.request.getLimit() > 0) ? this.request.getLimit() : Long.MAX_VALUE;
		boolean byKey = this.request.getSortTarget() == RangeRequest.SortTarget.KEY;
		boolean descending = byKey && isDescending() && maxBytes == Long.MAX_VALUE;
		boolean cutFirst = limit < Integer.MAX_VALUE
				&& (isReadInKeyOrder(this.request) || descending || (byKey && !isDescending()));
		List<KeyIndex> found = find(cutFirst ? limit + 1 : Long.MAX_VALUE, maxBytes, descending);
		if (this.foundBytes > maxBytes && found.size() > 1) {
			limit = Math.min(limit, found.size() - 1);
		}
		if (!descending) {
			sort(found);
		}
		if (found.size() > limit) {
			found = found.subList(0, (int) limit);
			response.setMore(true);
		}
		return response
			.addAllKvs(this.values.keyValues(found, this.revision, !this.request.getKeysOnly(), this::counted));
	}

	private boolean isDescending() {
		return this.request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
	}

	/** Whether the limit is applied before filtering and sorting. */
	static boolean isReadInKeyOrder(RangeRequest request) {
		return !isFiltered(request) && (request.getSortOrder() == RangeRequest.SortOrder.NONE
				|| (request.getSortOrder() == RangeRequest.SortOrder.ASCEND
						&& request.getSortTarget() == RangeRequest.SortTarget.KEY));
	}

	private RangeResponse.Builder readOne(RangeResponse.Builder response) {
		KeyIndex key = this.index.get(this.range.start());
		KeyIndex found = (key != null) ? select(key, needsFullState()) : null;
		if (found != null) {
			response.setCount(1);
			if (passesFilters(found)) {
				response.addKvs(counted(this.values.keyValue(found, this.revision, !this.request.getKeysOnly())));
			}
		}
		return response;
	}

	private long count() {
		if (this.revision == this.currentRevision) {
			return this.index.count(this.range);
		}
		return this.range.isEmpty() ? 0 : count(this.range.start());
	}

	private long count(byte[] from) {
		return (this.revision == this.currentRevision) ? this.index.count(from, this.range.end())
				: this.index.countAt(from, this.range.end(), this.revision);
	}

	/**
	 * Selects the keys that pass the filters, until there are enough keys or bytes. If it
	 * stops early, the result includes one extra key, which shows that more keys follow.
	 */
	private List<KeyIndex> find(long maxKeys, long maxBytes, boolean descending) {
		List<KeyIndex> found = new ArrayList<>();
		if (this.range.isEmpty()) {
			return found;
		}
		boolean fullState = needsFullState();
		byte[] start = this.range.start();
		TreeIndex.Cursor cursor = descending ? this.index.descendingCursor(this.range.end())
				: (this.revision == this.currentRevision) ? this.index.liveCursor(start) : this.index.cursor(start);
		for (KeyIndex key = cursor.next(); key != null && found.size() < maxKeys
				&& (this.foundBytes <= maxBytes || found.size() < 2)
				&& (descending ? this.range.contains(key.key()) : this.range.isBelowEnd(key.key())); key = cursor
					.next()) {
			KeyIndex then = select(key, fullState);
			if (then != null && passesFilters(then)) {
				found.add(then);
				this.memory.add((key.modRevision() > this.revision) ? KeyIndex.OBJECT_BYTES : 0);
				this.foundBytes += then.key().length + then.valueBytesAt(then.newestAtOrBelow(this.revision));
			}
		}
		return found;
	}

	/**
	 * Whether selecting a key needs all fields of its earlier state, rather than just its
	 * revision.
	 */
	private boolean needsFullState() {
		return this.request.getMinCreateRevision() != 0 || this.request.getMaxCreateRevision() != 0
				|| this.request.getSortTarget() == RangeRequest.SortTarget.VERSION
				|| this.request.getSortTarget() == RangeRequest.SortTarget.CREATE;
	}

	/**
	 * Returns {@code null} if the key did not exist at the requested revision. Otherwise,
	 * returns its latest state, unless an earlier one is needed in full.
	 */
	private @Nullable KeyIndex select(KeyIndex key, boolean fullState) {
		if (!key.isLiveAt(this.revision)) {
			return null;
		}
		if (key.modRevision() <= this.revision || !fullState) {
			return key;
		}
		int i = key.newestAtOrBelow(this.revision);
		return key.earlier(i, this.values.keyValue(new Revision(key.mainAt(i), key.subAt(i))));
	}

	private long modRevision(KeyIndex key) {
		return key.mainAt(key.newestAtOrBelow(this.revision));
	}

	private void sort(List<KeyIndex> found) {
		switch (this.request.getSortTarget()) {
			case KEY -> {
				if (isDescending()) {
					Collections.reverse(found);
				}
			}
			case VERSION -> found.sort(ordered(Comparator.comparingLong(KeyIndex::version)));
			case CREATE -> found.sort(ordered(Comparator.comparingLong(KeyIndex::createRevision)));
			case MOD -> found.sort(ordered(Comparator.comparingLong(this::modRevision)));
			case VALUE -> sortByValue(found);
			case UNRECOGNIZED -> throw EtcdError.INVALID_SORT_OPTION.exception();
		}
	}

	private <T> Comparator<T> ordered(Comparator<T> ascending) {
		return isDescending() ? ascending.reversed() : ascending;
	}

	/** Reads all values; they stay in memory until the keys are sorted. */
	private void sortByValue(List<KeyIndex> found) {
		List<KeyValue> read = this.values.keyValues(found, this.revision, true, this::counted);
		List<Map.Entry<byte[], KeyIndex>> pairs = new ArrayList<>(found.size());
		long bytes = 0;
		for (int i = 0; i < found.size(); i++) {
			KeyValue kv = read.set(i, KeyValue.getDefaultInstance());
			bytes += KeyValues.memoryBytes(kv);
			pairs.add(Map.entry(Bytes.of(kv.getValue()), found.get(i)));
		}
		pairs.sort(ordered((a, b) -> Arrays.compareUnsigned(a.getKey(), b.getKey())));
		found.clear();
		pairs.forEach((pair) -> found.add(pair.getValue()));
		this.memory.add(-bytes);
	}

	@SuppressWarnings("IgnoredPureGetter")
	private KeyValue counted(KeyValue message) {
		this.memory.add(KeyValues.memoryBytes(message));
		// Protobuf remembers the size. Later, it would cost cache misses for each field.
		message.getSerializedSize();
		return message;
	}

	static boolean isFiltered(RangeRequest request) {
		return request.getMaxModRevision() != 0 || request.getMinModRevision() != 0
				|| request.getMaxCreateRevision() != 0 || request.getMinCreateRevision() != 0;
	}

	private boolean passesFilters(KeyIndex key) {
		long modRevision = modRevision(key);
		return isAtMost(modRevision, this.request.getMaxModRevision())
				&& isAtLeast(modRevision, this.request.getMinModRevision())
				&& isAtMost(key.createRevision(), this.request.getMaxCreateRevision())
				&& isAtLeast(key.createRevision(), this.request.getMinCreateRevision());
	}

	private static boolean isAtMost(long revision, long bound) {
		return bound == 0 || revision <= bound;
	}

	private static boolean isAtLeast(long revision, long bound) {
		return bound == 0 || revision >= bound;
	}

}

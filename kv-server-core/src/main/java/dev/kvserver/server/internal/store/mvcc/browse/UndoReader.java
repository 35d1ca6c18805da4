package dev.kvserver.server.internal.store.mvcc.browse;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.DifferenceResponse;
import dev.kvserver.proto.inspectpb.KeyDifference;
import dev.kvserver.proto.inspectpb.UndoStep;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.shared.backup.RestoreRule;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyPage;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

import static java.util.Objects.requireNonNull;

/**
 * Annotates each difference with the {@link RestoreRule}'s decision for its key. The rule
 * reads values from the disk, so a page is also limited by the size of those values. Each
 * page uses a new instance.
 */
public final class UndoReader {

	private final VisibleKeys keys;

	/**
	 * An unrestricted view for the keys that {@linkplain RestoreRule#protectsOthers
	 * protect others}. They must do so even if the caller may not read them.
	 */
	private final VisibleKeys allKeys;

	private final ValueReader values;

	/** The number of bytes read for the current key. */
	private long readBytes;

	private UndoReader(StoreView view, KeyRanges readable) {
		this.keys = new VisibleKeys(view, readable);
		this.allKeys = new VisibleKeys(view, new KeyRanges(List.of(KeyRange.all())));
		this.values = view.values();
	}

	/**
	 * Reads one page of the latest view. Blocks on the disk.
	 * @param store the store
	 * @param readable the keys that the caller may read
	 * @param request the request
	 * @param leaseExists whether the lease of a key exists
	 * @param now the current time
	 * @return the page. It contains only the keys that the undo would either write or
	 * report as skipped
	 * @throws dev.kvserver.api.EtcdException {@code FUTURE_REV} or {@code COMPACTED}
	 */
	public static DifferenceResponse read(MvccStore store, KeyRanges readable, DifferenceRequest request,
			Predicate<KeyValue> leaseExists, Instant now) {
		return store.readView((view) -> new UndoReader(view, readable).page(request, leaseExists, now));
	}

	private DifferenceResponse page(DifferenceRequest request, Predicate<KeyValue> leaseExists, Instant now) {
		DifferenceResponse all = new ChangeReader(this.keys).difference(request);
		// A key that is requested by name is restored even if it belongs to a counter or
		// a queue.
		RestoreRule rule = new RestoreRule((key) -> get(key, request.getFromRevision()),
				(key) -> get(key, this.keys.revision()), leaseExists, request.getOnlyMissing(), request.getExact());
		DifferenceResponse.Builder response = all.toBuilder().clearDifferences();
		KeyPage page = new KeyPage(request.getLimit());
		for (KeyDifference difference : all.getDifferencesList()) {
			if (page.isFull()) {
				return response.setNext(difference.getKey()).build();
			}
			this.readBytes = 0;
			RestoreRule.Step step = rule.decide(difference.getKey(), now);
			page.add(this.readBytes);
			if (step instanceof RestoreRule.Skip skip) {
				response.addDifferences(
						difference.toBuilder().setUndo(UndoStep.newBuilder().setSkipped(skip.reason().text())));
			}
			else if (step instanceof RestoreRule.Write write) {
				response.addDifferences(difference.toBuilder().setUndo(message(write)));
			}
		}
		return response.build();
	}

	private @Nullable KeyValue get(ByteString key, long revision) {
		VisibleKeys visible = RestoreRule.protectsOthers(key) ? this.allKeys : this.keys;
		KeyIndex index = visible.first(KeyRange.single(Bytes.of(key)), revision);
		if (index == null) {
			return null;
		}
		KeyValue stored = this.values.keyValue(requireNonNull(index.at(revision)));
		this.readBytes += stored.getSerializedSize();
		return stored;
	}

	private static UndoStep.Builder message(RestoreRule.Write write) {
		Instant deadline = write.deadline();
		return UndoStep.newBuilder()
			.setLease(write.lease())
			.setDeadlineMillis((deadline != null) ? deadline.toEpochMilli() : 0)
			.addAllCompanions(write.companions());
	}

}

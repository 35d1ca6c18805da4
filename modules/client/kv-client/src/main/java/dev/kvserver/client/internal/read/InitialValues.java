package dev.kvserver.client.internal.read;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.extensionpb.UnusedValues;

/**
 * Brings the listener of a watch to the state of one revision, from which the watch then
 * continues. The events are delivered as one list, unless they are large and the listener
 * accepts parts.
 * <p>
 * A busy store may compact every second, so a long read that started again after each
 * compaction would never end. Instead, the read continues after its last key at a newer
 * revision. Another round then reads only the keys that have changed since the previous
 * round began. This repeats until a whole round is read at a single revision. If more
 * keys are known than the server has counted, a round also reads the keys without values,
 * to find the deleted ones. Used by one thread at a time.
 */
final class InitialValues {

	private final StoreReader reader;

	private final RangeRequest range;

	/** {@code null} if deletions are not delivered. */
	private final @Nullable DeliveredKeys delivered;

	private final boolean acceptsParts;

	/** The events that are not delivered yet. */
	private final SortedMap<ByteString, KvEvent> waiting = new TreeMap<>(
			ByteString.unsignedLexicographicalComparator());

	private long waitingBytes;

	/** The known keys that {@link Step#KEYS} has not found yet. */
	private Set<ByteString> missing = new HashSet<>();

	private Step step = Step.VALUES;

	private PagedRead values;

	/** The read of the current step. */
	private PagedRead read;

	/** The revision at which this round began, 0 before its first page. */
	private long revision;

	/** The revision at which the previous round began, 0 in the first round. */
	private long since;

	/**
	 * Whether the listener has received a part, which it may have been slow to process.
	 */
	private boolean delayed;

	InitialValues(StoreReader reader, KvWatchRequest request, UnusedValues unused, @Nullable DeliveredKeys delivered,
			boolean acceptsParts) {
		this.reader = reader;
		this.range = RangeRequest.newBuilder()
			.setKey(request.key())
			.setRangeEnd(request.rangeEnd())
			.setKeysOnly(unused == UnusedValues.ALL)
			.build();
		this.delivered = delivered;
		this.acceptsParts = acceptsParts;
		this.values = new PagedRead(reader, this.range);
		this.read = this.values;
	}

	/**
	 * Begins with the state of an old revision, so that the watch can deliver the history
	 * after it. If that revision is compacted meanwhile, the result is a newer state.
	 */
	InitialValues at(long oldRevision) {
		this.values = new PagedRead(this.reader, this.range.toBuilder().setRevision(oldRevision).build());
		this.read = this.values;
		// The next compaction removes it, so even a small result needs the check.
		this.delayed = true;
		return this;
	}

	/** Reads one page, for {@link #take}. */
	CompletableFuture<List<KvEntry>> nextPage() {
		return this.read.next(Long.MAX_VALUE, 1);
	}

	/** Returns whether the next page can be read at once after a failure. */
	boolean recover(RuntimeException failure) {
		if (Futures.failedWith(failure, EtcdError.FUTURE_REV)) {
			beginRound(0);
		}
		else if (Futures.failedWith(failure, EtcdError.COMPACTED)) {
			this.read.leaveRevision();
		}
		return PagedRead.isRevisionLost(failure);
	}

	/**
	 * Returns the events to deliver after a page, often none.
	 * @throws HeapLimit.Exceeded if they do not fit into memory
	 */
	List<KvEvent> take(List<KvEntry> page) {
		if (this.read.revision() < Math.max(this.since, this.revision)) {
			// The server has lost its data, so its revisions say nothing about changes.
			beginRound(0);
			return List.of();
		}
		if (this.revision == 0) {
			this.revision = this.read.revision();
		}
		page.forEach((this.step == Step.VALUES) ? this::put : (entry) -> this.missing.remove(entry.key()));
		if (!this.read.hasMore()) {
			endStep();
		}
		boolean part = this.acceptsParts && this.waitingBytes >= HeapLimit.PART_BYTES;
		if (part || this.step == Step.CHECK || isDone()) {
			this.delayed |= this.step == Step.VALUES || this.step == Step.KEYS;
			return flush();
		}
		HeapLimit.check(this.waitingBytes, "The initial values of a watch", DeliveredKeys.REMEDY);
		return List.of();
	}

	boolean isDone() {
		return this.step == Step.DONE;
	}

	/** The revision whose state the listener has once {@link #isDone()} is true. */
	long revision() {
		return this.revision;
	}

	private void put(KvEntry entry) {
		// Skip versions that were delivered: the previous round may have read this key at
		// a later revision than the one at which that round began.
		if (this.since == 0 || this.delivered == null || !this.delivered.has(entry)) {
			replace(entry.key(), DeliveredKeys.initial(entry));
		}
	}

	private void replace(ByteString key, @Nullable KvEvent event) {
		KvEvent before = (event != null) ? this.waiting.put(key, event) : this.waiting.remove(key);
		this.waitingBytes += bytes(event) - bytes(before);
	}

	private static long bytes(@Nullable KvEvent event) {
		return (event != null) ? HeapLimit.bytes(event.entry()) : 0;
	}

	private void endStep() {
		long last = this.read.revision();
		DeliveredKeys keys = this.delivered;
		if (keys != null && this.step == Step.VALUES) {
			Set<ByteString> known = new HashSet<>(keys.keys());
			this.waiting.forEach((key, event) -> {
				var unused = event.isDelete() ? known.remove(key) : known.add(key);
			});
			if (known.size() != this.read.count()) {
				this.missing = known;
				begin(Step.KEYS, this.range.toBuilder().setRevision(last));
				return;
			}
		}
		else if (keys != null) {
			this.missing
				.forEach((key) -> replace(key, keys.keys().contains(key) ? DeliveredKeys.deleted(key, last) : null));
			this.missing = new HashSet<>();
		}
		if (last != this.revision) {
			beginRound(this.revision);
		}
		else if (this.delayed) {
			this.delayed = false;
			begin(Step.CHECK, this.range.toBuilder().clearRangeEnd().setRevision(last));
		}
		else {
			this.step = Step.DONE;
		}
	}

	private void begin(Step next, RangeRequest.Builder keys) {
		this.step = next;
		this.read = new PagedRead(this.reader, keys.setKeysOnly(true).build());
	}

	private void beginRound(long after) {
		this.step = Step.VALUES;
		this.since = after;
		this.revision = 0;
		this.values = (after > 0) ? this.values.changedAfter(after) : new PagedRead(this.reader, this.range);
		this.read = this.values;
	}

	/** Returns the deletions, and then the puts. */
	private List<KvEvent> flush() {
		List<KvEvent> events = this.waiting.values()
			.stream()
			.sorted(Comparator.comparing((event) -> !event.isDelete()))
			.toList();
		this.waiting.clear();
		this.waitingBytes = 0;
		return events;
	}

	/** What a round reads. */
	private enum Step {

		/** The values that have changed since the last round, or all. */
		VALUES,

		/** All keys, to find the deleted ones. */
		KEYS,

		/**
		 * One key, to check that the revision was not compacted while a slow listener
		 * ran. Without this check, the watch would be canceled after such a compaction,
		 * and would deliver all values again.
		 */
		CHECK,

		/** Nothing more. */
		DONE

	}

}

package dev.kvserver.console.internal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.proto.inspectpb.Queue;
import dev.kvserver.proto.inspectpb.QueuesRequest;
import dev.kvserver.proto.inspectpb.QueuesResponse;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyPage;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.browse.VisibleKeys;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import org.jspecify.annotations.Nullable;

/**
 * Lists the queues of locks and elections. Clients choose any name for them, so it visits
 * all keys, and recognizes those that end in their own lease. It only keeps the queues of
 * one page. One instance for each request.
 */
final class QueueListing {

	private static final int MAX_CONTENDERS = 100;

	private static final ByteString SLASH = ByteString.copyFromUtf8("/");

	private static final List<ByteString> SIDES = List.of(ByteString.copyFromUtf8("/read/"),
			ByteString.copyFromUtf8("/write/"));

	/**
	 * Begins the keys of scheduled jobs, after the prefix of the elections. A candidate's
	 * list of jobs ends in its lease, but is no place in a queue.
	 */
	private static final String JOBS = "%jobs/";

	private static final Comparator<ByteString> BY_BYTES = ByteString.unsignedLexicographicalComparator();

	private static final Comparator<KeyIndex> OLDEST_FIRST = Comparator.comparingLong(KeyIndex::createRevision)
		.thenComparing(KeyIndex::key, Arrays::compareUnsigned);

	private final QueuesRequest request;

	private final KeyPage page;

	/** The queues of the page, and the first one after it. */
	private final NavigableMap<ByteString, Members> found = new TreeMap<>(BY_BYTES);

	private QueueListing(QueuesRequest request) {
		this.request = request;
		this.page = new KeyPage(request.getLimit());
	}

	static QueuesResponse read(VisibleKeys keys, QueuesRequest request) {
		QueueListing listing = new QueueListing(request);
		keys.forEach(KeyRange.prefix(Bytes.of(request.getPrefix())), listing::visit);
		return listing.response();
	}

	private void visit(KeyIndex key) {
		ByteString prefix = (key.lease() != 0) ? queueOf(Bytes.wrap(key.key()), key.lease()) : null;
		if (prefix == null || !prefix.startsWith(this.request.getPrefix())) {
			return;
		}
		if (BY_BYTES.compare(prefix, this.request.getStart()) >= 0) {
			this.found.computeIfAbsent(prefix, (absent) -> new Members()).add(key);
			if (this.found.size() > this.page.limit() + 1) {
				this.found.pollLastEntry();
			}
		}
	}

	/** The prefix of a key's queue, {@code null} if it is in none. */
	private static @Nullable ByteString queueOf(ByteString key, long lease) {
		ByteString end = LockKeys.key(SLASH, lease);
		if (!key.endsWith(end) || key.toString(StandardCharsets.ISO_8859_1).contains(JOBS)) {
			return null;
		}
		ByteString prefix = key.substring(0, key.size() - end.size() + 1);
		for (ByteString side : SIDES) {
			if (prefix.endsWith(side)) {
				return prefix.substring(0, prefix.size() - side.size() + 1);
			}
		}
		return prefix;
	}

	private QueuesResponse response() {
		QueuesResponse.Builder response = QueuesResponse.newBuilder();
		for (Map.Entry<ByteString, Members> entry : this.found.entrySet()) {
			if (this.page.isFull()) {
				return response.setNext(entry.getKey()).build();
			}
			List<KeyIndex> shown = entry.getValue().oldest();
			response.addQueues(Queue.newBuilder()
				.setPrefix(entry.getKey())
				.setKeyCount(entry.getValue().count)
				.addAllContenders(shown.stream().map(VisibleKeys::latest).toList()));
			this.page.add(entry.getKey().size() + shown.stream().mapToLong((key) -> key.key().length).sum());
		}
		return response.build();
	}

	/** The number of keys in a queue, and the oldest of them. */
	private static final class Members {

		private final PriorityQueue<KeyIndex> kept = new PriorityQueue<>(OLDEST_FIRST.reversed());

		private long count;

		void add(KeyIndex key) {
			this.count++;
			this.kept.add(key);
			if (this.kept.size() > MAX_CONTENDERS) {
				this.kept.remove();
			}
		}

		List<KeyIndex> oldest() {
			return KeyPage.first(MAX_CONTENDERS, this.kept.stream().sorted(OLDEST_FIRST).toList(),
					(key) -> key.key().length);
		}

	}

}

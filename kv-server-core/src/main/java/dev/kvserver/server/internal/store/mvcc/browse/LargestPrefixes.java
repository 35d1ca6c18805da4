package dev.kvserver.server.internal.store.mvcc.browse;

import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.inspectpb.Child;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.ChildrenResponse;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Describes which prefixes take the most space in the store. The description names only
 * folders, never a whole key. Any thread; reads only a bounded part of the index.
 */
public final class LargestPrefixes {

	private static final int MAX_NAMED = 5;

	private static final int MAX_DEPTH = 3;

	private static final int MAX_PAGES = 20;

	private static final int MAX_NAME_BYTES = 80;

	/**
	 * The separators to try, in this order. The search stops as soon as the reported
	 * folders cover at least half of the used space.
	 */
	private static final List<String> SEPARATORS = List.of("/", ":", ".", "-", "_");

	private final VisibleKeys keys;

	private final ByteString separator;

	/**
	 * The overhead per key. Because of this overhead, many small keys can take more space
	 * than a few large ones.
	 */
	private final long bytesPerKey;

	private LargestPrefixes(MvccStore store, String separator) {
		this.separator = ByteString.copyFromUtf8(separator);
		this.keys = new VisibleKeys(store.view(), new KeyRanges(List.of(KeyRange.all())));
		this.bytesPerKey = store.keyCost(0).heapBytes();
	}

	/** Returns a description of the largest prefixes, for use in a log message. */
	public static String describe(MvccStore store) {
		LargestPrefixes prefixes = SEPARATORS.stream()
			.map((separator) -> new LargestPrefixes(store, separator))
			.filter((each) -> each.explain(store.view()))
			.findFirst()
			.orElseGet(() -> new LargestPrefixes(store, "/"));
		StringJoiner text = new StringJoiner(", ", "These prefixes take the most: ", ". ").setEmptyValue("");
		for (Child folder : prefixes.largestIn(ByteString.EMPTY)) {
			Child named = prefixes.narrow(folder);
			ByteString name = named.getKey().substring(0, Math.min(named.getKey().size(), MAX_NAME_BYTES));
			text.add(Text.quote(name, "\"") + " has " + size(named.getKeyCount(), named.getDataBytes()));
		}
		HistorySize history = store.historySize();
		return text + "All in all, it has " + size(store.view().keyCount(), history.liveBytes()) + ", and "
				+ (history.obsoleteBytes() >> 10) + " KB of history";
	}

	private boolean explain(StoreView view) {
		long all = view.dataBytes(KeyRange.all()) + view.keyCount() * this.bytesPerKey;
		return 2 * largestIn(ByteString.EMPTY).stream().mapToLong(this::weight).sum() >= all;
	}

	private static String size(long keys, long bytes) {
		return keys + ((keys == 1) ? " key" : " keys") + " with " + (bytes >> 10) + " KB";
	}

	/**
	 * Descends into subfolders as long as a single subfolder takes nearly all of the top
	 * folder's space.
	 */
	private Child narrow(Child top) {
		Child folder = top;
		for (int depth = 1; depth < MAX_DEPTH; depth++) {
			List<Child> largest = largestIn(folder.getKey());
			if (largest.isEmpty() || weight(largest.get(0)) < 0.9 * weight(top)) {
				break;
			}
			folder = largest.get(0);
		}
		return folder;
	}

	private List<Child> largestIn(ByteString prefix) {
		ChildrenRequest.Builder request = ChildrenRequest.newBuilder().setPrefix(prefix).setSeparator(this.separator);
		List<Child> largest = List.of();
		for (int page = 0; page == 0 || (page < MAX_PAGES && !request.getStart().isEmpty()); page++) {
			ChildrenResponse children = FolderReader.children(this.keys, request.build());
			largest = Stream.concat(largest.stream(), children.getChildrenList().stream().filter(Child::getFolder))
				.sorted(Comparator.comparingLong(this::weight).reversed())
				.limit(MAX_NAMED)
				.toList();
			request.setStart(children.getNext());
		}
		return largest;
	}

	private long weight(Child folder) {
		return folder.getDataBytes() + folder.getKeyCount() * this.bytesPerKey;
	}

}

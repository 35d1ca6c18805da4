package dev.kvserver.v2.internal;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.google.common.collect.ImmutableSortedSet;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/** Some keys of one revision, seen as files and directories. */
final class Tree {

	/** Keeps the order of the responses, in which sorting has little left to do. */
	private final Map<String, KeyValue> keys = new LinkedHashMap<>();

	private final ImmutableSortedSet<String> sorted;

	Tree(KeyLayout layout, Stream<KeyValue> stored) {
		stored.forEach((each) -> this.keys.put(layout.key(each), each));
		this.sorted = ImmutableSortedSet.copyOf(this.keys.keySet());
	}

	/** The keys that a transaction has read. */
	static Tree of(KeyLayout layout, TxnResponse response) {
		return new Tree(layout,
				response.getResponsesList().stream().flatMap((op) -> op.getResponseRange().getKvsList().stream()));
	}

	@Nullable KeyValue get(String key) {
		return this.keys.get(key);
	}

	/** The node that has a key of its own at this path. */
	@Nullable Node stored(String path) {
		KeyValue file = get(path);
		boolean dir = file == null;
		String key = dir ? path + '/' : path;
		KeyValue stored = dir ? get(key) : file;
		if (stored == null) {
			return null;
		}
		KeyValue leased = dir ? get(path + KeyLayout.TIMER) : stored;
		KeyValue description = get(key + KeyLayout.META);
		NodeMetadata meta = NodeMetadata.read(description, stored.getModRevision());
		return new Node(path, dir, stored, meta, (leased != null) ? leased.getLease() : 0,
				(meta != null) ? meta.expiration() : keptExpiration(stored, description));
	}

	/** A v3 client that changes a value and keeps its lease also keeps its expiration. */
	private static @Nullable Instant keptExpiration(KeyValue stored, @Nullable KeyValue description) {
		if (description == null || description.getModRevision() < stored.getCreateRevision()
				|| description.getLease() != stored.getLease()) {
			return null;
		}
		NodeMetadata earlier = NodeMetadata.read(description, description.getModRevision());
		return (earlier != null) ? earlier.expiration() : null;
	}

	/** The node at this path, even if it is only implied by keys below it. */
	@Nullable Node node(String path) {
		Node node = stored(path);
		boolean implied = node == null && (path.isEmpty() || !below(path, "/").isEmpty());
		return implied ? new Node(path, true, KeyValue.getDefaultInstance(), null, 0, null) : node;
	}

	/** Hidden children count, but the metadata of a deleted file does not. */
	boolean hasChildren(String path) {
		return below(path, KeyLayout.CHILDREN).stream().anyMatch((key) -> !key.endsWith(KeyLayout.META));
	}

	boolean hasKeysBelow(String path) {
		return !below(path, KeyLayout.CHILDREN).isEmpty();
	}

	/** The paths of the children that are not hidden, sorted by name. */
	List<String> children(String path) {
		return below(path, KeyLayout.CHILDREN).stream()
			.map((key) -> child(path, key))
			.distinct()
			.filter((child) -> KeyLayout.isPath(child) && child.charAt(path.length() + 1) != '_')
			.sorted()
			.toList();
	}

	/** The child of a directory to which a key below it belongs. */
	static String child(String path, String key) {
		int slash = key.indexOf('/', path.length() + 1);
		return (slash < 0) ? key : key.substring(0, slash);
	}

	private Set<String> below(String path, String start) {
		return this.sorted.subSet(path + start, path + KeyLayout.END);
	}

}

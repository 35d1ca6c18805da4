package dev.kvserver.server.internal.store.mvcc.browse;

import java.util.Arrays;

import dev.kvserver.proto.inspectpb.Child;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.ChildrenResponse;
import dev.kvserver.proto.inspectpb.KeyState;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyPage;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;

/**
 * Lists the keys and folders below a prefix. It takes the first key, truncates it after
 * the separator to get a folder name, counts that folder, and continues after it. At the
 * current revision, listing a child therefore takes O(log n), regardless of how many keys
 * the child contains.
 */
public final class FolderReader {

	private FolderReader() {
	}

	/**
	 * Reads one page.
	 * @throws dev.kvserver.api.EtcdException {@code FUTURE_REV} or {@code COMPACTED}
	 */
	public static ChildrenResponse children(VisibleKeys keys, ChildrenRequest request) {
		long revision = keys.requireReadable(request.getRevision());
		KeyRange all = KeyRange.prefix(Bytes.of(request.getPrefix()));
		TreeIndex.Extent total = keys.extent(all, revision);
		ChildrenResponse.Builder response = ChildrenResponse.newBuilder()
			.setRevision(revision)
			.setKeyCount(total.keys())
			.setDataBytes(total.bytes());
		byte[] separator = Bytes.of(request.getSeparator());
		KeyPage page = new KeyPage(request.getLimit());
		KeyIndex key = keys.first(all.from(Bytes.of(request.getStart())), revision);
		while (key != null) {
			KeyRange child = childOf(key.key(), all.start().length, separator);
			if (page.isFull()) {
				return response.setNext(Bytes.wrap(child.start())).build();
			}
			response.addChildren(child.isSingle() ? key(key, revision) : folder(child, keys.extent(child, revision)));
			page.add(child.start().length);
			byte[] end = child.end();
			key = (end != null) ? keys.first(all.from(end), revision) : null;
		}
		return response.build();
	}

	/**
	 * Returns the range of the folder that contains a key. If the key has no separator
	 * after the prefix, the range contains only that key.
	 */
	public static KeyRange childOf(byte[] key, int prefixBytes, byte[] separator) {
		for (int at = prefixBytes; separator.length > 0 && at <= key.length - separator.length; at++) {
			if (Arrays.equals(key, at, at + separator.length, separator, 0, separator.length)) {
				return KeyRange.prefix(Arrays.copyOf(key, at + separator.length));
			}
		}
		return KeyRange.single(key);
	}

	private static Child.Builder key(KeyIndex key, long revision) {
		KeyState.Builder state = VisibleKeys.state(key, key.newestAtOrBelow(revision));
		return Child.newBuilder()
			.setKey(Bytes.wrap(key.key()))
			.setKeyCount(1)
			.setDataBytes(key.key().length + state.getValueBytes())
			.setModRevision(state.getModRevision())
			.setLease(state.getLease());
	}

	private static Child.Builder folder(KeyRange folder, TreeIndex.Extent extent) {
		return Child.newBuilder()
			.setKey(Bytes.wrap(folder.start()))
			.setFolder(true)
			.setKeyCount(extent.keys())
			.setDataBytes(extent.bytes());
	}

}

package dev.kvserver.v2.internal;

import java.nio.charset.StandardCharsets;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The keys below the prefix. A path is empty for the root, and otherwise starts with a
 * slash. <pre>
 * /a/b            the value of the file /a/b, on its lease if it has a time to live
 * /a/b\0.meta     its {@link NodeMetadata}, on the same lease; not needed for a plain set
 * /a/             the directory /a, without a value
 * /a/\0.meta      its Meta; none if it was created as a parent
 * /a/\0.timer     on the lease of the directory, see {@link PrivilegedCalls}
 * /a/\0.last      the last name that POST has given in the directory
 * /a/\0.deleted   the Meta of its last deletion of a file, which a tombstone cannot hold
 * </pre> A key that a v3 client writes is a file, and implies its directories. The core's
 * {@code KeyWithMetadata} reads Metas and timers, too, to restore times to live.
 */
final class KeyLayout {

	static final String META = "\0.meta";

	static final String TIMER = "/\0.timer";

	static final String LAST = "/\0.last";

	static final String DELETED = "/\0.deleted";

	/** After the path of a directory, the start of its children. */
	static final String CHILDREN = "/\1";

	/** After the path of a directory, the end of its children: the byte after '/'. */
	static final String END = "0";

	/** Each new directory takes two of the 128 comparisons of a transaction. */
	static final int MAX_DEPTH = 60;

	private final ByteString root;

	KeyLayout(String prefix) {
		this.root = ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1));
	}

	static String parent(String path) {
		return path.substring(0, Math.max(0, path.lastIndexOf('/')));
	}

	/** Whether a path is valid in v2. Keys written by v3 clients may not be. */
	static boolean isPath(String path) {
		String closed = path + '/';
		return !closed.contains("\0") && !closed.contains("//") && !closed.contains("/./") && !closed.contains("/../")
				&& CharMatcher.is('/').countIn(path) <= MAX_DEPTH;
	}

	static ByteString bytes(String text) {
		return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
	}

	static String text(ByteString bytes) {
		return bytes.toString(StandardCharsets.ISO_8859_1);
	}

	ByteString stored(String key) {
		return this.root.concat(bytes(key));
	}

	String key(KeyValue stored) {
		return text(stored.getKey().substring(this.root.size()));
	}

	RangeRequest.Builder range(String key, String end) {
		return RangeRequest.newBuilder().setKey(stored(key)).setRangeEnd(stored(end));
	}

	/** The key of a file or a directory, and the keys that describe it. */
	RangeRequest.Builder described(String key) {
		return range(key, key + '\1');
	}

	RequestOp put(String key, String value, long lease) {
		return Requests.putOp(stored(key), bytes(value), lease);
	}

	RequestOp delete(String key, String end) {
		return Requests.op(DeleteRangeRequest.newBuilder().setKey(stored(key)).setRangeEnd(stored(end)).build());
	}

	/** With the revision 0, the key must not exist. */
	Compare.Builder createdAt(String key, long revision) {
		return Requests.createdAt(stored(key), revision).toBuilder();
	}

	Compare.Builder modifiedAt(String key, long revision) {
		return Requests.modifiedAt(stored(key), revision).toBuilder();
	}

	Compare.Builder hasValue(String key, String value) {
		return Requests.hasValue(stored(key), bytes(value)).toBuilder();
	}

	/** With the revision 0, the range must be empty. */
	Compare.Builder unchangedSince(String key, String end, long revision) {
		return Requests.notModifiedAfter(stored(key), revision).toBuilder().setRangeEnd(stored(end));
	}

}

package dev.kvserver.api.internal;

import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * The key by which a feature records in the store that a prefix is its own. Clients write
 * it, and a restore reads it. It lies within the prefix, so it shares the namespace and
 * the permissions of the keys that it describes.
 */
public enum PrefixMarker {

	/** The prefix has counters and id generators. */
	COUNTERS("counters"),

	/** The prefix has queues. */
	QUEUES("queues");

	/** The key of a marker after its prefix. */
	public static final String NAME = ".kv-feature";

	/** Markers of longer prefixes are not looked for. This includes the namespace. */
	private static final int PREFIX_BYTES_MAX = 256;

	private static final ByteString SUFFIX = ByteString.copyFromUtf8(NAME);

	private final String value;

	PrefixMarker(String value) {
		this.value = value;
	}

	/** Returns the value of the key. */
	public ByteString value() {
		return ByteString.copyFromUtf8(this.value);
	}

	/** Returns the transaction that creates this marker unless the prefix has one. */
	public TxnRequest creation(ByteString prefix) {
		return Requests.txnIf(Requests.createdAt(key(prefix), 0), Requests.putOp(key(prefix), value(), 0));
	}

	/** Whether a transaction is the {@link #creation} of a marker. */
	public static boolean isCreation(TxnRequest request) {
		return request.getSuccessCount() == 1 && isKey(request.getSuccess(0).getRequestPut().getKey());
	}

	/** Returns the key of the marker of a prefix. */
	private static ByteString key(ByteString prefix) {
		return prefix.concat(SUFFIX);
	}

	/** Whether a key has the name that is reserved for markers. */
	public static boolean isKey(ByteString key) {
		return key.endsWith(SUFFIX);
	}

	/** Returns the keys of all markers that would cover a key. */
	public static Stream<ByteString> keysCovering(ByteString key) {
		return IntStream.rangeClosed(1, Math.min(key.size(), PREFIX_BYTES_MAX))
			.mapToObj((length) -> key(key.substring(0, length)));
	}

}

package dev.kvserver.client.data;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * A key with its value, as of one revision.
 */
public interface KvEntry {

	/** The key, without the client's namespace. */
	ByteString key();

	/** The value; empty for a deleted key. */
	ByteString value();

	/** The revision that created the key; 0 for a deleted key. */
	long createRevision();

	/** The revision that last changed or deleted the key. */
	long modRevision();

	/**
	 * The number of writes since the key was created, starting at 1; 0 for a deleted key.
	 */
	long version();

	/** The lease that the key is attached to, 0 for none. */
	long lease();

	/**
	 * Converts an etcd key-value pair.
	 * @param pair etcd's key and value
	 * @return the entry
	 */
	static KvEntry of(KeyValue pair) {
		return of(pair.getKey(), pair.getValue(), pair.getCreateRevision(), pair.getModRevision(), pair.getVersion(),
				pair.getLease());
	}

	/**
	 * The key as text.
	 * @return the key, read as UTF-8
	 */
	default String keyText() {
		return key().toStringUtf8();
	}

	/**
	 * The value as text.
	 * @return the value, read as UTF-8
	 */
	default String text() {
		return value().toStringUtf8();
	}

	/** Creates an entry, for example for a test. */
	static KvEntry of(ByteString key, ByteString value, long createRevision, long modRevision, long version,
			long lease) {
		return new DefaultKvEntry(key, value, createRevision, modRevision, version, lease);
	}

}

package dev.kvserver.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * A key with its value, as of one revision.
 *
 * @param key the key, without the client's namespace
 * @param value the value; empty for a deleted key
 * @param createRevision the revision that created the key; 0 for a deleted key
 * @param modRevision the revision that changed or deleted it last
 * @param version the number of writes since it was created, from 1; 0 for a deleted key
 * @param lease the lease it is attached to, 0 for none
 */
public record KvEntry(ByteString key, ByteString value, long createRevision, long modRevision, long version,
		long lease) {

	private static final int PRINTED_BYTES_MAX = 100;

	/**
	 * Converts a key and value of etcd.
	 * @param pair etcd's key and value
	 * @return the entry
	 */
	public static KvEntry of(KeyValue pair) {
		return new KvEntry(pair.getKey(), pair.getValue(), pair.getCreateRevision(), pair.getModRevision(),
				pair.getVersion(), pair.getLease());
	}

	/**
	 * For logs: key and value as text, truncated after 100 bytes. Bytes that are not
	 * UTF-8 are escaped.
	 */
	@Override
	public String toString() {
		return "KvEntry[key=" + printable(this.key) + ", value=" + printable(this.value) + ", createRevision="
				+ this.createRevision + ", modRevision=" + this.modRevision + ", version=" + this.version + ", lease="
				+ this.lease + "]";
	}

	private static String printable(ByteString bytes) {
		int end = Math.min(bytes.size(), PRINTED_BYTES_MAX);
		while (end > 0 && end < bytes.size() && (bytes.byteAt(end) & 0xc0) == 0x80) {
			// Do not split a character.
			end--;
		}
		ByteString shown = bytes.substring(0, end);
		String text = shown.isValidUtf8() ? shown.toStringUtf8() : TextFormat.escapeBytes(shown);
		return (end == bytes.size()) ? text : text + "... (" + bytes.size() + " bytes)";
	}

	/**
	 * The key as text.
	 * @return the key, read as UTF-8
	 */
	public String keyText() {
		return this.key.toStringUtf8();
	}

	/**
	 * The value as text.
	 * @return the value, read as UTF-8
	 */
	public String text() {
		return this.value.toStringUtf8();
	}

}

package dev.kvserver.client.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;

/** The record behind {@link KvEntry}. */
record DefaultKvEntry(ByteString key, ByteString value, long createRevision, long modRevision, long version,
		long lease) implements KvEntry {

	private static final int MAX_PRINTED_BYTES = 100;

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
		int end = Math.min(bytes.size(), MAX_PRINTED_BYTES);
		while (end > 0 && end < bytes.size() && (bytes.byteAt(end) & 0xc0) == 0x80) {
			// Do not split a character.
			end--;
		}
		ByteString shown = bytes.substring(0, end);
		String text = shown.isValidUtf8() ? shown.toStringUtf8() : TextFormat.escapeBytes(shown);
		return (end == bytes.size()) ? text : text + "... (" + bytes.size() + " bytes)";
	}

}

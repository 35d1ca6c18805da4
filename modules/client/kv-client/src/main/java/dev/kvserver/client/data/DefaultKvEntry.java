package dev.kvserver.client.data;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Text;

/** The record behind {@link KvEntry}. */
record DefaultKvEntry(ByteString key, ByteString value, long createRevision, long modRevision, long version,
		long lease) implements KvEntry {

	/** For logs: key and value as text, escaped and shortened. */
	@Override
	public String toString() {
		return "KvEntry[key=" + Text.quote(this.key, "") + ", value=" + Text.quote(this.value, "") + ", createRevision="
				+ this.createRevision + ", modRevision=" + this.modRevision + ", version=" + this.version + ", lease="
				+ this.lease + "]";
	}

}

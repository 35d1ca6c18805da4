package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.io.UncheckedIOException;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.transport.http2.Payload;

/**
 * A range response that is waiting to be sent. It is encoded incrementally while it is
 * sent, so that a long list of keys is not held in memory twice. Large values are not
 * copied at all.
 */
final class RangePayload extends Payload {

	private static final int MIN_PART_BYTES = 16 << 10;

	private final RangeResponse response;

	private int remaining;

	/**
	 * The encoded bytes being sent: first the gRPC prefix, then the header and the keys
	 * in batches, and finally the remaining fields.
	 */
	private byte[] part;

	private int partAt;

	private int partEnd;

	/**
	 * The bytes to send after {@link #part}: the rest of a large value, and the fields
	 * that follow the value.
	 */
	private ByteString large = ByteString.EMPTY;

	private int nextKey;

	private boolean endIsEncoded;

	/**
	 * Creates the payload.
	 * @param response the response
	 * @param messageBytes its encoded size
	 */
	RangePayload(RangeResponse response, int messageBytes) {
		this.response = response;
		this.remaining = MessageReader.PREFIX_BYTES + messageBytes;
		this.part = new byte[MessageReader.PREFIX_BYTES];
		GrpcStream.writePrefix(false, messageBytes, this.part, 0);
		this.partEnd = MessageReader.PREFIX_BYTES;
		this.nextKey = -1;
	}

	@Override
	protected int remaining() {
		return this.remaining;
	}

	@Override
	protected void write(byte[] target, int offset, int length) {
		int at = offset;
		int end = offset + length;
		while (at < end) {
			if (this.partAt < this.partEnd) {
				int bytes = Math.min(end - at, this.partEnd - this.partAt);
				System.arraycopy(this.part, this.partAt, target, at, bytes);
				this.partAt += bytes;
				at += bytes;
			}
			else if (!this.large.isEmpty()) {
				int bytes = Math.min(end - at, this.large.size());
				this.large.substring(0, bytes).copyTo(target, at);
				this.large = this.large.substring(bytes);
				at += bytes;
			}
			else if (isLarge(this.nextKey)) {
				encodeLarge(this.response.getKvs(this.nextKey++));
			}
			else {
				encodeNext();
			}
		}
		this.remaining -= length;
	}

	private boolean isLarge(int key) {
		return key >= 0 && key < this.response.getKvsCount()
				&& this.response.getKvs(key).getValue().size() > MIN_PART_BYTES;
	}

	/**
	 * Encodes a key-value pair with a large value, up to the point where the value's
	 * bytes begin.
	 */
	private void encodeLarge(KeyValue kv) {
		KeyValue before = KeyValue.newBuilder()
			.setKey(kv.getKey())
			.setCreateRevision(kv.getCreateRevision())
			.setModRevision(kv.getModRevision())
			.setVersion(kv.getVersion())
			.build();
		KeyValue after = kv.toBuilder()
			.clearKey()
			.clearCreateRevision()
			.clearModRevision()
			.clearVersion()
			.clearValue()
			.build();
		this.large = kv.getValue().concat(after.toByteString());
		CodedOutputStream out = newPart(
				CodedOutputStream.computeMessageSize(RangeResponse.KVS_FIELD_NUMBER, kv) - this.large.size());
		try {
			out.writeTag(RangeResponse.KVS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
			out.writeUInt32NoTag(kv.getSerializedSize());
			before.writeTo(out);
			out.writeTag(KeyValue.VALUE_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
			out.writeUInt32NoTag(kv.getValue().size());
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
	}

	private CodedOutputStream newPart(int bytes) {
		if (this.part.length < bytes) {
			this.part = new byte[bytes];
		}
		this.partAt = 0;
		this.partEnd = bytes;
		return CodedOutputStream.newInstance(this.part, 0, bytes);
	}

	private void encodeNext() {
		if (this.endIsEncoded) {
			throw new IllegalStateException("remaining: %d (expected: 0)".formatted(this.remaining));
		}
		int last = this.nextKey;
		int bytes = 0;
		int keys = this.response.getKvsCount();
		while (last < keys && bytes < MIN_PART_BYTES && !isLarge(last)) {
			bytes += size(last++);
		}
		boolean end = last == keys;
		// The fields after the keys are encoded as a response without header and keys.
		RangeResponse rest = end ? this.response.toBuilder().clearHeader().clearKvs().build()
				: RangeResponse.getDefaultInstance();
		try {
			encode(newPart(bytes + rest.getSerializedSize()), last, rest);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
		this.nextKey = last;
		this.endIsEncoded = end;
	}

	/**
	 * Returns the encoded size of the key-value pair at an index. A negative index stands
	 * for the response header.
	 */
	private int size(int key) {
		if (key >= 0) {
			return CodedOutputStream.computeMessageSize(RangeResponse.KVS_FIELD_NUMBER, this.response.getKvs(key));
		}
		return this.response.hasHeader()
				? CodedOutputStream.computeMessageSize(RangeResponse.HEADER_FIELD_NUMBER, this.response.getHeader())
				: 0;
	}

	private void encode(CodedOutputStream out, int last, RangeResponse rest) throws IOException {
		for (int key = this.nextKey; key < last; key++) {
			if (key >= 0) {
				out.writeMessage(RangeResponse.KVS_FIELD_NUMBER, this.response.getKvs(key));
			}
			else if (this.response.hasHeader()) {
				out.writeMessage(RangeResponse.HEADER_FIELD_NUMBER, this.response.getHeader());
			}
		}
		rest.writeTo(out);
	}

}

package dev.kvserver.server.internal.store.mvcc.index;

import java.io.IOException;
import java.nio.ByteBuffer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;

import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.key.Bytes;

/**
 * Converts index entries to {@code mvccpb.KeyValue} messages and to their stored form.
 * The stored bytes must match protobuf's own encoding exactly, since they are hashed.
 */
public final class KeyValues {

	private static final int KEY_TAG = KeyValue.KEY_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

	/**
	 * The heap size of a message, excluding its key and value. Includes the reference to
	 * the message in a list.
	 */
	public static final int MESSAGE_BYTES = 128;

	/**
	 * The size of the pieces that a large value is split into. It is less than half of
	 * the smallest G1 region, so that a piece is never a humongous object.
	 */
	private static final int PIECE_BYTES = 250 << 10;

	private KeyValues() {
	}

	/**
	 * The memory use of a message. Includes the value, even if the value cache already
	 * accounts for it.
	 */
	public static long memoryBytes(KeyValue kv) {
		return MESSAGE_BYTES + kv.getKey().size() + (long) kv.getValue().size();
	}

	public static KeyValue message(KeyIndex key, byte[] value) {
		return KeyValue.newBuilder()
			.setKey(Bytes.wrap(key.key()))
			.setCreateRevision(key.createRevision())
			.setModRevision(key.modRevision())
			.setVersion(key.version())
			.setLease(key.lease())
			.setValue(Bytes.wrap(value))
			.build();
	}

	/** The message without the value, as in the response to a keys-only range. */
	public static KeyValue keyOnly(KeyIndex key) {
		return KeyValue.newBuilder()
			.setKey(Bytes.wrap(key.key()))
			.setCreateRevision(key.createRevision())
			.setModRevision(key.modRevision())
			.setVersion(key.version())
			.setLease(key.lease())
			.build();
	}

	public static byte[] encode(KeyIndex key, byte[] value) {
		byte[] bytes = new byte[size(key, value)];
		CodedOutputStream out = CodedOutputStream.newInstance(bytes);
		try {
			if (key.key().length > 0) {
				out.writeByteArray(KeyValue.KEY_FIELD_NUMBER, key.key());
			}
			writeLong(out, KeyValue.CREATE_REVISION_FIELD_NUMBER, key.createRevision());
			writeLong(out, KeyValue.MOD_REVISION_FIELD_NUMBER, key.modRevision());
			writeLong(out, KeyValue.VERSION_FIELD_NUMBER, key.version());
			if (value.length > 0) {
				out.writeByteArray(KeyValue.VALUE_FIELD_NUMBER, value);
			}
			writeLong(out, KeyValue.LEASE_FIELD_NUMBER, key.lease());
		}
		catch (IOException ex) {
			throw new IllegalStateException("size: " + bytes.length, ex);
		}
		return bytes;
	}

	/** The stored form of a delete, which only has the key. */
	public static byte[] encodeTombstone(byte[] key) {
		return KeyValue.newBuilder().setKey(Bytes.wrap(key)).build().toByteArray();
	}

	public static KeyValue decode(long main, long sub, byte[] stored) {
		try {
			return KeyValue.parseFrom(stored);
		}
		catch (InvalidProtocolBufferException ex) {
			throw unreadable(main, sub, ex);
		}
	}

	/**
	 * Splits a large value into pieces, because a response may stay in memory until a
	 * slow client reads it. The garbage collector cannot move a single large array, and
	 * wastes the rest of the last heap region that the array occupies.
	 */
	static KeyValue inPieces(KeyValue kv) {
		ByteString value = kv.getValue();
		if (value.size() <= 2 * PIECE_BYTES) {
			return kv;
		}
		ByteString pieces = ByteString.EMPTY;
		for (int at = 0; at < value.size(); at += PIECE_BYTES) {
			ByteString piece = value.substring(at, Math.min(value.size(), at + PIECE_BYTES));
			pieces = pieces.concat(Bytes.wrap(piece.toByteArray()));
		}
		return kv.toBuilder().setValue(pieces).build();
	}

	/** Decodes only the key, which is the first field; faster than {@link #decode}. */
	public static byte[] decodeKey(long main, long sub, ByteBuffer stored) {
		CodedInputStream in = CodedInputStream.newInstance(stored);
		try {
			return (in.readTag() == KEY_TAG) ? in.readByteArray() : new byte[0];
		}
		catch (IOException ex) {
			throw unreadable(main, sub, ex);
		}
	}

	/** Decodes only the creation revision of a put, which is the field after the key. */
	public static long decodeCreateRevision(long main, byte[] stored) {
		CodedInputStream in = CodedInputStream.newInstance(stored);
		try {
			int tag = in.readTag();
			if (tag == KEY_TAG) {
				in.skipField(tag);
				tag = in.readTag();
			}
			return (WireFormat.getTagFieldNumber(tag) == KeyValue.CREATE_REVISION_FIELD_NUMBER) ? in.readInt64() : 0;
		}
		catch (IOException ex) {
			throw unreadable(main, 0, ex);
		}
	}

	private static StorageException unreadable(long main, long sub, IOException ex) {
		return new StorageException("key value at revision " + main + "/" + sub + " cannot be read", ex);
	}

	private static int size(KeyIndex key, byte[] value) {
		int size = 0;
		if (key.key().length > 0) {
			size += CodedOutputStream.computeByteArraySize(KeyValue.KEY_FIELD_NUMBER, key.key());
		}
		size += longSize(KeyValue.CREATE_REVISION_FIELD_NUMBER, key.createRevision());
		size += longSize(KeyValue.MOD_REVISION_FIELD_NUMBER, key.modRevision());
		size += longSize(KeyValue.VERSION_FIELD_NUMBER, key.version());
		if (value.length > 0) {
			size += CodedOutputStream.computeByteArraySize(KeyValue.VALUE_FIELD_NUMBER, value);
		}
		return size + longSize(KeyValue.LEASE_FIELD_NUMBER, key.lease());
	}

	private static int longSize(int field, long value) {
		return (value != 0) ? CodedOutputStream.computeInt64Size(field, value) : 0;
	}

	private static void writeLong(CodedOutputStream out, int field, long value) throws IOException {
		if (value != 0) {
			out.writeInt64(field, value);
		}
	}

}

package dev.kvserver.server.internal.service.watch;

import java.io.IOException;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;

/**
 * Encodes the {@code events} field of a response from stored key-value pairs. The store
 * has the encoding that an event needs, so the pairs are copied without being parsed.
 */
final class StoredEventFormat {

	private StoredEventFormat() {
	}

	/** The size of the field, including its tag and length. */
	static int size(boolean delete, byte[] current, byte @Nullable [] previous) {
		int size = contentSize(delete, current, previous);
		return CodedOutputStream.computeUInt32Size(WatchResponse.EVENTS_FIELD_NUMBER, size) + size;
	}

	private static int contentSize(boolean delete, byte[] current, byte @Nullable [] previous) {
		return (delete ? CodedOutputStream.computeEnumSize(Event.TYPE_FIELD_NUMBER, Event.EventType.DELETE_VALUE) : 0)
				+ CodedOutputStream.computeByteArraySize(Event.KV_FIELD_NUMBER, current) + ((previous != null)
						? CodedOutputStream.computeByteArraySize(Event.PREV_KV_FIELD_NUMBER, previous) : 0);
	}

	/** Writes the field at an index, and returns the index after it. */
	static int write(boolean delete, byte[] current, byte @Nullable [] previous, byte[] target, int at) {
		CodedOutputStream out = CodedOutputStream.newInstance(target, at, target.length - at);
		try {
			out.writeTag(WatchResponse.EVENTS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
			out.writeUInt32NoTag(contentSize(delete, current, previous));
			if (delete) {
				out.writeEnum(Event.TYPE_FIELD_NUMBER, Event.EventType.DELETE_VALUE);
			}
			out.writeByteArray(Event.KV_FIELD_NUMBER, current);
			if (previous != null) {
				out.writeByteArray(Event.PREV_KV_FIELD_NUMBER, previous);
			}
		}
		catch (IOException ex) {
			throw new IllegalStateException("size: " + target.length, ex);
		}
		return at + out.getTotalBytesWritten();
	}

}

package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/**
 * The format of messages between members: the kind in one byte, an id in eight bytes,
 * which the response repeats, and the content. Messages are encoded before they are
 * passed to gRPC, since SOFAJRaft reuses the memory of its requests.
 */
final class PeerMessage {

	static final int HEAD_BYTES = 1 + Long.BYTES;

	private PeerMessage() {
	}

	static byte[] encode(MessageKind kind, long id, MessageLite content) {
		byte[] message = head(kind, id, content.getSerializedSize());
		CodedOutputStream out = CodedOutputStream.newInstance(message, HEAD_BYTES, message.length - HEAD_BYTES);
		try {
			content.writeTo(out);
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Memory cannot fail to be written", ex);
		}
		return message;
	}

	static byte[] encode(MessageKind kind, long id, byte[] content) {
		byte[] message = head(kind, id, content.length);
		System.arraycopy(content, 0, message, HEAD_BYTES, content.length);
		return message;
	}

	private static byte[] head(MessageKind kind, long id, int contentBytes) {
		byte[] message = new byte[HEAD_BYTES + contentBytes];
		ByteBuffer.wrap(message).put(kind.number()).putLong(id);
		return message;
	}

	static @Nullable MessageKind kind(byte[] message) {
		return (message.length >= HEAD_BYTES) ? MessageKind.of(message[0]) : null;
	}

	static long id(byte[] message) {
		return ByteBuffer.wrap(message).getLong(1);
	}

	static <M> M content(byte[] message, Parser<M> parser) throws InvalidProtocolBufferException {
		return parser.parseFrom(message, HEAD_BYTES, message.length - HEAD_BYTES);
	}

	/** The content without decoding it. */
	static ByteBuffer content(byte[] message) {
		return ByteBuffer.wrap(message, HEAD_BYTES, message.length - HEAD_BYTES).slice();
	}

}

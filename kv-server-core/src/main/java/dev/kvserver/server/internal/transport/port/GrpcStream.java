package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import com.google.common.escape.Escaper;
import com.google.common.net.PercentEscaper;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.transport.http2.Frames;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.transport.http2.HpackEncoder;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Stream;
import dev.kvserver.server.internal.transport.http2.Payload;
import dev.kvserver.server.internal.transport.http2.RepeatedField;

import static java.util.Objects.requireNonNull;

/**
 * A gRPC call; writes its messages and its status. Confined to the connection's event
 * loop.
 */
abstract class GrpcStream extends Http2Stream {

	/** Keeps the printable characters of ASCII, except for the percent sign. */
	private static final Escaper ESCAPER = new PercentEscaper(" !\"#$&'()*+,-./:;<=>?@[\\]^_`{|}~", false);

	/** The status of calls that exceed their deadline. */
	static final Status DEADLINE_EXCEEDED = Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

	private @Nullable GrpcHead head;

	private boolean headersSent;

	private Status status = Status.OK;

	private @Nullable Metadata trailers;

	GrpcStream(Http2Connection connection, int id, GrpcHead head) {
		super(connection, id);
		this.head = head;
	}

	/** Returns the head. Must not be called after {@link #forgetHead()}. */
	final GrpcHead head() {
		return requireNonNull(this.head);
	}

	/**
	 * Drops the reference to the head when the stream is over. The server's queues may
	 * still reference the call, and would otherwise retain the head, which can be large
	 * and is no longer counted.
	 */
	final void forgetHead() {
		this.head = null;
	}

	/**
	 * Sends the headers of the response, unless they were sent before.
	 * @param encoding the compression of messages, {@code null} for none
	 * @param headers additional headers, {@code null} for none
	 */
	final void sendHeaders(@Nullable String encoding, @Nullable Metadata headers) {
		if (this.headersSent) {
			return;
		}
		this.headersSent = true;
		HpackEncoder fields = beginHeaders();
		writeHead(fields, 200);
		if (encoding != null) {
			fields.add("grpc-encoding", encoding);
		}
		if (headers != null) {
			MetadataFields.write(headers, fields);
		}
		sendHeaders();
	}

	/**
	 * Sends a message immediately, or queues it until the client can receive it. Calls
	 * {@link #onSent(int)} in both cases.
	 * @param encoded the result of {@link MessageEncoder#encode}
	 */
	final void sendMessage(Object encoded) {
		if (encoded instanceof EncodedMessages many) {
			sendEach(new MessagesPayload(many.bytes()));
			return;
		}
		int size = MessageEncoder.size(encoded);
		int at = beginData(size);
		if (at < 0) {
			send((encoded instanceof MessageLite message) ? payload(message, size - MessageReader.PREFIX_BYTES)
					: new BytesPayload((byte[]) encoded));
			return;
		}
		if (encoded instanceof MessageLite message) {
			writeMessage(message, size - MessageReader.PREFIX_BYTES, buffer(), at);
		}
		else {
			System.arraycopy((byte[]) encoded, 0, buffer(), at, size);
		}
		onSent(size);
	}

	/** Sends each message in its own frame, and queues those that have to wait. */
	private void sendEach(MessagesPayload messages) {
		int sent = 0;
		while (messages.remaining() > 0) {
			int size = messages.maxFrameBytes();
			int at = beginData(size);
			if (at < 0) {
				send(messages);
				break;
			}
			messages.write(buffer(), at, size);
			sent += size;
		}
		// This comes last, since the service may react by sending further messages.
		if (sent > 0) {
			onSent(sent);
		}
	}

	/** Creates the payload for a message that has to wait. */
	private static Payload payload(MessageLite message, int bytes) {
		return (message instanceof RangeResponse list) ? new RangePayload(list, bytes)
				: new MessagePayload(message, bytes);
	}

	/** Encodes a message with its prefix. */
	static void writeMessage(MessageLite message, int bytes, byte[] target, int at) {
		writePrefix(false, bytes, target, at);
		int from = at + MessageReader.PREFIX_BYTES;
		try {
			message.writeTo(CodedOutputStream.newInstance(target, from, bytes));
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
		catch (Throwable ex) {
			// Clear the range, since the buffer may still contain other clients' data.
			Arrays.fill(target, from, from + bytes, (byte) 0);
			throw ex;
		}
	}

	static void writePrefix(boolean compressed, int bytes, byte[] target, int at) {
		target[at] = (byte) (compressed ? 1 : 0);
		Frames.writeInt(target, at + 1, bytes);
	}

	/**
	 * Ends the call once all queued messages have been sent.
	 * @param end the status
	 * @param metadata the trailers, {@code null} for none
	 */
	final void finish(Status end, @Nullable Metadata metadata) {
		this.status = end;
		this.trailers = metadata;
		finish();
	}

	@Override
	protected void writeTrailers(HpackEncoder fields) {
		if (!this.headersSent) {
			writeHead(fields, 200);
		}
		writeStatus(fields, this.status);
		if (this.trailers != null) {
			MetadataFields.write(this.trailers, fields);
		}
	}

	final void writeHead(HpackEncoder fields, int httpStatus) {
		fields.status(httpStatus);
		head().writeType(fields);
	}

	static void writeStatus(HpackEncoder fields, Status status) {
		if (status.isOk()) {
			fields.add(RepeatedField.OK);
		}
		else {
			fields.add("grpc-status", Integer.toString(status.getCode().value()));
		}
		String text = status.getDescription();
		if (text != null && !text.isEmpty()) {
			fields.add("grpc-message", escaped(text));
		}
		else {
			// grpc-go always sends this field, and some clients wait for it.
			fields.add(RepeatedField.NO_MESSAGE);
		}
	}

	private static String escaped(String text) {
		// Unlike the encoder, the escaper refuses half of a surrogate pair.
		return ESCAPER.escape(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
	}

}

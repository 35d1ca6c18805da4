package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

import com.google.protobuf.MessageLite;
import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.service.watch.ResponsePart;

/**
 * Encodes a call's responses, including their gRPC length prefixes. Used by one thread at
 * a time.
 * <p>
 * gRPC allows uncompressed messages in a compressed call. Large responses use that, since
 * compressing them needs copies that are not counted. So do the responses of watches,
 * which one thread would have to compress for each watcher.
 */
final class MessageEncoder {

	private static final int MAX_COMPRESSED_BYTES = 64 << 10;

	private @Nullable Compressor compressor;

	private boolean enabled = true;

	/**
	 * Creates an encoder that uses the same compression as the client, as grpc-go does.
	 */
	MessageEncoder(GrpcHead head) {
		this.compressor = head.isGzip() ? new Codec.Gzip() : null;
	}

	void setCompression(String name) {
		Compressor found = CompressorRegistry.getDefaultInstance().lookupCompressor(name);
		if (found == null) {
			throw Status.INTERNAL.withDescription("Unable to find compressor by name " + name).asRuntimeException();
		}
		this.compressor = (found == Codec.Identity.NONE) ? null : found;
	}

	void setEnabled(boolean value) {
		this.enabled = value;
	}

	/** The compression of messages, {@code null} for none. */
	@Nullable String encoding() {
		Compressor current = this.compressor;
		return (current != null) ? current.getMessageEncoding() : null;
	}

	/**
	 * Encodes a response.
	 * @return the bytes of one message or of a part of it, {@link EncodedMessages}, or
	 * the message itself if the event loop can encode it
	 */
	<S> Object encode(MethodDescriptor<?, S> method, S message) {
		Compressor current = this.enabled ? this.compressor : null;
		if (message instanceof MessageLite known
				&& (current == null || known.getSerializedSize() > MAX_COMPRESSED_BYTES)) {
			return known;
		}
		if (message instanceof EncodedMessages many) {
			return many;
		}
		if (message instanceof ResponsePart part) {
			return part.isFirst() ? withPrefix(part) : part.bytes();
		}
		// Only Watch has encoded responses.
		return withPrefix(method.streamResponse(message), (message instanceof InputStream) ? null : current);
	}

	/** Adds the gRPC prefix to the first part of a message. */
	private static byte[] withPrefix(ResponsePart first) {
		byte[] bytes = new byte[MessageReader.PREFIX_BYTES + first.bytes().length];
		GrpcStream.writePrefix(false, first.responseBytes(), bytes, 0);
		System.arraycopy(first.bytes(), 0, bytes, MessageReader.PREFIX_BYTES, first.bytes().length);
		return bytes;
	}

	/**
	 * Returns the size of a value that {@link #encode} has returned, including the
	 * prefixes.
	 */
	static int size(Object encoded) {
		if (encoded instanceof EncodedMessages many) {
			return many.bytes().length;
		}
		return (encoded instanceof MessageLite message) ? MessageReader.PREFIX_BYTES + message.getSerializedSize()
				: ((byte[]) encoded).length;
	}

	private static byte[] withPrefix(InputStream message, @Nullable Compressor compressor) {
		Message buffer = new Message();
		try (message; OutputStream out = (compressor != null) ? compressor.compress(buffer) : buffer) {
			if (message instanceof Drainable drainable) {
				drainable.drainTo(out);
			}
			else {
				message.transferTo(out);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
		return buffer.withPrefix(compressor != null);
	}

	/** A buffer with space for the prefix before the message. */
	private static final class Message extends ByteArrayOutputStream {

		Message() {
			super(512);
			this.count = MessageReader.PREFIX_BYTES;
		}

		byte[] withPrefix(boolean compressed) {
			GrpcStream.writePrefix(compressed, this.count - MessageReader.PREFIX_BYTES, this.buf, 0);
			return toByteArray();
		}

	}

}

package dev.kvserver.server.internal.transport.port;

import java.util.List;

import com.google.common.base.CharMatcher;
import dev.kvserver.server.internal.transport.http2.HeaderField;
import dev.kvserver.server.internal.transport.http2.HpackEncoder;
import dev.kvserver.server.internal.transport.http2.Http2Head;
import io.grpc.Metadata;

/** Converts header fields to gRPC's metadata, and metadata to header fields. */
final class MetadataFields {

	private static final Metadata.Key<String> TIMEOUT = text("grpc-timeout");

	/**
	 * The characters that gRPC allows in a header name; HTTP allows more. The names of
	 * pseudo-header fields do not match.
	 */
	private static final CharMatcher NAME = CharMatcher.anyOf("abcdefghijklmnopqrstuvwxyz0123456789-_.").precomputed();

	private MetadataFields() {
	}

	private static Metadata.Key<String> text(String name) {
		return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
	}

	private static boolean isBinary(String name) {
		return name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
	}

	/**
	 * Creates the metadata of a request.
	 * @param head the head, which must not contain malformed binary values
	 * @return the metadata
	 */
	static Metadata of(Http2Head head) {
		Metadata metadata = new Metadata();
		for (int i = 0; i < head.fieldCount(); i++) {
			HeaderField field = head.field(i);
			String name = field.name();
			if (!NAME.matchesAllOf(name) || name.equals("te")) {
				continue;
			}
			if (isBinary(name)) {
				metadata.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), BinaryValue.decode(field.value()));
			}
			else {
				metadata.put(text(name), field.value());
			}
		}
		return metadata;
	}

	static void addTimeout(Metadata metadata, String timeout) {
		metadata.put(TIMEOUT, timeout);
	}

	/**
	 * Adds metadata to the fields of a response, except for fields that the transport
	 * sets.
	 */
	static void write(Metadata metadata, HpackEncoder fields) {
		for (String name : metadata.keys()) {
			if (name.equals("grpc-status") || name.equals("grpc-message") || name.equals("content-type")
					|| name.equals("grpc-encoding")) {
				continue;
			}
			if (isBinary(name)) {
				Iterable<byte[]> values = metadata.getAll(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
				for (byte[] value : (values != null) ? values : List.<byte[]>of()) {
					fields.add(name, BinaryValue.encode(value));
				}
			}
			else {
				Iterable<String> values = metadata.getAll(text(name));
				for (String value : (values != null) ? values : List.<String>of()) {
					fields.add(name, value);
				}
			}
		}
	}

}

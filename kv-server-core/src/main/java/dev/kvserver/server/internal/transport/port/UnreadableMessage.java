package dev.kvserver.server.internal.transport.port;

import dev.kvserver.api.EtcdError;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The errors for malformed requests. They use the same messages as grpc-go and Go's
 * protobuf library.
 */
final class UnreadableMessage {

	/** The error message that protobuf-java uses for invalid UTF-8. */
	private static final String NO_TEXT = "Protocol message had invalid UTF-8.";

	/** How its message for a request beyond the nesting limit begins. */
	private static final String TOO_DEEP = "Protocol message had too many levels of nesting.";

	private UnreadableMessage() {
	}

	/**
	 * The status for a malformed message.
	 * @param unary whether the method takes only one request
	 * @param cause the exception that protobuf threw
	 * @return the status
	 */
	static Status status(boolean unary, @Nullable Throwable cause) {
		if (cause != null && String.valueOf(cause.getMessage()).startsWith(TOO_DEEP)) {
			return EtcdError.NESTED_TOO_DEEP.status();
		}
		boolean text = cause != null && NO_TEXT.equals(cause.getMessage());
		return Status.INTERNAL.withDescription((unary ? "grpc: error unmarshalling request: "
				: "grpc: failed to unmarshal the received message: ")
				+ (text ? "string field contains invalid UTF-8" : "proto: cannot parse invalid wire-format data"));
	}

	/**
	 * The status for a unary call without a complete request.
	 * @param started whether a part of the request has arrived
	 * @return the status
	 */
	static Status missing(boolean started) {
		return Status.UNKNOWN.withDescription(started ? "unexpected EOF" : "EOF");
	}

}

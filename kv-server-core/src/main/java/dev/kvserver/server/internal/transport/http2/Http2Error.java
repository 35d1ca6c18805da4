package dev.kvserver.server.internal.transport.http2;

/** The error codes of HTTP/2 (RFC 9113, section 7). */
public enum Http2Error {

	/** No error. */
	NO_ERROR(0),
	/** The peer has violated the protocol. */
	PROTOCOL_ERROR(1),
	/** An internal error. */
	INTERNAL_ERROR(2),
	/** The peer has exceeded a flow-control window. */
	FLOW_CONTROL_ERROR(3),
	/** The settings were not acknowledged in time. */
	SETTINGS_TIMEOUT(4),
	/** A frame was received for a closed stream. */
	STREAM_CLOSED(5),
	/** A frame has an invalid size. */
	FRAME_SIZE_ERROR(6),
	/** The request was not processed, and can be retried. */
	REFUSED_STREAM(7),
	/** The stream is not needed any more. */
	CANCEL(8),
	/** A header block cannot be decompressed. */
	COMPRESSION_ERROR(9),
	/** The connection that was opened for a CONNECT request has failed. */
	CONNECT_ERROR(10),
	/** The peer causes excessive load. */
	ENHANCE_YOUR_CALM(11),
	/** The TLS parameters are not sufficient. */
	INADEQUATE_SECURITY(12),
	/** HTTP/1.1 is required. */
	HTTP_1_1_REQUIRED(13);

	private final int code;

	Http2Error(int code) {
		this.code = code;
	}

	/** The numeric code that is sent in frames. */
	int code() {
		return this.code;
	}

	/** Whether the client has caused the error. */
	boolean isCausedByClient() {
		return this != CANCEL && this != NO_ERROR && this != INTERNAL_ERROR;
	}

}

package dev.kvserver.server.internal.transport.http2;

import io.netty.handler.codec.http2.Http2Error;

/**
 * A violation of the protocol that ends a connection. Has no stack trace, since the
 * client causes it.
 */
final class ConnectionError extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final Http2Error error;

	/**
	 * Creates the error.
	 * @param error the reason
	 * @param text details for the client and the log, in ASCII
	 */
	ConnectionError(Http2Error error, String text) {
		super(text, null, false, false);
		this.error = error;
	}

	static ConnectionError protocol(String text) {
		return new ConnectionError(Http2Error.PROTOCOL_ERROR, text);
	}

	Http2Error error() {
		return this.error;
	}

}

package dev.kvserver.server.internal.transport.port;

import java.nio.charset.StandardCharsets;

import dev.kvserver.server.internal.transport.http2.HpackEncoder;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import io.grpc.Status;

/** A request that gets an error as soon as it starts. */
final class RefusedCall extends GrpcStream {

	private final int httpStatus;

	private final Status status;

	RefusedCall(Http2Connection connection, int id, GrpcHead head, int httpStatus, Status status) {
		super(connection, id, head);
		this.httpStatus = httpStatus;
		this.status = status;
	}

	/**
	 * Responds with only the header fields that carry the status. Clients that do not use
	 * gRPC also get the status description as the body.
	 */
	@Override
	protected void onOpen() {
		if (head().expectsText()) {
			HpackEncoder fields = beginHeaders();
			writeFields(fields);
			sendHeaders();
			send(new BytesPayload((this.status.getDescription() + "\n").getBytes(StandardCharsets.UTF_8)));
		}
		finish();
	}

	@Override
	protected void writeTrailers(HpackEncoder fields) {
		if (!head().expectsText()) {
			writeFields(fields);
		}
	}

	private void writeFields(HpackEncoder fields) {
		writeHead(fields, this.httpStatus);
		writeStatus(fields, this.status);
	}

	@Override
	protected void onData(byte[] in, int from, int length) {
		// Ignored.
	}

	@Override
	protected void onEnd() {
		// The response was sent before.
	}

	@Override
	protected void onCancelled() {
		// There is nothing to cancel.
	}

}

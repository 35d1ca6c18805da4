package dev.kvserver.server.internal.transport.http2;

/** A stream that responds when its request is complete. */
class TestStream extends Http2Stream {

	int bodyBytes;

	boolean isCancelled;

	TestStream(Http2Connection connection, int id) {
		super(connection, id);
	}

	@Override
	protected void onOpen() {
		// Responds at the end of the request.
	}

	@Override
	protected void onData(byte[] in, int from, int length) {
		this.bodyBytes += length;
	}

	@Override
	protected void onEnd() {
		beginHeaders().status(200);
		sendHeaders();
		finish();
	}

	@Override
	protected void onCancelled() {
		this.isCancelled = true;
	}

}

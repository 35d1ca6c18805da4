package dev.kvserver.server.internal.transport.port;

import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call with one response. As in grpc-java, its headers and its message are sent
 * together with its status. The responding thread therefore submits only one task to the
 * event loop.
 *
 * @param <Q> the request
 * @param <S> the response
 */
final class SingleResponseCall<Q, S> extends ServiceCall<Q, S> {

	private static final Status NO_RESPONSE = Status.INTERNAL.withDescription("Completed without a response");

	/** The response headers, buffered until the status is sent. */

	private @Nullable Metadata headers;

	private @Nullable Object message;

	SingleResponseCall(ServiceStream<Q, S> stream, GrpcMethod<Q, S> method, GrpcConnection connection) {
		super(stream, method, connection);
	}

	@Override
	public void sendHeaders(Metadata headers) {
		this.headers = headers;
	}

	@Override
	void sendEncoded(Object encoded) {
		if (this.message != null) {
			fail(new IllegalStateException("Two responses for " + getMethodDescriptor().getFullMethodName()));
		}
		this.message = encoded;
	}

	@Override
	public void close(Status status, Metadata trailers) {
		stream().onProcessed();
		String encoding = encoding();
		Metadata first = this.headers;
		Object response = this.message;
		this.message = null;
		perform(() -> {
			if (first != null || response != null) {
				stream().sendHeaders(encoding, first);
			}
			if (response != null) {
				write(response);
			}
			stream().close((response == null && status.isOk()) ? NO_RESPONSE : status, trailers);
		}, (response != null) ? MessageEncoder.size(response) : 0);
	}

	@Override
	public boolean isReady() {
		return !isCancelled();
	}

	@Override
	void onSent(int bytes) {
		// A single response needs no flow control.
	}

}

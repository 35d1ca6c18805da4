package dev.kvserver.server.internal.service.watch.grpc;

import dev.kvserver.proto.etcdserverpb.WatchRequest;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A watch call that delegates to a call with a different response type. gRPC's public
 * forwarding wrappers cannot change the response type.
 *
 * @param <A> the responses that this call takes
 * @param <D> the responses that its delegate takes
 */
abstract class ConvertingCall<A, D> extends ServerCall<WatchRequest, A> {

	private final ServerCall<WatchRequest, D> delegate;

	private final MethodDescriptor<WatchRequest, A> method;

	ConvertingCall(ServerCall<WatchRequest, D> delegate, MethodDescriptor<WatchRequest, A> method) {
		this.delegate = delegate;
		this.method = method;
	}

	final ServerCall<WatchRequest, D> delegate() {
		return this.delegate;
	}

	@Override
	public MethodDescriptor<WatchRequest, A> getMethodDescriptor() {
		return this.method;
	}

	@Override
	public void request(int count) {
		this.delegate.request(count);
	}

	@Override
	public void sendHeaders(Metadata headers) {
		this.delegate.sendHeaders(headers);
	}

	@Override
	public void close(Status status, Metadata trailers) {
		this.delegate.close(status, trailers);
	}

	@Override
	public boolean isReady() {
		return this.delegate.isReady();
	}

	@Override
	public boolean isCancelled() {
		return this.delegate.isCancelled();
	}

	@Override
	public void setOnReadyThreshold(int bytes) {
		this.delegate.setOnReadyThreshold(bytes);
	}

	@Override
	public void setMessageCompression(boolean enabled) {
		this.delegate.setMessageCompression(enabled);
	}

	@Override
	public void setCompression(String compressor) {
		this.delegate.setCompression(compressor);
	}

	@Override
	public Attributes getAttributes() {
		return this.delegate.getAttributes();
	}

	@Override
	public @Nullable String getAuthority() {
		return this.delegate.getAuthority();
	}

	@Override
	public SecurityLevel getSecurityLevel() {
		return this.delegate.getSecurityLevel();
	}

}

package dev.kvserver.spring.boot.internal.observation;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

import dev.kvserver.client.transport.GrpcKvStore;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.micrometer.core.instrument.binder.grpc.ObservationGrpcClientInterceptor;

/**
 * Handles the calls to external servers that have no span from a client: streams,
 * background work, and calls of the {@code KvStore} bean. Unary calls in a trace become
 * observations {@code grpc.client}. All other calls are marked as not sampled, since the
 * server would otherwise start a trace for each of them.
 */
public final class ChannelTracing implements ClientInterceptor {

	private static final Metadata.Key<String> TRACE_PARENT = Metadata.Key.of("traceparent",
			Metadata.ASCII_STRING_MARSHALLER);

	private final ObservationTracer tracer;

	public ChannelTracing(ObservationTracer tracer) {
		this.tracer = tracer;
	}

	@Override
	public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
		if (options.getOption(GrpcKvStore.TRACED)) {
			return next.newCall(method, options);
		}
		boolean observed = method.getType() == MethodDescriptor.MethodType.UNARY && this.tracer.current() != null;
		ClientInterceptor interceptor = observed ? new ObservationGrpcClientInterceptor(this.tracer.registry())
				: MetadataUtils.newAttachHeadersInterceptor(unsampled());
		return interceptor.interceptCall(method, options, next);
	}

	/** In the format of W3C Trace Context, whose ids must not be 0. */
	private static Metadata unsampled() {
		String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong() | 1);
		Metadata headers = new Metadata();
		headers.put(TRACE_PARENT, "00-" + id + id + "-" + id + "-00");
		return headers;
	}

}

package dev.kvserver.sample;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.springframework.stereotype.Component;

/**
 * An interceptor that counts the calls of etcd clients. The starter finds the bean, and
 * applies it on both ports. The application's own calls bypass all interceptors.
 */
@Component
class CallCounter implements KvServerInterceptor {

	private static final Metadata.Key<String> CLIENT = Metadata.Key.of("kv-client", Metadata.ASCII_STRING_MARSHALLER);

	private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

	@Override
	public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
			ServerCallHandler<Q, R> next) {
		// An open console keeps calling, which would drown the other calls.
		if (!"console".equals(headers.get(CLIENT))) {
			this.counts.merge(call.getMethodDescriptor().getFullMethodName(), 1L, Long::sum);
		}
		return next.startCall(call, headers);
	}

	/** Lets the server's own threads run this interceptor, since it never blocks. */
	@Override
	public boolean isNonBlocking() {
		return true;
	}

	/** Returns the number of calls for each method that was called. */
	Map<String, Long> counts() {
		return Collections.unmodifiableMap(this.counts);
	}

}

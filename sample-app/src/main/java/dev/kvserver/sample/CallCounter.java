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

	private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

	@Override
	public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
			ServerCallHandler<Q, R> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		// An open console polls its own service, which would drown the other calls.
		if (!method.startsWith("inspectpb.Inspect/")) {
			this.counts.merge(method, 1L, Long::sum);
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

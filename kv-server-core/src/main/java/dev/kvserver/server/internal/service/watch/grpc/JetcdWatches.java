package dev.kvserver.server.internal.service.watch.grpc;

import io.grpc.Metadata;

/**
 * Recognizes watch streams that may come from jetcd. jetcd resumes a watcher at the
 * revision in the {@code created} response, even if the watcher has an earlier start
 * revision. etcd puts the current revision into that response, so jetcd skips the history
 * if the stream ends before the first event.
 * <p>
 * jetcd sends the default user agent of grpc-java. A client with a custom user agent is
 * not treated as jetcd.
 */
public final class JetcdWatches {

	private static final Metadata.Key<String> USER_AGENT = Metadata.Key.of("user-agent",
			Metadata.ASCII_STRING_MARSHALLER);

	/**
	 * Marks a forwarded jetcd call, since gRPC replaces the user agent when a replica
	 * forwards a call.
	 */
	private static final Metadata.Key<String> FORWARDED = Metadata.Key.of("kv-jetcd", Metadata.ASCII_STRING_MARSHALLER);

	private JetcdWatches() {
	}

	/** Whether a call with these headers may come from jetcd. */
	static boolean matches(Metadata headers) {
		if (headers.containsKey(ResponseParts.REPLICA_HEADER)) {
			return headers.containsKey(FORWARDED);
		}
		String agent = headers.get(USER_AGENT);
		return agent != null && agent.startsWith("grpc-java-netty/");
	}

	/**
	 * Adds the jetcd marker to the headers that a replica sends, if the original call may
	 * come from jetcd.
	 */
	public static void forward(Metadata received, Metadata sent) {
		if (matches(received)) {
			sent.put(FORWARDED, "true");
		}
	}

}

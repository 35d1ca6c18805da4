package dev.kvserver.server.internal.service.watch.grpc;

import io.grpc.Metadata;

/**
 * Recognizes the watch streams that can be jetcd's. That client resumes a watcher at the
 * revision of its {@code created} response, even if it has asked for an earlier one. With
 * etcd's response, it therefore skips the history if the stream ends before the first
 * event.
 * <p>
 * jetcd sends the default user agent of grpc-java. A client with a user agent of its own
 * is not taken for jetcd.
 */
public final class JetcdWatches {

	private static final Metadata.Key<String> USER_AGENT = Metadata.Key.of("user-agent",
			Metadata.ASCII_STRING_MARSHALLER);

	/** gRPC replaces the user agent of a call that a replica forwards. */
	private static final Metadata.Key<String> FORWARDED = Metadata.Key.of("kv-jetcd", Metadata.ASCII_STRING_MARSHALLER);

	private JetcdWatches() {
	}

	/** Whether a call with these headers can be jetcd's. */
	static boolean matches(Metadata headers) {
		if (headers.containsKey(ResponseParts.REPLICA_HEADER)) {
			return headers.containsKey(FORWARDED);
		}
		String agent = headers.get(USER_AGENT);
		return agent != null && agent.startsWith("grpc-java-netty/");
	}

	/** Marks the headers that a replica sends, if those that it has received match. */
	public static void forward(Metadata received, Metadata sent) {
		if (matches(received)) {
			sent.put(FORWARDED, "true");
		}
	}

}

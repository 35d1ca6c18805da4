package dev.kvserver.raft.internal.port;

import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.replication.apply.MinorVersion;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Rejects the Raft messages of an etcd. The checks and errors follow etcd's package
 * {@code rafthttp}, so that the log of the sender contains the reason. Thread-safe.
 */
final class RaftRequests {

	private static final Logger logger = LimitedLogger.withoutLimits(RaftRequests.class);

	private static final Pattern STREAM = Pattern.compile("/raft/stream/(?:message|msgappv2)/([^/]*)");

	/** The lowest version of a member that etcd accepts messages from. */
	private static final MinorVersion OLDEST = new MinorVersion(3, 0);

	/** The assumed version of a member that does not send one. */
	private static final MinorVersion UNKNOWN = new MinorVersion(2, 0);

	private final LogLimit limit = new LogLimit(LogLimit.MAX_LINES, System::nanoTime);

	KvHttpResponse probe(PeerMember self, KvHttpRequest request) {
		return KvHttpResponse.text(200, "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n");
	}

	KvHttpResponse message(PeerMember self, KvHttpRequest request) {
		return reply(self, request, KvHttpResponse.error(500, "error processing raft message"));
	}

	KvHttpResponse snapshot(PeerMember self, KvHttpRequest request) {
		return reply(self, request, KvHttpResponse.error(500,
				"failed to process raft message (cannot process message to mismatch member)"));
	}

	KvHttpResponse stream(PeerMember self, KvHttpRequest request) {
		return reply(self, request, noStream(self, request.path())).with("X-Server-Version", self.version());
	}

	/**
	 * An etcd that was removed from its cluster stops when it receives the status 410.
	 */
	private static KvHttpResponse noStream(PeerMember self, String path) {
		Matcher stream = STREAM.matcher(path);
		if (!stream.matches()) {
			return KvHttpResponse.error(404, "invalid path");
		}
		try {
			long from = Long.parseUnsignedLong(stream.group(1), 16);
			return self.membership().removed().contains(from) ? KvHttpResponse.error(410, "removed member")
					: KvHttpResponse.error(404, "error sender not found");
		}
		catch (NumberFormatException ex) {
			return KvHttpResponse.error(404, "invalid from");
		}
	}

	private KvHttpResponse reply(PeerMember self, KvHttpRequest request, KvHttpResponse sameCluster) {
		String mismatch = mismatch(self, request);
		KvHttpResponse refusal = (mismatch != null) ? KvHttpResponse.error(412, mismatch) : sameCluster;
		if (this.limit.admit() >= 0) {
			logger.warn(
					"rejected a Raft message of an etcd, which cannot be a member of this cluster: "
							+ "remote-addr {}, error: {}",
					request.remoteAddress(), refusal.body().toStringUtf8().strip());
		}
		return refusal.with(PeerMember.CLUSTER_ID, self.cluster());
	}

	private static @Nullable String mismatch(PeerMember self, KvHttpRequest request) {
		MinorVersion own = MinorVersion.parse(self.version());
		boolean newer = own != null && version(request, "x-min-cluster-version").compareTo(own) > 0;
		if (newer || version(request, "x-server-version").compareTo(OLDEST) < 0) {
			return "incompatible version";
		}
		return request.header("x-etcd-cluster-id").equals(self.cluster()) ? null : "cluster ID mismatch";
	}

	private static MinorVersion version(KvHttpRequest request, String header) {
		MinorVersion version = MinorVersion.parse(request.header(header));
		return (version != null) ? version : UNKNOWN;
	}

}

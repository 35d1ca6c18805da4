package dev.kvserver.server.internal.transport.peer;

import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.extension.HttpQuery;
import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.internal.replication.apply.MinorVersion;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects the Raft messages of an etcd. The checks and errors are those of etcd's package
 * {@code rafthttp}, so that the log of the sender contains the reason. Thread-safe.
 */
final class RaftRequests {

	private static final Logger logger = LoggerFactory.getLogger(RaftRequests.class);

	private static final Pattern STREAM = Pattern.compile("/raft/stream/(?:message|msgappv2)/([^/]*)");

	/** The lowest version of a member that etcd accepts messages from. */
	private static final MinorVersion OLDEST = new MinorVersion(3, 0);

	/** The assumed version of a member that does not send one. */
	private static final MinorVersion UNKNOWN = new MinorVersion(2, 0);

	private final LogLimit limit;

	RaftRequests(LongSupplier nanos) {
		this.limit = new LogLimit(LogLimit.LINES_MAX, nanos);
	}

	HttpReply probe(PeerMember self, HttpQuery query) {
		return HttpReply.text(200, "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n");
	}

	HttpReply message(PeerMember self, HttpQuery query) {
		return reply(self, query, HttpReply.error(500, "error processing raft message"));
	}

	HttpReply snapshot(PeerMember self, HttpQuery query) {
		return reply(self, query,
				HttpReply.error(500, "failed to process raft message (cannot process message to mismatch member)"));
	}

	HttpReply stream(PeerMember self, HttpQuery query) {
		return reply(self, query, noStream(self, query.path())).with("X-Server-Version", self.version());
	}

	/**
	 * An etcd that was removed from its cluster stops when it receives the status 410.
	 */
	private static HttpReply noStream(PeerMember self, String path) {
		Matcher stream = STREAM.matcher(path);
		if (!stream.matches()) {
			return HttpReply.error(404, "invalid path");
		}
		try {
			long from = Long.parseUnsignedLong(stream.group(1), 16);
			return self.membership().removed().contains(from) ? HttpReply.error(410, "removed member")
					: HttpReply.error(404, "error sender not found");
		}
		catch (NumberFormatException ex) {
			return HttpReply.error(404, "invalid from");
		}
	}

	private HttpReply reply(PeerMember self, HttpQuery query, HttpReply sameCluster) {
		String mismatch = mismatch(self, query);
		HttpReply refusal = (mismatch != null) ? HttpReply.error(412, mismatch) : sameCluster;
		if (this.limit.admit() >= 0) {
			logger.warn("rejected a Raft message of an etcd, which cannot be a member of this cluster: "
					+ "remote-addr {}, error: {}", query.client(), refusal.body().toStringUtf8().strip());
		}
		return refusal.with(PeerMember.CLUSTER_ID, self.cluster());
	}

	private static @Nullable String mismatch(PeerMember self, HttpQuery query) {
		MinorVersion own = MinorVersion.parse(self.version());
		boolean newer = own != null && version(query, "x-min-cluster-version").compareTo(own) > 0;
		if (newer || version(query, "x-server-version").compareTo(OLDEST) < 0) {
			return "incompatible version";
		}
		return query.header("x-etcd-cluster-id").equals(self.cluster()) ? null : "cluster ID mismatch";
	}

	private static MinorVersion version(HttpQuery query, String header) {
		MinorVersion version = MinorVersion.parse(query.header(header));
		return (version != null) ? version : UNKNOWN;
	}

}

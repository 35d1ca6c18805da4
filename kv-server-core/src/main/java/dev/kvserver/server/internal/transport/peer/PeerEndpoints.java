package dev.kvserver.server.internal.transport.peer;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.extension.HttpHandler;
import dev.kvserver.server.extension.HttpQuery;
import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;
import dev.kvserver.server.internal.transport.http.Json;
import dev.kvserver.server.internal.transport.http.VersionRoute;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoints that an etcd uses on other members. An etcd cannot join this
 * cluster, so the responses are those of an etcd that belongs to another cluster. Callers
 * are not authenticated on this port, so lease requests are rejected.
 */
final class PeerEndpoints {

	private static final HttpReply NO_MEMBER = HttpReply.error(503, EtcdError.STOPPED.text());

	private static final HttpReply NO_LEASE = HttpReply.error(404, "lease not found");

	private final Supplier<@Nullable PeerMember> member;

	private final RaftRequests raft = new RaftRequests(System::nanoTime);

	/**
	 * The supplier is called for each request. It returns null while an engine is
	 * replaced.
	 */
	PeerEndpoints(Supplier<@Nullable PeerMember> member) {
		this.member = member;
	}

	List<HttpRoute> routes() {
		return List.of(HttpRoute.get("/version", handler(PeerEndpoints::version)),
				HttpRoute.get("/members", this::members), HttpRoute.any("/raft/probing", handler(this.raft::probe)),
				post("/raft", this.raft::message), post("/raft/snapshot", this.raft::snapshot),
				post("/leases", (self, query) -> NO_LEASE), post("/leases/internal", (self, query) -> NO_LEASE));
	}

	List<HttpTree> trees() {
		HttpRoute stream = HttpRoute.get("/raft/stream/", handler(this.raft::stream));
		return List.of(new HttpTree() {

			@Override
			public String prefix() {
				return stream.path();
			}

			@Override
			public HttpRoute find(String method, String path) {
				return method.equals(stream.method()) ? stream
						: HttpRoute.always(HttpReply.error(405, "Method Not Allowed").with("Allow", stream.method()));
			}

		});
	}

	private HttpRoute post(String path, BiFunction<PeerMember, HttpQuery, HttpReply> reply) {
		return new HttpRoute("POST", path, 0, handler(reply));
	}

	private HttpHandler handler(BiFunction<PeerMember, HttpQuery, HttpReply> reply) {
		return (query) -> {
			PeerMember self = this.member.get();
			return CompletableFuture.completedFuture((self != null) ? reply.apply(self, query) : NO_MEMBER);
		};
	}

	private static HttpReply version(PeerMember self, HttpQuery query) {
		String cluster = self.membership().version().now().toString();
		return new VersionRoute.Versions(self.version(), cluster, cluster).reply();
	}

	/**
	 * As in etcd, the list can be outdated, unless the caller needs the latest one. All
	 * responses of a running member contain its id.
	 */
	private CompletionStage<HttpReply> members(HttpQuery query) {
		PeerMember self = this.member.get();
		if (self == null) {
			return CompletableFuture.completedFuture(NO_MEMBER);
		}
		CompletionStage<HttpReply> reply = query.first("linearizable").equals("true") ? latestMembers(self)
				: CompletableFuture.completedFuture(members(self));
		String id = Long.toHexString(self.membership().memberId());
		return reply.thenApply((sent) -> sent.with(PeerMember.MEMBER_ID, id));
	}

	private static CompletionStage<HttpReply> latestMembers(PeerMember self) {
		CompletableFuture<HttpReply> reply = new CompletableFuture<>();
		self.barrier()
			.await(ReadBarrier.Reader.of(() -> reply.complete(members(self)), (failure) -> reply.complete(NO_MEMBER)));
		return reply;
	}

	/**
	 * A member that joins has temporary ids for the members until it has received the
	 * log.
	 */
	private static HttpReply members(PeerMember self) {
		if (!self.membership().isFounded()) {
			return NO_MEMBER;
		}
		return HttpReply
			.json(self.membership()
				.members(self.clientUrls())
				.stream()
				.map(PeerEndpoints::json)
				.collect(Collectors.joining(",", "[", "]\n")))
			.with(PeerMember.CLUSTER_ID, self.cluster());
	}

	private static String json(Member member) {
		StringBuilder json = new StringBuilder("{\"id\":").append(Long.toUnsignedString(member.getID()))
			.append(",\"peerURLs\":")
			.append(json(member.getPeerURLsList()));
		if (member.getIsLearner()) {
			json.append(",\"isLearner\":true");
		}
		if (!member.getName().isEmpty()) {
			json.append(",\"name\":").append(Json.quote(member.getName()));
		}
		if (member.getClientURLsCount() > 0) {
			json.append(",\"clientURLs\":").append(json(member.getClientURLsList()));
		}
		return json.append('}').toString();
	}

	private static String json(List<String> texts) {
		return texts.stream().map(Json::quote).collect(Collectors.joining(",", "[", "]"));
	}

}

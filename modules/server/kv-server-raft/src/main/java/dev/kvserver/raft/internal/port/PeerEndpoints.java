package dev.kvserver.raft.internal.port;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.transport.http.HttpHandler;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import dev.kvserver.server.internal.transport.http.HttpTree;
import dev.kvserver.server.internal.transport.http.Json;
import dev.kvserver.server.internal.transport.http.VersionRoute;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoints that an etcd uses on other members. An etcd cannot join this
 * cluster, so the endpoints respond like an etcd that belongs to another cluster. Callers
 * are not authenticated on this port, so lease requests are rejected.
 */
final class PeerEndpoints {

	private static final KvHttpResponse NO_MEMBER = KvHttpResponse.error(503, EtcdError.STOPPED.text());

	private static final KvHttpResponse NO_LEASE = KvHttpResponse.error(404, "lease not found");

	private final Supplier<@Nullable PeerMember> member;

	private final RaftRequests raft = new RaftRequests();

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
				post("/leases", (self, request) -> NO_LEASE), post("/leases/internal", (self, request) -> NO_LEASE));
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
				return method.equals(stream.method()) ? stream : HttpRoute
					.always(KvHttpResponse.error(405, "Method Not Allowed").with("Allow", stream.method()));
			}

		});
	}

	private HttpRoute post(String path, BiFunction<PeerMember, KvHttpRequest, KvHttpResponse> reply) {
		return new HttpRoute("POST", path, 0, handler(reply));
	}

	private HttpHandler handler(BiFunction<PeerMember, KvHttpRequest, KvHttpResponse> reply) {
		return (request) -> {
			PeerMember self = this.member.get();
			return CompletableFuture.completedFuture((self != null) ? reply.apply(self, request) : NO_MEMBER);
		};
	}

	private static KvHttpResponse version(PeerMember self, KvHttpRequest request) {
		String cluster = self.membership().version().now().toString();
		return new VersionRoute.Versions(self.version(), cluster, cluster).reply();
	}

	/**
	 * As in etcd, the list can be outdated, unless the caller needs the latest one. All
	 * responses of a running member contain its id.
	 */
	private CompletionStage<KvHttpResponse> members(KvHttpRequest request) {
		PeerMember self = this.member.get();
		if (self == null) {
			return CompletableFuture.completedFuture(NO_MEMBER);
		}
		CompletionStage<KvHttpResponse> reply = request.parameter("linearizable").equals("true") ? latestMembers(self)
				: CompletableFuture.completedFuture(members(self));
		String id = Long.toHexString(self.membership().memberId());
		return reply.thenApply((sent) -> sent.with(PeerMember.MEMBER_ID, id));
	}

	private static CompletionStage<KvHttpResponse> latestMembers(PeerMember self) {
		CompletableFuture<KvHttpResponse> reply = new CompletableFuture<>();
		self.barrier()
			.await(ReadBarrier.Reader.of(() -> reply.complete(members(self)), (failure) -> reply.complete(NO_MEMBER)));
		return reply;
	}

	/**
	 * Returns the member list. Fails on a joining member, which only has temporary member
	 * IDs until it has received the log.
	 */
	private static KvHttpResponse members(PeerMember self) {
		if (!self.membership().isBootstrapped()) {
			return NO_MEMBER;
		}
		return KvHttpResponse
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

package dev.kvserver.v2.internal;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import io.grpc.StatusRuntimeException;

/** The members, and the statistics that name the leader. */
final class ClusterEndpoint {

	private static final Gson GSON = new Gson();

	private static final int MAX_BODY_BYTES = 64 << 10;

	/** These are not measured, but clients expect the fields. */
	private static final Map<String, Object> FOLLOWER = Map.of("counts", Map.of("success", 0, "fail", 0), "latency",
			Map.of("current", 0, "average", 0, "standardDeviation", 0, "minimum", 0, "maximum", 0));

	private final KvHttpRequest request;

	private final UserCalls caller;

	ClusterEndpoint(KvHttpRequest request, UserCalls caller) {
		this.request = request;
		this.caller = caller;
	}

	KvHttpResponse machines() {
		Replies.requireMethod(this.request, "GET", "HEAD");
		return KvHttpResponse.text(200,
				list().flatMap((member) -> member.getClientURLsList().stream())
					.sorted()
					.collect(Collectors.joining(", ")));
	}

	KvHttpResponse members(String name) {
		Replies.requireMethod(this.request, "GET", "POST", "DELETE", "PUT");
		if (this.request.method().equals("GET")) {
			return switch (name) {
				case "" -> json(200, Map.of("members", list().map(ClusterEndpoint::fields).toList()));
				case "leader" -> json(200, fields(find(status().getLeader())));
				default -> throw error(404, "Not found");
			};
		}
		if (this.request.method().equals("POST")) {
			MemberAddRequest add = MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls()).build();
			return json(201, fields(this.caller.call(ClusterGrpc.getMemberAddMethod(), add).getMember()));
		}
		return name.isEmpty() ? KvHttpResponse.error(405, "Method Not Allowed") : change(name);
	}

	private KvHttpResponse change(String name) {
		try {
			long id = Long.parseUnsignedLong(name, 16);
			if (this.request.method().equals("PUT")) {
				this.caller.call(ClusterGrpc.getMemberUpdateMethod(),
						MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls()).build());
			}
			else {
				this.caller.call(ClusterGrpc.getMemberRemoveMethod(),
						MemberRemoveRequest.newBuilder().setID(id).build());
			}
			return new KvHttpResponse(204, Map.of(), ByteString.EMPTY);
		}
		catch (NumberFormatException | StatusRuntimeException ex) {
			if (ex instanceof StatusRuntimeException failure) {
				UserCalls.tolerate(failure, EtcdError.MEMBER_NOT_FOUND);
			}
			throw error(404, "No such member: " + name);
		}
	}

	KvHttpResponse selfStats(Instant start, Instant leaderStart, Instant now) {
		Replies.requireMethod(this.request, "GET");
		StatusResponse status = status();
		long id = status.getHeader().getMemberId();
		long millis = Math.max(0, Duration.between(leaderStart, now).toMillis());
		Map<String, String> leader = Map.of("leader",
				(status.getLeader() != 0) ? Long.toHexString(status.getLeader()) : "", "startTime",
				leaderStart.toString(), "uptime", BigDecimal.valueOf(millis, 3) + "s");
		return json(200,
				Map.of("name", find(id).getName(), "id", Long.toHexString(id), "state",
						(id == status.getLeader()) ? "StateLeader" : "StateFollower", "startTime", start.toString(),
						"leaderInfo", leader, "recvAppendRequestCnt", 0, "sendAppendRequestCnt", 0));
	}

	KvHttpResponse leaderStats() {
		Replies.requireMethod(this.request, "GET");
		StatusResponse status = status();
		if (status.getHeader().getMemberId() != status.getLeader()) {
			throw error(403, "not current leader");
		}
		Map<String, Object> followers = list().filter((member) -> member.getID() != status.getLeader())
			.collect(Collectors.toMap((member) -> Long.toHexString(member.getID()), (member) -> FOLLOWER));
		return json(200, Map.of("leader", Long.toHexString(status.getLeader()), "followers", followers));
	}

	private List<String> peerUrls() {
		if (!Form.type(this.request).equals("application/json")) {
			throw error(415, "Bad Content-Type " + Form.type(this.request) + ", accept application/json");
		}
		if (this.request.body().size() > MAX_BODY_BYTES) {
			throw error(413, "Request Entity Too Large");
		}
		try {
			JsonObject body = GSON.fromJson(this.request.body().toStringUtf8(), JsonObject.class);
			List<String> urls = body.getAsJsonArray("peerURLs")
				.asList()
				.stream()
				.map(JsonElement::getAsString)
				.toList();
			if (!urls.isEmpty()) {
				return urls;
			}
		}
		catch (RuntimeException ex) {
			// Malformed JSON is reported below.
		}
		throw error(400, "no valid URLs given");
	}

	private StatusResponse status() {
		return this.caller.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
	}

	private Stream<Member> list() {
		return this.caller.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
			.getMembersList()
			.stream();
	}

	private Member find(long id) {
		return list().filter((member) -> member.getID() == id)
			.findAny()
			.orElseThrow(() -> error(503, "During election"));
	}

	private static Map<String, Object> fields(Member member) {
		return Map.of("id", Long.toHexString(member.getID()), "name", member.getName(), "peerURLs",
				List.copyOf(member.getPeerURLsList()), "clientURLs", List.copyOf(member.getClientURLsList()));
	}

	/** The error for a call that has failed. */
	static V2Exception error(StatusRuntimeException failure) {
		if (UserCalls.isDenied(failure)) {
			return error(401, "Insufficient credentials");
		}
		if (UserCalls.is(failure, EtcdError.PEER_URL_EXISTS)) {
			return error(409, "membership: peerURL exists");
		}
		return error(UserCalls.is(failure, EtcdError.MEMBER_BAD_URLS) ? 400 : UserCalls.httpStatus(failure),
				UserCalls.text(failure));
	}

	private static V2Exception error(int status, String message) {
		return new V2Exception(json(status, Map.of("message", message)));
	}

	private static KvHttpResponse json(int status, Map<String, ?> fields) {
		return Replies.json(status, GSON.toJsonTree(new TreeMap<>(fields)));
	}

}

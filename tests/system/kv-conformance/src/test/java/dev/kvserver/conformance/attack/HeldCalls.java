package dev.kvserver.conformance.attack;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.conformance.attack.HeldState.Layer;
import dev.kvserver.conformance.attack.HeldState.Ports;
import dev.kvserver.conformance.attack.HeldState.Script;
import dev.kvserver.conformance.attack.HeldState.Variant;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.reflection.v1.ServerReflectionRequest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

/** The states of HTTP/2 streams. */
final class HeldCalls {

	/** A lock that is never released. */
	static final String LOCK = "lock";

	static final long WAITING_LEASE = 2;

	static final HeldState WATCH_WITH_HEADERS = open("watch with only headers", Http2Attacks.WATCH,
			(variant) -> new byte[0]);

	static final HeldState HEALTH_WATCH = ended("health watch of a large name", "/grpc.health.v1.Health/Watch",
			(variant) -> message(variant,
					HealthCheckRequest.newBuilder().setService("x".repeat(variant.bytes())).build()));

	static final HeldState INCOMPLETE_MESSAGE = open("incomplete message", Http2Attacks.RANGE,
			(variant) -> HeldConnections.incomplete(range(variant)));

	static final HeldState UNREAD_EVENTS = open("unread events", Http2Attacks.WATCH,
			(variant) -> message(variant, watch(ByteString.copyFromUtf8(AttackTests.LARGE), 1)))
		.unread();

	private static final String PEER = "/dev.kvserver.raft.Peer/";

	/** A field that no request has. */
	private static final int UNKNOWN = 15;

	private HeldCalls() {
	}

	/** Creates what the states need: a large value, and a lock that has an owner. */
	static void prepare(Connection connection) {
		ByteString name = ByteString.copyFromUtf8(LOCK);
		List<Call> calls = List.of(
				Call.of(KVGrpc.getPutMethod(),
						SmallHeapTests.put(AttackTests.LARGE, ByteString.copyFrom(new byte[1 << 20])).getRequestPut()),
				grant(1), grant(WAITING_LEASE),
				Call.of(LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(name).setLease(1).build()));
		calls.forEach((call) -> assertThat(connection.run(call).text()).isEmpty());
	}

	private static Call grant(long lease) {
		return Call.of(LeaseGrpc.getLeaseGrantMethod(),
				LeaseGrantRequest.newBuilder().setID(lease).setTTL(1_000_000).build());
	}

	/** The states of the client port. */
	static List<HeldState> all() {
		return Stream.of(beforeTheRequest(), afterTheRequest(), unread(), gateway()).flatMap(List::stream).toList();
	}

	private static List<HeldState> beforeTheRequest() {
		return List.of(WATCH_WITH_HEADERS.on(Ports.BOTH), INCOMPLETE_MESSAGE,
				open("unary call with only headers", Http2Attacks.RANGE, (variant) -> new byte[0]),
				open("only the length of a message", Http2Attacks.WATCH, (variant) -> Arrays.copyOf(range(variant), 5)),
				open("message without the end of the stream", Http2Attacks.RANGE, HeldCalls::range),
				open("expanding message without the end of the stream", Http2Attacks.TXN,
						(variant) -> message(variant, compares(variant))),
				withHeaders("large metadata",
						(variant) -> List.of("large",
								"x".repeat(Math.min(variant.bytes(), HeldConnections.MAX_HEAD_BYTES)))),
				withHeaders("many fields of metadata",
						(variant) -> Collections.nCopies(2 * Math.min(variant.bytes() / 34, 1_700), "x")),
				withHeaders("distant deadline", (variant) -> List.of("grpc-timeout", "9H")));
	}

	private static List<HeldState> afterTheRequest() {
		ByteString name = ByteString.copyFromUtf8(LOCK);
		LockRequest lock = LockRequest.newBuilder().setName(name).setLease(WAITING_LEASE).build();
		return List.of(HEALTH_WATCH,
				ended("health watch with unknown fields", "/grpc.health.v1.Health/Watch",
						(variant) -> message(variant, expanding(variant, HealthCheckRequest.getDefaultInstance()))),
				open("watcher of a large key", Http2Attacks.WATCH,
						(variant) -> message(variant, watch(large(variant), 0))),
				open("many watchers", Http2Attacks.WATCH, (variant) -> repeated(variant, watch(name, 0))),
				ended("waiting lock", "/v3lockpb.Lock/Lock", (variant) -> message(variant, expanding(variant, lock))),
				ended("waiting campaign", "/v3electionpb.Election/Campaign",
						(variant) -> message(variant,
								expanding(variant,
										CampaignRequest.newBuilder().setName(name).setLease(WAITING_LEASE).build()))),
				ended("observer of a large name", "/v3electionpb.Election/Observe",
						(variant) -> message(variant, LeaderRequest.newBuilder().setName(large(variant)).build())),
				ended("expanding transaction", Http2Attacks.TXN, (variant) -> message(variant, compares(variant))),
				ended("login", "/etcdserverpb.Auth/Authenticate", (variant) -> message(variant,
						AuthenticateRequest.newBuilder().setName("root").setPasswordBytes(large(variant)).build())));
	}

	private static List<HeldState> unread() {
		ByteString key = ByteString.copyFromUtf8(AttackTests.LARGE);
		RangeRequest range = RangeRequest.newBuilder().setKey(key).build();
		String reflection = "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo";
		return Stream.of(ended("unread range", Http2Attacks.RANGE, (variant) -> message(variant, range)),
				ended("unread stream of a range", "/etcdserverpb.KV/RangeStream", (variant) -> message(variant, range)),
				ended("unread transaction", Http2Attacks.TXN, (variant) -> message(variant,
						TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range)).build())),
				ended("unread error", Http2Attacks.RANGE,
						(variant) -> message(variant, RangeRequest.getDefaultInstance())),
				ended("unread snapshot", "/etcdserverpb.Maintenance/Snapshot",
						(variant) -> message(variant, SnapshotRequest.getDefaultInstance())),
				UNREAD_EVENTS,
				open("unread responses of a watch", Http2Attacks.WATCH, (variant) -> repeated(variant, watch(key, 0))),
				open("unread keep-alives", "/etcdserverpb.Lease/LeaseKeepAlive",
						(variant) -> repeated(variant,
								LeaseKeepAliveRequest.newBuilder().setID(WAITING_LEASE).build())),
				open("unread reflection", reflection, (variant) -> repeated(variant,
						ServerReflectionRequest.newBuilder().setFileContainingSymbol("etcdserverpb.KV").build())),
				open("unread echo of reflection", reflection, (variant) -> message(variant,
						ServerReflectionRequest.newBuilder().setHostBytes(large(variant)).setListServices("").build())))
			.map(HeldState::unread)
			.toList();
	}

	private static List<HeldState> gateway() {
		return List.of(request("gateway stream with only headers", "/v3/watch", (variant) -> "", false),
				request("gateway stream with a watcher", "/v3/watch", HeldConnections::watch, false),
				request("gateway stream with an incomplete message", "/v3/watch",
						(variant) -> HeldConnections.watch(variant).replace("}", ""), false),
				request("gateway stream with an incomplete body", "/v3/kv/range", HeldConnections::watch, false),
				request("gateway stream with unread events", "/v3/watch", (variant) -> HeldConnections.history(), false)
					.unread(),
				request("gateway stream with an unread range", "/v3/kv/range", (variant) -> "{\"key\":\"bGFyZ2U=\"}",
						true)
					.unread());
	}

	/**
	 * The states of the peer port. Anyone who reaches it can learn the ids. Half of the
	 * calls claim to be from the same member, the others each from a new one.
	 * @param ids a response of the member
	 */
	static List<HeldState> ofPeers(ResponseHeader ids) {
		byte[] probe = Frames.delimited(Arrays.copyOf(new byte[] { 10 }, 9));
		return List.of(peer("stream of a member", "Messages", ids, (variant) -> probe),
				peer("incomplete message of a member", "Messages", ids,
						(variant) -> HeldConnections.incomplete(Frames.delimited(new byte[8 * variant.bytes()]))),
				peer("unread probes of a member", "Messages", ids, (variant) -> repeated(variant, probe)).unread(),
				peer("unread snapshot for a member", "Snapshot", ids, (variant) -> Frames.delimited(new byte[0]))
					.unread());
	}

	private static HeldState peer(String name, String method, ResponseHeader ids, Function<Variant, byte[]> body) {
		IntFunction<byte[]> head = (stream) -> Frames.head(PEER + method, "x-etcd-cluster-id",
				Long.toHexString(ids.getClusterId()), "x-kv-build", Build.CURRENT.encode(), "x-raft-to",
				Long.toHexString(ids.getMemberId()), "x-server-from",
				Integer.toHexString((stream % 4 == 1) ? 1 : stream));
		return new HeldState(name, Ports.PEER, Layer.CALL, true,
				(variant) -> new Script(head, body.apply(variant), false));
	}

	/** A call that the client does not half-close. */
	private static HeldState open(String name, String path, Function<Variant, byte[]> body) {
		return call(name, (variant) -> script(variant, path, List.of(), body.apply(variant), false));
	}

	private static HeldState ended(String name, String path, Function<Variant, byte[]> body) {
		return call(name, (variant) -> script(variant, path, List.of(), body.apply(variant), true));
	}

	private static HeldState withHeaders(String name, Function<Variant, List<String>> fields) {
		return call(name, (variant) -> script(variant, Http2Attacks.WATCH, fields.apply(variant), new byte[0], false));
	}

	private static HeldState call(String name, Function<Variant, Script> script) {
		return new HeldState(name, Ports.CLIENT, Layer.CALL, true, script);
	}

	static Script script(Variant variant, String path, List<String> more, byte[] body, boolean ends) {
		List<String> fields = new ArrayList<>(more);
		if (variant.gzip()) {
			fields.addAll(List.of("grpc-encoding", "gzip"));
		}
		if (!variant.token().isEmpty()) {
			fields.addAll(List.of("token", variant.token()));
		}
		byte[] head = Frames.head(path, fields.toArray(String[]::new));
		return new Script((stream) -> head, body, ends);
	}

	private static HeldState request(String name, String path, Function<Variant, String> json, boolean ends) {
		return new HeldState(name, Ports.CLIENT, Layer.REQUEST, true, (variant) -> {
			byte[] head = Frames.block(":method", "POST", ":scheme", "https", ":path", path, ":authority", "test",
					variant.token().isEmpty() ? "a" : "authorization", variant.token());
			return new Script((stream) -> head, Http1Attacks.bytes(json.apply(variant)), ends);
		});
	}

	static byte[] message(Variant variant, Message message) {
		if (!variant.gzip()) {
			return Frames.delimited(message.toByteArray());
		}
		byte[] delimited = Frames.delimited(Http2Attacks.gzip(message.toByteArray(), 1));
		delimited[0] = 1;
		return delimited;
	}

	static byte[] repeated(Variant variant, Message message) {
		return repeated(variant, message(variant, message));
	}

	private static byte[] repeated(Variant variant, byte[] message) {
		return Http1Attacks.bytes(new String(message, ISO_8859_1).repeat(1 + variant.bytes() / message.length));
	}

	private static ByteString large(Variant variant) {
		return ByteString.copyFromUtf8("x".repeat(variant.bytes()));
	}

	private static byte[] range(Variant variant) {
		return message(variant, RangeRequest.newBuilder().setKey(large(variant)).build());
	}

	private static WatchRequest watch(ByteString key, long revision) {
		return WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setStartRevision(revision))
			.build();
	}

	/** Each two bytes become an object when they are parsed. */
	private static TxnRequest compares(Variant variant) {
		return TxnRequest.newBuilder()
			.addAllCompare(Collections.nCopies(variant.bytes() / 2, Compare.getDefaultInstance()))
			.build();
	}

	/** Adds empty groups. Each two bytes become objects when they are parsed. */
	private static Message expanding(Variant variant, Message message) {
		UnknownFieldSet.Field.Builder groups = UnknownFieldSet.Field.newBuilder();
		for (int i = 0; i < variant.bytes() / 2; i++) {
			groups.addGroup(UnknownFieldSet.getDefaultInstance());
		}
		return message.toBuilder()
			.setUnknownFields(UnknownFieldSet.newBuilder().addField(UNKNOWN, groups.build()).build())
			.build();
	}

}

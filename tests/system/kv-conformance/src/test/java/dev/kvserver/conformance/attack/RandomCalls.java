package dev.kvserver.conformance.attack;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

import com.google.api.AnnotationsProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.conformance.attack.HeldState.Layer;
import dev.kvserver.conformance.attack.HeldState.Ports;
import dev.kvserver.conformance.attack.HeldState.Script;
import dev.kvserver.conformance.attack.HeldState.Variant;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;

import static java.util.Objects.requireNonNull;

/**
 * Combines a protocol, a kind of call and a kind of padding at random. The calls need the
 * data of {@link HeldCalls#prepare}. Most of their writes pass the log, but change
 * nothing, so that the store stays small.
 */
final class RandomCalls {

	private static final String LARGE = "\"" + HeldConnections.base64(AttackTests.LARGE) + "\"";

	private static final String LOCK = "{\"name\":\"%s\",\"lease\":%d}"
		.formatted(HeldConnections.base64(HeldCalls.LOCK), HeldCalls.WAITING_LEASE);

	private static final String ELECTION = "{\"name\":\"" + HeldConnections.base64(HeldCalls.LOCK) + "\"}";

	/** A field that no request has. */
	private static final int UNKNOWN = 99;

	private static final List<Rpc> RPCS = List.of(new Rpc(KVGrpc.getRangeMethod(), "{\"key\":\"YQ==\"}"),
			new Rpc(KVGrpc.getRangeMethod(), "{\"key\":" + LARGE + "}"), new Rpc(KVGrpc.getRangeMethod(), "{}"),
			new Rpc(KVGrpc.getPutMethod(), "{\"key\":\"YQ==\",\"lease\":404}"),
			new Rpc(KVGrpc.getDeleteRangeMethod(), "{\"key\":\"YQ==\"}"),
			new Rpc(KVGrpc.getTxnMethod(), "{\"failure\":[{\"request_put\":{\"key\":\"YQ==\"}}]}"),
			new Rpc(KVGrpc.getTxnMethod(), "{\"success\":["
					+ String.join(",", Collections.nCopies(100, "{\"request_range\":{\"key\":\"YQ==\"}}")) + "]}"),
			new Rpc(WatchGrpc.getWatchMethod(), "{\"create_request\":{\"key\":\"YQ==\"}}"),
			new Rpc(WatchGrpc.getWatchMethod(), HeldConnections.history()),
			new Rpc(LeaseGrpc.getLeaseGrantMethod(), "{\"ID\":1,\"TTL\":60}"),
			new Rpc(LeaseGrpc.getLeaseKeepAliveMethod(), "{\"ID\":1}"), new Rpc(LockGrpc.getLockMethod(), LOCK),
			new Rpc(ElectionGrpc.getCampaignMethod(), LOCK), new Rpc(ElectionGrpc.getObserveMethod(), ELECTION),
			new Rpc(ElectionGrpc.getLeaderMethod(), ELECTION), new Rpc(MaintenanceGrpc.getSnapshotMethod(), "{}"),
			new Rpc(MaintenanceGrpc.getStatusMethod(), "{}"), new Rpc(MaintenanceGrpc.getHashKVMethod(), "{}"),
			new Rpc(ClusterGrpc.getMemberListMethod(), "{}"),
			new Rpc(AuthGrpc.getAuthenticateMethod(), "{\"name\":\"root\",\"password\":\"wrong\"}"),
			new Rpc(HealthGrpc.getWatchMethod(), "{}"),
			new Rpc(KVGrpc.getRangeStreamMethod(), "{\"key\":" + LARGE + "}"));

	private static final List<Request> V2 = List.of(new Request("GET", "/v2/keys/a?", ""),
			new Request("GET", "/v2/keys/a?wait=true", ""), new Request("GET", "/v2/keys/a?wait=true&stream=true", ""),
			new Request("PUT", "/v2/keys/a?prevExist=true", "value=b"), new Request("GET", "/v2/members?", ""));

	private static final List<Request> CONSOLE = List.of(new Request("GET", "/console/", ""),
			new Request("POST", "/console/api/inspect/overview", "{}"),
			new Request("POST", "/console/api/inspect/search", "{}"),
			new Request("POST", "/console/api/kv/range", "{\"key\":" + LARGE + "}"),
			new Request("POST", "/console/api/watch", HeldConnections.history()),
			new Request("POST", "/console/api/maintenance/snapshot", "{}"));

	private static final List<Request> ENDPOINTS = List.of(new Request("GET", "/health", ""),
			new Request("GET", "/metrics", ""), new Request("GET", "/version", ""));

	private RandomCalls() {
	}

	static HeldState next(SplittableRandom random) {
		Rpc rpc = any(RPCS, random);
		Padding padding = any(List.of(Padding.values()), random);
		// One call in eight is for a method or a path that does not exist.
		String typo = (random.nextInt(8) == 0) ? "x" : "";
		boolean ends = random.nextInt(4) > 0;
		Request json = new Request("POST", rpc.httpPath() + typo, rpc.json());
		HeldState state = switch (random.nextInt(10)) {
			case 0, 1, 2 -> grpc(rpc, typo, padding, ends);
			case 3, 4, 5 -> http(json, padding, ends, random);
			case 6 -> webSocket(json, padding, ends);
			case 7 -> http(any(V2, random), padding, ends, random);
			case 8 -> http(any(CONSOLE, random), padding, ends, random);
			default -> http(any(random.nextBoolean() ? ENDPOINTS : V2, random), padding, ends, random);
		};
		return (random.nextInt(3) == 0) ? state.unread() : state;
	}

	static <T> T any(List<T> choices, SplittableRandom random) {
		return choices.get(random.nextInt(choices.size()));
	}

	private static HeldState grpc(Rpc rpc, String typo, Padding padding, boolean ends) {
		String path = "/" + rpc.method().getFullMethodName() + typo;
		return new HeldState(name("gRPC " + path, padding, ends), Ports.BOTH, Layer.CALL, true, (variant) -> {
			Message.Builder request = rpc.request().toBuilder();
			if (padding == Padding.FIELD) {
				request.setUnknownFields(UnknownFieldSet.newBuilder()
					.addField(UNKNOWN,
							UnknownFieldSet.Field.newBuilder()
								.addLengthDelimited(ByteString.copyFrom(new byte[variant.bytes()]))
								.build())
					.build());
			}
			byte[] body = (padding == Padding.AFTER) ? HeldCalls.repeated(variant, request.build())
					: HeldCalls.message(variant, request.build());
			return HeldCalls.script(variant, path, padding.headers(variant), body, ends);
		});
	}

	private static HeldState http(Request request, Padding padding, boolean ends, SplittableRandom random) {
		return (random.nextInt(3) == 0) ? http2(request, padding, ends)
				: http1(request, padding, ends, any(List.of(1, 1, 1, 5), random));
	}

	private static HeldState http2(Request request, Padding padding, boolean ends) {
		return new HeldState(name("HTTP/2 " + request, padding, ends), Ports.CLIENT, Layer.REQUEST, true, (variant) -> {
			List<String> fields = new ArrayList<>(List.of(":method", request.method(), ":scheme", "https", ":path",
					request.target(), ":authority", "localhost"));
			fields.addAll(request.headers(padding, variant));
			byte[] head = Frames.block(fields.toArray(String[]::new));
			return new Script((stream) -> head, Http1Attacks.bytes(request.body(padding, variant)), ends);
		});
	}

	/** A body that does not end has one chunk. Several requests are pipelined. */
	private static HeldState http1(Request request, Padding padding, boolean ends, int requests) {
		String name = name(requests + " times HTTP/1 " + request, padding, ends);
		return new HeldState(name, Ports.BOTH, Layer.HTTP1, true, (variant) -> {
			String body = request.body(padding, variant);
			String rest = ends ? "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body)
					: "Transfer-Encoding: chunked\r\n\r\n%x\r\n%s \r\n".formatted(body.length() + 1, body);
			String whole = head(request.method(), request, padding, variant) + rest;
			return new Script(Http1Attacks.bytes(whole.repeat(ends ? requests : 1)));
		});
	}

	private static HeldState webSocket(Request request, Padding padding, boolean ends) {
		return new HeldState(name("WebSocket " + request, padding, ends), Ports.CLIENT, Layer.HTTP1, true,
				(variant) -> {
					String upgrade = Http1Attacks.UPGRADE.substring(Http1Attacks.UPGRADE.indexOf("Connection:"));
					return new Script(HeldConnections.webSocket(head("GET", request, padding, variant) + upgrade, ends,
							request.body(padding, variant)));
				});
	}

	private static String head(String method, Request request, Padding padding, Variant variant) {
		StringBuilder head = new StringBuilder(method + " " + request.target() + " HTTP/1.1\r\nHost: localhost\r\n");
		List<String> fields = request.headers(padding, variant);
		for (int i = 0; i < fields.size(); i += 2) {
			head.append(fields.get(i)).append(": ").append(fields.get(i + 1)).append("\r\n");
		}
		return head.toString();
	}

	private static String name(String call, Padding padding, boolean ends) {
		return call + ", padding " + padding + (ends ? "" : ", without an end");
	}

	/** Where a request has the bytes of its {@link Variant}. */
	private enum Padding {

		NONE, HEADER,

		/** A field that the request does not have. */
		FIELD,

		/** Spaces after the body, or further gRPC messages. */
		AFTER;

		List<String> headers(Variant variant) {
			return (this != HEADER) ? List.of()
					: List.of("padding", "x".repeat(Math.min(variant.bytes(), HeldConnections.MAX_HEAD_BYTES)));
		}

	}

	private record Rpc(MethodDescriptor<?, ?> method, String json) {

		Message request() {
			var marshaller = (MethodDescriptor.PrototypeMarshaller<?>) this.method.getRequestMarshaller();
			Message.Builder request = ((Message) requireNonNull(marshaller.getMessagePrototype())).toBuilder();
			try {
				JsonFormat.parser().merge(this.json, request);
			}
			catch (InvalidProtocolBufferException ex) {
				throw new UncheckedIOException(ex);
			}
			return request.build();
		}

		/** A method that the gateway does not offer gets a path that does not exist. */
		String httpPath() {
			Descriptors.MethodDescriptor schema = ((ProtoMethodDescriptorSupplier) requireNonNull(
					this.method.getSchemaDescriptor()))
				.getMethodDescriptor();
			String path = schema.getOptions().getExtension(AnnotationsProto.http).getPost();
			return path.isEmpty() ? "/v3/none" : path;
		}

	}

	/** An HTTP request, whose body is JSON, a form, or empty. */
	private record Request(String method, String target, String body) {

		private boolean isJson() {
			return this.body.startsWith("{");
		}

		List<String> headers(Padding padding, Variant variant) {
			List<String> fields = new ArrayList<>(padding.headers(variant));
			fields.addAll(List.of("content-type", isJson() ? "application/json" : "application/x-www-form-urlencoded"));
			if (!variant.token().isEmpty()) {
				fields.addAll(List.of("authorization", this.target.startsWith("/v2/")
						? "Basic " + HeldConnections.base64("root:secret") : variant.token()));
			}
			return fields;
		}

		String body(Padding padding, Variant variant) {
			return switch (padding) {
				case NONE, HEADER -> this.body;
				case FIELD -> isJson() ? HeldConnections.padded(this.body, variant)
						: this.body + "&padding=" + "x".repeat(variant.bytes());
				case AFTER -> this.body + " ".repeat(variant.bytes());
			};
		}

		@Override
		public String toString() {
			return this.method + " " + this.target;
		}

	}

}

package dev.kvserver.server.internal.transport.gateway;

import java.util.Map;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;
import io.grpc.Status;

/** Creates the responses of the gateway. */
final class GatewayReplies {

	private static final ImmutableMap<String, String> HEADERS = ImmutableMap.of("Content-Type", "application/json",
			"Grpc-Metadata-Content-Type", "application/grpc");

	private GatewayReplies() {
	}

	/** The response of a stream that ended without messages. */
	static KvHttpResponse empty() {
		return new KvHttpResponse(200, Map.of(), ByteString.EMPTY, new HttpStream() {

			@Override
			public void start(HttpSink sink) {
				sink.end();
			}

			@Override
			public void ready() {
				// There is nothing to send.
			}

			@Override
			public void abandon() {
				// There is nothing to cancel.
			}

		});
	}

	static KvHttpResponse stream(HttpStream stream) {
		return new KvHttpResponse(200, HEADERS, ByteString.EMPTY, stream);
	}

	static KvHttpResponse ok(ByteString json) {
		return new KvHttpResponse(200, HEADERS, json);
	}

	/** Converts the status of a call to a response (etcd-contract section 4.2). */
	static KvHttpResponse error(Status status) {
		KvHttpResponse reply = new KvHttpResponse(httpStatus(status.getCode()),
				Map.of("Content-Type", "application/json"), ByteString.copyFromUtf8(json(status)));
		return (status.getCode() == Status.Code.UNAUTHENTICATED) ? reply.with("WWW-Authenticate", text(status)) : reply;
	}

	/** Converts a status to a JSON object. */
	static String json(Status status) {
		return "{\"code\":" + status.getCode().value() + ",\"message\":" + new JsonPrimitive(text(status)) + '}';
	}

	private static String text(Status status) {
		return Strings.nullToEmpty(status.getDescription());
	}

	static int httpStatus(Status.Code code) {
		return switch (code) {
			case OK -> 200;
			case CANCELLED -> 499;
			case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
			case UNAUTHENTICATED -> 401;
			case PERMISSION_DENIED -> 403;
			case NOT_FOUND -> 404;
			case ALREADY_EXISTS, ABORTED -> 409;
			case RESOURCE_EXHAUSTED -> 429;
			case UNIMPLEMENTED -> 501;
			case UNAVAILABLE -> 503;
			case DEADLINE_EXCEEDED -> 504;
			case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
		};
	}

}

package dev.kvserver.server.internal.transport.gateway;

import java.util.Map;

import com.google.common.base.Strings;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;
import io.grpc.Status;

/** Converts the status of a call to an HTTP response (etcd-contract section 4.2). */
final class GatewayErrors {

	private GatewayErrors() {
	}

	static KvHttpResponse reply(Status status) {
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

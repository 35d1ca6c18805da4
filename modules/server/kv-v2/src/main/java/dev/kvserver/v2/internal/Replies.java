package dev.kvserver.v2.internal;

import java.util.List;
import java.util.Map;

import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import org.jspecify.annotations.Nullable;

/** What the responses of all endpoints share. */
final class Replies {

	static final String INDEX = "X-Etcd-Index";

	private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

	private Replies() {
	}

	static KvHttpResponse json(int status, JsonElement body) {
		return new KvHttpResponse(status, JSON, ByteString.copyFromUtf8(body + "\n"));
	}

	/** A successful response of the keys API. */
	static KvHttpResponse keys(int status, ResponseHeader header, @Nullable HttpStream stream) {
		String index = Long.toString(header.getRevision());
		return new KvHttpResponse(status, JSON, ByteString.EMPTY, stream).with(INDEX, index)
			.with("X-Raft-Index", index)
			.with("X-Raft-Term", Long.toString(header.getRaftTerm()));
	}

	static void requireMethod(KvHttpRequest request, String... methods) {
		if (!List.of(methods).contains(request.method())) {
			throw new V2Exception(
					KvHttpResponse.error(405, "Method Not Allowed").with("Allow", String.join(",", methods)));
		}
	}

}

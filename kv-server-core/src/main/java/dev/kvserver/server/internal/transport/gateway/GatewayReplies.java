package dev.kvserver.server.internal.transport.gateway;

import java.util.Map;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;

/** Creates successful responses. */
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

}

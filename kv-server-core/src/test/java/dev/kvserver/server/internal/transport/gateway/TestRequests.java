package dev.kvserver.server.internal.transport.gateway;

import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.transport.http.AccountedBody;

import static java.util.Objects.requireNonNull;

/** Requests as a connection passes them to a route. */
public final class TestRequests {

	private TestRequests() {
	}

	public static ReceivedRequest post(String path, Map<String, List<String>> headers, ByteString body) {
		MemoryAccount account = new ClientMemoryLimiter(1L << 30, 0, () -> false).newLoop(Runnable::run, () -> true)
			.connect("client", () -> {
			});
		return new ReceivedRequest("POST", path, Map.of(), headers, body,
				new AccountedBody(HttpBody.of(body), requireNonNull(account)), null, path);
	}

}

package dev.kvserver.server.internal.shared.extension;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request as the server's routes see it. A streaming route reads {@code content} while
 * it arrives, and gets an empty {@code body}.
 */
public record ReceivedRequest(String method, String path, Map<String, List<String>> parameters,
		Map<String, List<String>> headers, ByteString body, HttpBody content, @Nullable SocketAddress remoteAddress,
		String target) implements KvHttpRequest {

	/**
	 * Creates a complete request without a remote address, whose target is its path.
	 */
	public ReceivedRequest(String method, String path, Map<String, List<String>> parameters,
			Map<String, List<String>> headers, ByteString body) {
		this(method, path, parameters, headers, body, HttpBody.of(body), null, path);
	}

	/** The same request without a body. */
	public ReceivedRequest withoutBody() {
		return new ReceivedRequest(this.method, this.path, this.parameters, this.headers, ByteString.EMPTY,
				HttpBody.of(ByteString.EMPTY), this.remoteAddress, this.target);
	}

}

package dev.kvserver.fuzz;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import com.google.api.AnnotationsProto;
import com.google.common.primitives.Bytes;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import org.junit.jupiter.api.Test;

/** HTTP/1, WebSockets, and the JSON of all services. */
class GatewayFuzzTests extends ClientPortTarget {

	/** Stands for the length of the body, so that mutations can change it. */
	private static final String LENGTH = "$L";

	private static final String KEY = Base64.getEncoder().encodeToString(Samples.KEY.toByteArray());

	private static final String GET = "{\"key\":\"" + KEY + "\"}";

	@Override
	protected void read(byte[] input) throws IOException {
		super.read(withLength(input));
	}

	@Override
	protected List<byte[]> seeds() throws IOException {
		List<byte[]> seeds = new ArrayList<>();
		for (MethodDescriptor method : Samples.methods()) {
			String path = method.getOptions().getExtension(AnnotationsProto.http).getPost();
			for (Message request : Samples.of(method.getInputType())) {
				seeds.add(post(path, JsonFormat.printer().omittingInsignificantWhitespace().print(request)));
			}
		}
		for (String path : List.of("/version", "/health?serializable=true&exclude=NO%53PACE", "/readyz?verbose")) {
			seeds.add(request("GET " + path, "", "Origin: http://localhost", "Accept-Encoding: gzip"));
		}
		seeds.add(post("/v3/kv/range", "{\"key\":\"\\u0059Q\",\"limit\":1.0e1,\"sort_order\":2,\"a\":[null,{}]}"));
		seeds.add(request("POST /v3/kv/range", "%x\r\n%s\r\n0\r\n\r\n".formatted(GET.length(), GET),
				"Transfer-Encoding: chunked", "Expect: 100-continue", "Grpc-Timeout: 5S", "Grpc-Metadata-A-Bin: YQ",
				"Authorization: a.1"));
		seeds.add(webSocket());
		return seeds;
	}

	@Test
	void seedsReachTheStore() throws IOException {
		assertResponse(withLength(post("/v3/kv/range", GET)), KEY);
		assertResponse(webSocket(), "\"created\"");
	}

	private static byte[] webSocket() {
		String watch = "{\"create_request\":" + GET + "}";
		byte[] textFrame = { (byte) 0x81, (byte) (0x80 | watch.length()), 0, 0, 0, 0 };
		return Parts
			.join(List.of(
					request("GET /v3/watch", "", "Connection: Upgrade", "Upgrade: websocket",
							"Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="),
					Bytes.concat(textFrame, Parts.bytes(watch))));
	}

	private static byte[] post(String path, String json) {
		return request("POST " + path, json, "Content-Length: " + LENGTH);
	}

	private static byte[] request(String line, String body, String... headers) {
		return Parts
			.bytes(line + " HTTP/1.1\r\nHost: localhost\r\n" + String.join("\r\n", headers) + "\r\n\r\n" + body);
	}

	private static byte[] withLength(byte[] input) {
		String text = Parts.text(input);
		return Parts.bytes(text.replace(LENGTH, Integer.toString(text.length() - text.indexOf("\r\n\r\n") - 4)));
	}

}

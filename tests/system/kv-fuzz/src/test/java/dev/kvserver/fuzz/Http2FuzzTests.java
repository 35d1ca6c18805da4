package dev.kvserver.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import dev.kvserver.api.internal.Requests;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import org.junit.jupiter.api.Test;

/** HTTP/2, HPACK, gRPC's framing, and the requests of all services. */
class Http2FuzzTests extends ClientPortTarget {

	private static final String RANGE = "/etcdserverpb.KV/Range";

	private static final byte[] GET = Requests.range(Samples.KEY).toByteArray();

	@Override
	protected void read(byte[] input) throws IOException {
		super.read(afterPreface(input));
	}

	@Override
	protected List<byte[]> seeds() throws Exception {
		List<byte[]> seeds = new ArrayList<>();
		for (MethodDescriptor method : Samples.methods()) {
			for (Message request : Samples.of(method.getInputType())) {
				Http2Headers headers = grpc("/" + method.getService().getFullName() + "/" + method.getName());
				seeds.add(call(headers, message(0, request.toByteArray())));
			}
		}
		seeds.add(call(grpc(RANGE).add("grpc-encoding", "gzip"), message(1, gzip(GET))));
		seeds.add(call(grpc(RANGE).add("grpc-timeout", "5S").add("token", "a.1").add("a-bin", "YQ"), message(0, GET)));
		seeds.add(call(grpc("/v3/kv/range").set("content-type", "application/json").add("content-length", "14"),
				Parts.bytes("{\"key\":\"YQ==\"}")));
		seeds.add(otherFrames());
		// Jazzer's inputs only slowly grow beyond the largest seed.
		seeds.add(call(grpc("/etcdserverpb.KV/Put"),
				message(0, Requests.put(Samples.KEY, ByteString.copyFrom(new byte[16_000]), 0).toByteArray())));
		return seeds;
	}

	@Test
	void seedsReachTheStore() throws Exception {
		assertResponse(afterPreface(call(grpc(RANGE), message(0, GET))), Samples.KEY.toStringUtf8());
	}

	/** Two streams, with a small window, Huffman's code and the dynamic table. */
	private static byte[] otherFrames() throws Http2Exception {
		Http2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, true, 16, 0);
		byte[] first = Bytes.concat(frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] { 0, 4, 0, 0, 0, 9 }),
				frame(Http2FrameTypes.HEADERS, Http2Flags.PRIORITY | Http2Flags.PADDED, 1, new byte[6]),
				frame(Http2FrameTypes.CONTINUATION, Http2Flags.END_HEADERS, 1, encode(encoder, grpc(RANGE))),
				frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 3, encode(encoder, grpc(RANGE))),
				frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 1, message(0, GET)));
		byte[] second = Bytes.concat(frame(Http2FrameTypes.WINDOW_UPDATE, 0, 1, Ints.toByteArray(20)),
				frame(Http2FrameTypes.PRIORITY, 0, 3, new byte[5]),
				frame(Http2FrameTypes.RST_STREAM, 0, 3, new byte[4]), frame(Http2FrameTypes.PING, 0, 0, new byte[8]),
				frame(Http2FrameTypes.GO_AWAY, 0, 0, new byte[8]));
		return Parts.join(List.of(first, second));
	}

	private static byte[] afterPreface(byte[] frames) {
		return Bytes.concat(Parts.bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
				frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]), frames);
	}

	private static Http2Headers grpc(String path) {
		return new DefaultHttp2Headers().method("POST")
			.scheme("http")
			.authority("localhost")
			.path(path)
			.add("content-type", "application/grpc");
	}

	private static byte[] call(Http2Headers headers, byte[] body) throws Http2Exception {
		byte[] block = encode(new DefaultHttp2HeadersEncoder(), headers);
		return Bytes.concat(frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, block),
				frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 1, body));
	}

	private static byte[] encode(Http2HeadersEncoder encoder, Http2Headers headers) throws Http2Exception {
		ByteBuf block = Unpooled.buffer();
		encoder.encodeHeaders(1, headers, block);
		return ByteBufUtil.getBytes(block);
	}

	private static byte[] frame(int type, int flags, int stream, byte[] payload) {
		return Bytes.concat(Ints.toByteArray((payload.length << 8) | type), new byte[] { (byte) flags },
				Ints.toByteArray(stream), payload);
	}

	private static byte[] message(int flags, byte[] content) {
		return Bytes.concat(new byte[] { (byte) flags }, Ints.toByteArray(content.length), content);
	}

	private static byte[] gzip(byte[] content) throws IOException {
		ByteArrayOutputStream compressed = new ByteArrayOutputStream();
		try (OutputStream out = new GZIPOutputStream(compressed)) {
			out.write(content);
		}
		return compressed.toByteArray();
	}

}

package dev.kvserver.conformance.attack;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * A unary call with a header of arbitrary bytes, which gRPC's client does not support. It
 * uses a connection of its own.
 */
public final class RawCall {

	private static final int STREAM = 1;

	private static final int TIMEOUT_MILLISECONDS = 20_000;

	private RawCall() {
	}

	/**
	 * Makes the call and blocks until it ends.
	 * @param connection a connection to the same server
	 * @param call the call
	 * @param header the name of the header
	 * @param value the value of the header
	 * @return the outcome, without the response
	 */
	public static Outcome run(Connection connection, Call call, String header, byte[] value) {
		Frames frames = Frames.preface()
			.call(STREAM, "/" + call.method().getFullMethodName(), header, new String(value, ISO_8859_1))
			.message(STREAM, false, call.request().toByteArray());
		int port = Integer.parseInt(connection.channel().authority().replaceFirst(".*:", ""));
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			socket.setSoTimeout(TIMEOUT_MILLISECONDS);
			socket.getOutputStream().write(frames.toBytes());
			return awaitEnd(new DataInputStream(socket.getInputStream()));
		}
		catch (IOException | Http2Exception ex) {
			throw new AssertionError(call + ": " + ex, ex);
		}
	}

	/** The status is in the last headers of the stream. */
	private static Outcome awaitEnd(DataInputStream in) throws IOException, Http2Exception {
		DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
		while (true) {
			int head = in.readInt();
			byte[] payload = new byte[head >>> 8];
			int flags = in.readUnsignedByte();
			in.readInt();
			in.readFully(payload);
			if ((head & 0xff) == Frames.RST_STREAM) {
				throw new AssertionError("The stream was reset: " + ByteBuffer.wrap(payload).getInt());
			}
			if ((head & 0xff) == Frames.HEADERS) {
				Http2Headers headers = decoder.decodeHeaders(STREAM, Unpooled.wrappedBuffer(payload));
				if ((flags & Frames.END_STREAM) != 0) {
					return outcome(headers);
				}
			}
		}
	}

	private static Outcome outcome(Http2Headers headers) {
		CharSequence code = headers.get("grpc-status");
		CharSequence text = headers.get("grpc-message");
		if (code == null) {
			throw new AssertionError("No status: " + headers);
		}
		return new Outcome(List.of(), Status.fromCodeValue(Integer.parseInt(code.toString())).getCode(),
				(text != null) ? text.toString() : "");
	}

}

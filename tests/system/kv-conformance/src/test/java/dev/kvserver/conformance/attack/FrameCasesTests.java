package dev.kvserver.conformance.attack;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The frames of responses, as a client with its own gRPC code sees them. Erlang's eetcd,
 * for example, reads one message from each DATA frame, and waits for an empty
 * {@code grpc-message}.
 */
@Tag("real-etcd")
class FrameCasesTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("a");

	private static final int WATCHERS = 5;

	private static final int WATCH_STREAM = 5;

	private static final int TIMEOUT_MILLIS = 30_000;

	@Test
	void putAndWatchHaveTheFramesAndTrailersOfEtcd() throws IOException, Http2Exception {
		try (ServerUnderTest etcd = EtcdProcess.startFast(EtcdBinary.reference());
				ServerUnderTest ours = Candidates.start(false)) {
			List<String> expected = play(etcd.port());
			assertThat(expected).contains("1: last HEADERS [grpc-status=0, grpc-message=]");
			assertThat(play(ours.port())).containsExactlyElementsOf(expected);
		}
	}

	private static List<String> play(int port) throws IOException, Http2Exception {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			socket.setSoTimeout(TIMEOUT_MILLIS);
			Client client = new Client(socket);
			client.send(Frames.preface());
			client.put(1, KEY);
			// The response to an invalid request only has trailers.
			client.put(3, ByteString.EMPTY);
			// Each watcher gets a confirmation, the past event, and then the new event.
			client.send(watchFromTheStart());
			client.awaitWatchResponses(2 * WATCHERS);
			client.put(7, KEY);
			client.awaitWatchResponses(3 * WATCHERS);
			// A watch only ends with an error, such as that for an unknown compression.
			client.send(new Frames().message(WATCH_STREAM, true, new byte[0]));
			client.awaitEnd(WATCH_STREAM);
			client.calls.addAll(client.watch);
			return client.calls;
		}
	}

	private static Frames watchFromTheStart() {
		WatchRequest create = WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1))
			.build();
		Frames frames = new Frames().call(WATCH_STREAM, "/etcdserverpb.Watch/Watch");
		for (int i = 0; i < WATCHERS; i++) {
			frames.add(Frames.DATA, 0, WATCH_STREAM, Frames.delimited(create.toByteArray()));
		}
		return frames;
	}

	/** Describes the HEADERS and DATA frames that it receives. */
	private static final class Client {

		private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();

		private final List<String> calls = new ArrayList<>();

		/** Kept apart, since an event may arrive before or after the put's response. */
		private final List<String> watch = new ArrayList<>();

		private final Socket socket;

		private int watchResponses;

		private int endedStream;

		Client(Socket socket) {
			this.socket = socket;
		}

		void send(Frames frames) throws IOException {
			this.socket.getOutputStream().write(frames.toBytes());
		}

		void put(int stream, ByteString key) throws IOException, Http2Exception {
			byte[] request = PutRequest.newBuilder().setKey(key).build().toByteArray();
			send(new Frames().call(stream, "/etcdserverpb.KV/Put").message(stream, false, request));
			awaitEnd(stream);
		}

		void awaitEnd(int stream) throws IOException, Http2Exception {
			while (this.endedStream != stream) {
				read();
			}
		}

		void awaitWatchResponses(int count) throws IOException, Http2Exception {
			while (this.watchResponses < count) {
				read();
			}
		}

		private void read() throws IOException, Http2Exception {
			DataInputStream in = new DataInputStream(this.socket.getInputStream());
			int head = in.readInt();
			int type = head & 0xff;
			boolean last = (in.readByte() & Frames.END_STREAM) != 0;
			int stream = in.readInt();
			byte[] payload = in.readNBytes(head >>> 8);
			if (type == Frames.DATA || type == Frames.HEADERS) {
				String content = (type == Frames.DATA) ? data(stream, payload) : headers(stream, payload);
				((stream == WATCH_STREAM) ? this.watch : this.calls).add(stream + (last ? ": last " : ": ") + content);
				if (last) {
					this.endedStream = stream;
				}
			}
		}

		private String data(int stream, byte[] payload) {
			int messages = 0;
			int at = 0;
			for (; at < payload.length; messages++) {
				at += 5 + ByteBuffer.wrap(payload).getInt(at + 1);
			}
			assertThat(at).as("the end of the frame's last message").isEqualTo(payload.length);
			if (stream == WATCH_STREAM) {
				this.watchResponses += messages;
			}
			return "DATA with " + messages + " message(s)";
		}

		private String headers(int stream, byte[] payload) throws Http2Exception {
			StringJoiner fields = new StringJoiner(", ", "HEADERS [", "]");
			this.decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload))
				.forEach((field) -> fields.add(field.getKey() + "=" + field.getValue()));
			return fields.toString();
		}

	}

}

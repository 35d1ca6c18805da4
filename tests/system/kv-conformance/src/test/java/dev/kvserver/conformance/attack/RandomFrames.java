package dev.kvserver.conformance.attack;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;

/**
 * The random frames of a client on one connection: calls in any order, split and padded
 * in any way, and frames of all other types in between. They are valid, except for
 * {@link #damaged()}.
 */
final class RandomFrames {

	private static final int MAX_CALLS = 30;

	private static final int PADDED = 8;

	private static final int WITH_PRIORITY = 32;

	/** More than the size of all responses. */
	private static final int WINDOW = 1 << 24;

	private final SplittableRandom random;

	private final Frames frames = Frames.preface();

	private final Http2HeadersEncoder headers = new DefaultHttp2HeadersEncoder();

	/** The position of each frame. */
	private final List<Integer> starts = new ArrayList<>();

	private final List<Call> open = new ArrayList<>();

	private final Set<Integer> answered = new TreeSet<>();

	private int nextStream = 1;

	private int pingsLeft = 2;

	RandomFrames(long seed) {
		this.random = new SplittableRandom(seed);
		add(Frames.SETTINGS, 0, 0, 0, 4, 0, 0, 0, this.random.nextInt(3));
		for (int calls = 1 + this.random.nextInt(MAX_CALLS); calls > 0 || !this.open.isEmpty();) {
			if (calls > 0 && this.random.nextInt(4) == 0) {
				calls--;
				begin();
			}
			else if (!this.open.isEmpty() && this.random.nextInt(3) > 0) {
				goOn(this.open.get(this.random.nextInt(this.open.size())));
			}
			else {
				addOther();
			}
		}
		add(Frames.WINDOW_UPDATE, 0, 0, WINDOW >>> 24, 0, 0, 0);
		add(Frames.SETTINGS, 0, 0, 0, 4, WINDOW >>> 24, 0, 0, 0);
	}

	/** The streams of the calls that must succeed. */
	Set<Integer> answered() {
		return this.answered;
	}

	byte[] legal() {
		return this.frames.toBytes();
	}

	/** The frames with a few errors, most of them in frame headers. */
	byte[] damaged() {
		byte[] bytes = legal();
		for (int mistakes = 1 + this.random.nextInt(6); mistakes > 0; mistakes--) {
			int at = this.random.nextInt(bytes.length);
			switch (this.random.nextInt(6)) {
				case 0 -> bytes[at] = (byte) this.random.nextInt();
				case 1 ->
					bytes = replaced(bytes, at, Math.min(bytes.length, at + this.random.nextInt(30)), new byte[0]);
				case 2 -> bytes = replaced(bytes, at, at, Arrays.copyOf(bytes, this.random.nextInt(bytes.length)));
				default -> {
					int head = this.starts.get(this.random.nextInt(this.starts.size())) + this.random.nextInt(9);
					if (head < bytes.length) {
						bytes[head] ^= (byte) (1 << this.random.nextInt(8));
					}
				}
			}
		}
		return bytes;
	}

	private static byte[] replaced(byte[] bytes, int from, int to, byte[] by) {
		ByteArrayOutputStream all = new ByteArrayOutputStream();
		all.write(bytes, 0, from);
		all.writeBytes(by);
		all.write(bytes, to, bytes.length - to);
		return (all.size() > 0) ? all.toByteArray() : bytes;
	}

	private void add(int type, int flags, int stream, int... payload) {
		byte[] bytes = new byte[payload.length];
		for (int i = 0; i < payload.length; i++) {
			bytes[i] = (byte) payload[i];
		}
		add(type, flags, stream, bytes);
	}

	private void add(int type, int flags, int stream, byte[] payload) {
		this.starts.add(this.frames.toBytes().length);
		this.frames.add(type, flags, stream, payload);
	}

	private void begin() {
		int stream = this.nextStream;
		this.nextStream += 2 + 2 * this.random.nextInt(3);
		Call call = switch (this.random.nextInt(6)) {
			case 0 -> new Call(stream, "KV/Put", PutRequest.newBuilder().setKey(text()).setValue(text()).build());
			case 1 -> new Call(stream, "KV/Range", RangeRequest.newBuilder().setKey(text()).build());
			case 2 -> new Call(stream, "KV/Range",
					RangeRequest.newBuilder()
						.setKey(ByteString.copyFrom(new byte[1]))
						.setRangeEnd(ByteString.copyFrom(new byte[1]))
						.build());
			case 3 -> new Call(stream, "KV/Txn",
					TxnRequest.newBuilder()
						.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(text())))
						.build());
			case 4 -> new Call(stream, "Maintenance/Status", StatusRequest.getDefaultInstance());
			default -> new Call(stream, "Watch/Watch",
					WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(text())).build());
		};
		Http2Headers head = new DefaultHttp2Headers().method("POST")
			.scheme("http")
			.path("/etcdserverpb." + call.method)
			.authority("test")
			.add("te", "trailers")
			.add("content-type", "application/grpc");
		if (this.random.nextInt(3) == 0) {
			head.add("x-note-" + this.random.nextInt(3), "x".repeat(this.random.nextInt(2_000)));
		}
		addHeaders(stream, head, false);
		this.open.add(call);
		if (!call.isStream()) {
			this.answered.add(stream);
		}
	}

	private ByteString text() {
		return ByteString.copyFromUtf8("random-" + "x".repeat(this.random.nextInt(300)));
	}

	private void goOn(Call call) {
		int rest = call.message.length - call.sent;
		if (this.random.nextInt(40) == 0) {
			add(Frames.RST_STREAM, 0, call.stream, Frames.CANCEL);
			this.answered.remove(call.stream);
			this.open.remove(call);
			return;
		}
		if (rest == 0 && this.random.nextBoolean()) {
			addHeaders(call.stream, new DefaultHttp2Headers().add("x-last", "1"), true);
			this.open.remove(call);
			return;
		}
		int bytes = this.random.nextBoolean() ? rest : this.random.nextInt(rest + 1);
		boolean end = bytes == rest && this.random.nextBoolean();
		byte[] part = Arrays.copyOfRange(call.message, call.sent, call.sent + bytes);
		call.sent += bytes;
		addPadded(Frames.DATA, end ? Frames.END_STREAM : 0, call.stream, part);
		if (end) {
			this.open.remove(call);
		}
	}

	private void addHeaders(int stream, Http2Headers fields, boolean end) {
		byte[] block = encoded(stream, fields);
		int first = this.random.nextBoolean() ? block.length : this.random.nextInt(block.length + 1);
		int flags = (end ? Frames.END_STREAM : 0) | ((first == block.length) ? Frames.END_HEADERS : 0);
		byte[] begin = Arrays.copyOf(block, first);
		if (this.random.nextInt(4) == 0) {
			flags |= WITH_PRIORITY;
			begin = replaced(begin, 0, 0, new byte[] { 0, 0, 0, 0, 16 });
		}
		addPadded(Frames.HEADERS, flags, stream, begin);
		for (int at = first; at < block.length;) {
			int next = Math.min(block.length, at + 1 + this.random.nextInt(2_000));
			add(Frames.CONTINUATION, (next == block.length) ? Frames.END_HEADERS : 0, stream,
					Arrays.copyOfRange(block, at, next));
			at = next;
		}
	}

	private byte[] encoded(int stream, Http2Headers fields) {
		ByteBuf block = Unpooled.buffer();
		try {
			this.headers.encodeHeaders(stream, fields, block);
			return ByteBufUtil.getBytes(block);
		}
		catch (Http2Exception ex) {
			throw new IllegalStateException(ex);
		}
		finally {
			block.release();
		}
	}

	private void addPadded(int type, int flags, int stream, byte[] payload) {
		if (this.random.nextInt(4) > 0) {
			add(type, flags, stream, payload);
			return;
		}
		int padding = this.random.nextInt(256);
		byte[] padded = new byte[1 + payload.length + padding];
		padded[0] = (byte) padding;
		System.arraycopy(payload, 0, padded, 1, payload.length);
		add(type, flags | PADDED, stream, padded);
	}

	private void addOther() {
		switch (this.random.nextInt(6)) {
			case 0 -> add(Frames.PRIORITY, 0, 1 + this.random.nextInt(100), 0, 0, 0, 0, this.random.nextInt());
			case 1 -> add(Frames.WINDOW_UPDATE, 0, 0, 0, 0, this.random.nextInt(), 1);
			case 2 -> add(Frames.SETTINGS, 0, 0, 0, 4, 0, 0, this.random.nextInt(), this.random.nextInt());
			case 3 -> add(Frames.SETTINGS, 0, 0, 0, 1, 0, 0, this.random.nextInt(32), 0);
			case 4 -> add(16 + this.random.nextInt(200), this.random.nextInt(256), this.random.nextInt(100),
					new byte[this.random.nextInt(100)]);
			default -> {
				if (this.pingsLeft > 0) {
					this.pingsLeft--;
					add(Frames.PING, 0, 0, new byte[8]);
				}
			}
		}
	}

	/** A call that is partly sent. */
	private static final class Call {

		private final int stream;

		private final String method;

		private final byte[] message;

		private int sent;

		Call(int stream, String method, MessageLite message) {
			this.stream = stream;
			this.method = method;
			this.message = Frames.delimited(message.toByteArray());
		}

		boolean isStream() {
			return this.method.startsWith("Watch");
		}

	}

}

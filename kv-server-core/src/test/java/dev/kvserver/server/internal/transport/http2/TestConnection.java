package dev.kvserver.server.internal.transport.http2;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/** A connection without a network, with a clock that the test controls. */
final class TestConnection {

	static final int MEMORY_BYTES = 1 << 20;

	final MemoryBudget memory = new MemoryBudget(MEMORY_BYTES);

	final ClientMemoryLimiter memoryLimiter;

	final List<TestStream> streams = new ArrayList<>();

	final EmbeddedChannel channel = new EmbeddedChannel();

	final Http2Connection connection;

	TestConnection() {
		this(TestStream::new);
	}

	TestConnection(Streams made) {
		this(made, 4 << 20);
	}

	TestConnection(Streams made, long maxKeptBytes) {
		this(made, maxKeptBytes, Duration.ZERO, Duration.ZERO);
	}

	TestConnection(Streams made, long maxKeptBytes, Duration maxAge, Duration maxIdle) {
		this.memoryLimiter = new ClientMemoryLimiter(maxKeptBytes, 0, () -> false);
		this.channel.freezeTime();
		long second = TimeUnit.SECONDS.toNanos(1);
		Http2Limits limits = new Http2Limits(1 << 20, 1 << 16, 0, 0, false, 0, true, 0, second, maxAge.toNanos(),
				30 * second, maxIdle.toNanos(), second,
				Http2Memory.of(this.memory, this.memory.maxBytes(), MEMORY_BYTES));
		this.connection = new Http2Connection(new Http2Worker(this.channel.eventLoop(), this.memory), limits,
				(connection, id, head, timeout) -> {
					TestStream stream = made.make(connection, id);
					this.streams.add(stream);
					return stream;
				}, Objects.requireNonNull(this.memoryLimiter.newLoop(this.channel.eventLoop(), () -> true)
					.connect("client", this::evict)));
	}

	/** Adds the handler to the channel, and sends the client's preface and settings. */
	TestConnection open() {
		this.channel.pipeline().addLast(this.connection);
		send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
		send(frame(Http2FrameTypes.SETTINGS, 0, 0));
		send(frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0));
		return this;
	}

	void send(byte[] bytes) {
		this.channel.writeInbound(Unpooled.wrappedBuffer(bytes));
	}

	static byte[] frame(int type, int flags, int stream, byte... payload) {
		return ByteBuffer.allocate(Frames.HEAD_BYTES + payload.length)
			.putInt(payload.length << 8 | type)
			.put((byte) flags)
			.putInt(stream)
			.put(payload)
			.array();
	}

	/** POST to /, with fields of the static table. */
	static byte[] request(int stream, boolean end) {
		int flags = Http2Flags.END_HEADERS | (end ? Http2Flags.END_STREAM : 0);
		return frame(Http2FrameTypes.HEADERS, flags, stream, (byte) 0x83, (byte) 0x84, (byte) 0x86);
	}

	/** Many requests in one piece. */
	static byte[] requests(int count) {
		ByteArrayOutputStream all = new ByteArrayOutputStream();
		for (int i = 0; i < count; i++) {
			all.writeBytes(request(2 * i + 1, true));
		}
		return all.toByteArray();
	}

	/** Advances the clock, and runs the tasks that are due. */
	void pass(long millis) {
		this.channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
		this.channel.runPendingTasks();
	}

	/** The number of bytes sent since the last call. */
	int sentBytes() {
		int bytes = 0;
		for (ByteBuf sent = this.channel.readOutbound(); sent != null; sent = this.channel.readOutbound()) {
			bytes += sent.readableBytes();
			sent.release();
		}
		return bytes;
	}

	/** How much the window of the connection has grown since the last call. */
	int windowBytes() {
		int bytes = 0;
		for (ByteBuf sent = this.channel.readOutbound(); sent != null; sent = this.channel.readOutbound()) {
			while (sent.isReadable()) {
				int length = sent.readUnsignedMedium();
				int type = sent.readByte();
				int stream = sent.skipBytes(1).readInt();
				bytes += (type == Http2FrameTypes.WINDOW_UPDATE && stream == 0) ? sent.getInt(sent.readerIndex()) : 0;
				sent.skipBytes(length);
			}
			sent.release();
		}
		return bytes;
	}

	/** Creates streams. */
	interface Streams {

		TestStream make(Http2Connection connection, int id);

	}

	private void evict() {
		var unused = this.channel.close();
	}

}

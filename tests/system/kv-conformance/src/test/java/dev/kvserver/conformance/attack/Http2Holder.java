package dev.kvserver.conformance.attack;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.conformance.attack.HeldState.Script;
import dev.kvserver.conformance.attack.HeldState.Stall;
import dev.kvserver.conformance.attack.HeldState.Variant;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;

/**
 * A {@link Holder} with many streams. It obeys flow control and responds to pings, so
 * that the server has no easy reason to close the connection. It ignores a limit of
 * streams. It receives whole frames.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the server may close the connection at
												// any time
final class Http2Holder extends Holder {

	private static final int FIRST_WINDOW = 65_535;

	private static final short INITIAL_WINDOW_SIZE = 4;

	private final Variant variant;

	/** The bytes of a body after which its stream is reset. */
	private final long cancelBytes;

	/** The streams that the server has not ended, by their ids. */
	private final Map<Integer, Outgoing> open = new HashMap<>();

	/** Streams that may be able to send data. */
	private final Deque<Outgoing> ready = new ArrayDeque<>();

	private int opened;

	private boolean hasSettings;

	private long window = FIRST_WINDOW;

	private int streamWindow = FIRST_WINDOW;

	Http2Holder(Script script, boolean reads, AtomicLong progress, Variant variant, Departure departure) {
		super(script, reads, progress);
		this.cancelBytes = (departure.kind() == Departure.Kind.CANCEL) ? departure.afterBytes() : Long.MAX_VALUE;
		this.variant = variant;
	}

	@Override
	void begin(Channel channel) {
		int allowed = this.reads ? Integer.MAX_VALUE : switch (this.variant.stall()) {
			case NO_WINDOW -> 0;
			case FIRST_WINDOW -> FIRST_WINDOW;
			case SOCKET -> Integer.MAX_VALUE;
		};
		write(channel, Frames.preface()
			.add(Frames.SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(allowed).array())
			.add(Frames.WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE - FIRST_WINDOW).array()));
	}

	@Override
	byte[] next() {
		while (this.window > 0 && !this.ready.isEmpty()) {
			Outgoing stream = this.ready.remove();
			if (stream.sent >= this.cancelBytes && this.open.remove(stream.id) != null) {
				return new Frames().add(Frames.RST_STREAM, 0, stream.id, Frames.CANCEL).toBytes();
			}
			int room = (int) Math.min(this.window, this.streamWindow + stream.granted - stream.sent);
			if (room > 0 && stream.sent < this.script.length() && this.open.containsKey(stream.id)) {
				this.ready.addFirst(stream);
				return data(stream, Math.min(room, Frames.MAX_PAYLOAD_BYTES));
			}
		}
		if (!this.hasSettings || this.opened == this.variant.streams()) {
			return new byte[0];
		}
		Outgoing stream = new Outgoing(2 * this.opened++ + 1);
		this.open.put(stream.id, stream);
		this.ready.add(stream);
		Frames head = new Frames().headers(stream.id, this.script.head(stream.id), true);
		boolean empty = this.script.ends() && this.script.length() == 0;
		return (empty ? head.add(Frames.DATA, Frames.END_STREAM, stream.id) : head).toBytes();
	}

	private byte[] data(Outgoing stream, int maxBytes) {
		byte[] part = this.script.part(stream.sent, maxBytes);
		stream.sent += part.length;
		this.window -= part.length;
		boolean last = this.script.ends() && stream.sent == this.script.length();
		return new Frames().add(Frames.DATA, last ? Frames.END_STREAM : 0, stream.id, part).toBytes();
	}

	@Override
	void received(Channel channel, ByteBuf frame) {
		int type = frame.skipBytes(3).readByte();
		int flags = frame.readByte();
		int id = frame.readInt();
		if (type == Frames.SETTINGS && flags != Frames.ACK) {
			applySettings(channel, frame);
		}
		else if (type == Frames.PING && flags != Frames.ACK) {
			write(channel, new Frames().add(Frames.PING, Frames.ACK, 0, ByteBufUtil.getBytes(frame)));
		}
		else if (type == Frames.WINDOW_UPDATE) {
			grant(id, frame.readInt());
			send(channel);
		}
		else if (type == Frames.RST_STREAM || (type <= Frames.HEADERS && (flags & Frames.END_STREAM) != 0)) {
			this.open.remove(id);
		}
	}

	private void applySettings(Channel channel, ByteBuf settings) {
		while (settings.isReadable()) {
			short name = settings.readShort();
			int value = settings.readInt();
			if (name == INITIAL_WINDOW_SIZE) {
				this.streamWindow = value;
			}
		}
		this.hasSettings = true;
		channel.config().setAutoRead(this.reads || this.variant.stall() != Stall.SOCKET);
		write(channel, new Frames().add(Frames.SETTINGS, Frames.ACK, 0));
		send(channel);
	}

	private void grant(int id, int bytes) {
		Outgoing stream = this.open.get(id);
		if (id == 0) {
			this.window += bytes;
		}
		else if (stream != null) {
			stream.granted += bytes;
			this.ready.add(stream);
		}
	}

	private static void write(Channel channel, Frames frames) {
		channel.writeAndFlush(Unpooled.wrappedBuffer(frames.toBytes()));
	}

	@Override
	int held() {
		return this.open.size();
	}

	/** The request of a stream. */
	private static final class Outgoing {

		private final int id;

		private int sent;

		/** The sum of the window updates. */
		private long granted;

		Outgoing(int id) {
			this.id = id;
		}

	}

}

package dev.kvserver.conformance.attack;

import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.conformance.attack.HeldState.Script;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;

/**
 * One connection of a {@link HoldingClient}. It sends its bytes as fast as the server
 * takes them, discards the responses, and stays open. Confined to the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the server may close the connection at
												// any time
class Holder extends ChannelInboundHandlerAdapter {

	final Script script;

	final boolean reads;

	private final AtomicLong progress;

	private int sent;

	/** The progress is incremented whenever something is sent or received. */
	Holder(Script script, boolean reads, AtomicLong progress) {
		this.script = script;
		this.reads = reads;
		this.progress = progress;
	}

	/** Called when the connection is ready, which is after the handshake of TLS. */
	void begin(Channel channel) {
		channel.config().setAutoRead(this.reads);
		send(channel);
	}

	/** Returns the next bytes, or none if nothing can be sent now. */
	byte[] next() {
		byte[] part = this.script.part(this.sent, Frames.MAX_PAYLOAD_BYTES);
		this.sent += part.length;
		return part;
	}

	void received(Channel channel, ByteBuf data) {
		// Discarded.
	}

	/** How often the state is held, as far as the client can tell. */
	int held() {
		return 1;
	}

	final void send(Channel channel) {
		while (channel.isWritable()) {
			byte[] bytes = next();
			if (bytes.length == 0) {
				break;
			}
			this.progress.incrementAndGet();
			channel.write(Unpooled.wrappedBuffer(bytes));
		}
		channel.flush();
	}

	@Override
	public final void channelRead(ChannelHandlerContext context, Object message) {
		this.progress.incrementAndGet();
		received(context.channel(), (ByteBuf) message);
		ReferenceCountUtil.release(message);
	}

	@Override
	public final void channelWritabilityChanged(ChannelHandlerContext context) {
		if (context.channel().isWritable()) {
			context.executor().execute(() -> send(context.channel()));
		}
	}

	@Override
	public final void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
		context.close();
	}

}

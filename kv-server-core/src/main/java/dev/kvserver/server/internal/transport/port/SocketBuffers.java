package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.WritableByteChannel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.DefaultByteBufHolder;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.FileRegion;

/**
 * Keeps the input and output of a connection on the heap, where their memory is accounted
 * for. Direct memory may be limited to a few megabytes, so each event loop has a single
 * direct buffer. That buffer holds data only during a read or a write. A connection holds
 * no direct memory, however slow its client is. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the promises of the writes are completed
final class SocketBuffers extends ChannelDuplexHandler {

	/**
	 * The size of each event loop's direct buffer. With more than 32 processors, the size
	 * is reduced so that the buffers take 2 MB in total.
	 */
	private static final int DIRECT_BYTES = Math.max(8 << 10,
			(2 << 20) / Math.max(32, Runtime.getRuntime().availableProcessors()));

	/** Netty's default for sockets. */
	private static final int MAX_READS_PER_TURN = 16;

	private static final ThreadLocal<ByteBuf> DIRECT = ThreadLocal.withInitial(
			() -> Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(DIRECT_BYTES))));

	/**
	 * Heap buffers are not pooled. A small buffer would keep a whole chunk of a pool
	 * alive, and the pool would keep megabytes after its clients have gone. Only OpenSSL
	 * asks for direct buffers, which are pooled in chunks of 32 pages of 8 KB.
	 */
	private static final ByteBufAllocator HEAP = new PooledByteBufAllocator(false, 0,
			PooledByteBufAllocator.defaultNumDirectArena(), 8 << 10, 5, PooledByteBufAllocator.defaultSmallCacheSize(),
			PooledByteBufAllocator.defaultNormalCacheSize(), false);

	/** The writes since the last flush, which are passed to the socket together. */
	private final CoalescingBufferQueue unflushed;

	private SocketBuffers(Channel channel) {
		this.unflushed = new CoalescingBufferQueue(channel);
	}

	/**
	 * Adds this handler at the head of the pipeline. Must be called before anything is
	 * read from the connection.
	 */
	static void addTo(Channel channel) {
		channel.config().setAllocator(HEAP).setRecvByteBufAllocator(new Input().maxMessagesPerRead(MAX_READS_PER_TURN));
		channel.pipeline().addFirst(new SocketBuffers(channel));
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		context.fireChannelRead(moveToHeap((ByteBuf) message));
	}

	/**
	 * Queues the buffer. Only the readable bytes of a queued buffer are accounted for,
	 * not its capacity, so a mostly empty buffer is copied into a smaller one. TLS
	 * allocates 16 KB for even the smallest record.
	 */
	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
		ByteBuf bytes = (ByteBuf) message;
		boolean mostlyEmpty = bytes.readableBytes() < bytes.capacity() / 2;
		this.unflushed.add((bytes.isDirect() || mostlyEmpty) ? moveToHeap(bytes) : bytes, promise);
	}

	private static ByteBuf moveToHeap(ByteBuf bytes) {
		try {
			return HEAP.heapBuffer(bytes.readableBytes()).writeBytes(bytes);
		}
		finally {
			bytes.release();
		}
	}

	@Override
	public void flush(ChannelHandlerContext context) {
		if (!this.unflushed.isEmpty()) {
			ChannelPromise written = context.newPromise();
			context.write(new Output(this.unflushed.remove(this.unflushed.readableBytes(), written)), written);
		}
		context.flush();
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		if (!this.unflushed.isEmpty()) {
			this.unflushed.releaseAndFailAll(new ClosedChannelException());
		}
	}

	/** Makes socket reads use the event loop's direct buffer. */
	private static final class Input extends DefaultMaxMessagesRecvByteBufAllocator {

		@Override
		public ExtendedHandle newHandle() {
			return new MaxMessageHandle() {

				@Override
				public ByteBuf allocate(ByteBufAllocator allocator) {
					return DIRECT.get().clear();
				}

				@Override
				public int guess() {
					return DIRECT_BYTES;
				}

			};
		}

	}

	/**
	 * Bytes that are waiting to be written to the socket. Netty would copy a plain buffer
	 * into direct memory as a whole, but lets a {@link FileRegion} write itself whenever
	 * the socket has room. This class is also a {@code ByteBufHolder}, so its size counts
	 * toward the channel's writability.
	 */
	private static final class Output extends DefaultByteBufHolder implements FileRegion {

		private final long count;

		Output(ByteBuf bytes) {
			super(bytes);
			this.count = bytes.readableBytes();
		}

		@Override
		public long transferTo(WritableByteChannel socket, long position) throws IOException {
			ByteBuf bytes = content();
			int length = Math.min(bytes.readableBytes(), DIRECT_BYTES);
			ByteBuffer direct = DIRECT.get().internalNioBuffer(0, length);
			bytes.getBytes(bytes.readerIndex(), direct);
			int written = socket.write(direct.flip());
			bytes.skipBytes(written);
			return written;
		}

		@Override
		public long position() {
			return 0;
		}

		@Override
		public long count() {
			return this.count;
		}

		@Override
		public long transferred() {
			return this.count - content().readableBytes();
		}

		@Override
		@Deprecated
		@SuppressWarnings("InlineMeSuggester") // only Netty calls this method
		public long transfered() {
			return transferred();
		}

		@Override
		public Output retain() {
			return retain(1);
		}

		@Override
		public Output retain(int increment) {
			super.retain(increment);
			return this;
		}

		@Override
		public Output touch() {
			return this;
		}

		@Override
		public Output touch(Object hint) {
			return this;
		}

	}

}

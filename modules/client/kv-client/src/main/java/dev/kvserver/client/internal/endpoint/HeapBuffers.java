package dev.kvserver.client.internal.endpoint;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * Keeps the messages of a gRPC channel on the heap. By default, gRPC keeps all messages
 * that are being sent or received in direct memory, which can be limited to a few
 * megabytes. With these settings, direct memory only holds one read buffer and the data
 * in the socket's write queue.
 */
public final class HeapBuffers {

	/** The largest size that Netty caches for each thread. */
	private static final int READ_BYTES = 32 << 10;

	/** Netty's default for sockets. */
	private static final int MAX_READS_PER_TURN = 16;

	/** The chunks have 32 pages of 8 KB, and all threads share two direct arenas. */
	private static final ByteBufAllocator ALLOCATOR = new PooledByteBufAllocator(false,
			PooledByteBufAllocator.defaultNumHeapArena(), 2, 8 << 10, 5, PooledByteBufAllocator.defaultSmallCacheSize(),
			PooledByteBufAllocator.defaultNormalCacheSize(), false);

	private HeapBuffers() {
	}

	/**
	 * Applies the settings.
	 * @param builder the builder of a channel
	 * @return the same builder
	 */
	@SuppressWarnings("deprecation") // Netty 4.1 only has this name of the option
	public static NettyChannelBuilder configure(NettyChannelBuilder builder) {
		return builder.withOption(ChannelOption.ALLOCATOR, ALLOCATOR)
			.withOption(ChannelOption.RCVBUF_ALLOCATOR, new Input().maxMessagesPerRead(MAX_READS_PER_TURN));
	}

	/**
	 * Sockets read into direct memory. Netty's decoders keep a contiguous buffer until
	 * the message is complete, but copy a composite one to the heap, and release it.
	 */
	private static final class Input extends DefaultMaxMessagesRecvByteBufAllocator {

		@Override
		public ExtendedHandle newHandle() {
			return new MaxMessageHandle() {

				@Override
				public ByteBuf allocate(ByteBufAllocator allocator) {
					return allocator.compositeDirectBuffer(1).capacity(READ_BYTES);
				}

				@Override
				public int guess() {
					return READ_BYTES;
				}

			};
		}

	}

}

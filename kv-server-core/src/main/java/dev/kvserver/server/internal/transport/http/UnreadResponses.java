package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import org.slf4j.Logger;

/**
 * Counts the memory of large responses until the client of an HTTP/1 connection has read
 * them. The connection is closed if the client reads nothing for some seconds while
 * others wait for memory. Comes before all handlers that write. The connection's event
 * loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class UnreadResponses extends ChannelOutboundHandlerAdapter {

	private static final Logger logger = LimitedLogger.getLogger(UnreadResponses.class);

	/** Smaller pieces are not counted. */
	private static final int SMALL_BYTES = 16 << 10;

	private static final int STALLED_SECONDS_MAX = 5;

	/** Less progress in a second counts as none. */
	private static final int PROGRESS_BYTES_MIN = 1024;

	private final MemoryBudget memory;

	/** Counted, but not written yet. */
	private long countedBytes;

	private boolean checking;

	private long offeredBytes;

	UnreadResponses(MemoryBudget memory) {
		this.memory = memory;
	}

	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
		int bytes = (message instanceof ByteBuf part) ? part.readableBytes() : 0;
		this.offeredBytes += bytes;
		if (bytes <= SMALL_BYTES) {
			context.write(message, promise);
			return;
		}
		this.memory.take(bytes);
		this.countedBytes += bytes;
		context.write(message, promise.unvoid().addListener((written) -> {
			this.countedBytes -= bytes;
			this.memory.release(bytes);
		}));
		if (!this.checking) {
			this.checking = true;
			checkLater(context, 0, 0);
		}
	}

	private void checkLater(ChannelHandlerContext context, long readBytes, int stalledSeconds) {
		context.executor().schedule(() -> check(context, readBytes, stalledSeconds), 1, TimeUnit.SECONDS);
	}

	private void check(ChannelHandlerContext context, long readBytes, int stalledSeconds) {
		ChannelOutboundBuffer queue = context.channel().unsafe().outboundBuffer();
		if (this.countedBytes == 0 || queue == null) {
			this.checking = false;
			return;
		}
		long now = this.offeredBytes - queue.totalPendingWriteBytes() + queue.currentProgress();
		int stalled = (now - readBytes < PROGRESS_BYTES_MIN) ? stalledSeconds + 1 : 0;
		if (stalled > STALLED_SECONDS_MAX && this.memory.waiting() > 0) {
			logger.warn("Connection {} is closed: it does not read responses, and others need the memory",
					context.channel());
			context.close();
			return;
		}
		checkLater(context, now, stalled);
	}

}

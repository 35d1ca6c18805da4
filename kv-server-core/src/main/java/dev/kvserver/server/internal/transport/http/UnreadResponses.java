package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts the memory of responses until the client of an HTTP/1 connection has read them.
 * The connection is closed if the client reads nothing for some seconds while others wait
 * for memory. Must precede all handlers that write. Confined to the connection's event
 * loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class UnreadResponses extends ChannelOutboundHandlerAdapter {

	private static final Logger logger = LimitedLogger.getLogger(UnreadResponses.class);

	/** Smaller pieces do not use the budget. */
	private static final int SMALL_BYTES = 16 << 10;

	/** The memory for a piece, in addition to its content. */
	private static final int PIECE_BYTES = 256;

	/**
	 * The most that one piece counts toward the connection's eviction limit, since a
	 * larger piece has already waited for the budget before it was created.
	 */
	private static final int MAX_EXCESS_BYTES = 4 << 20;

	/** A client that reads fewer bytes per second counts as stalled. */
	private static final int MIN_PROGRESS_BYTES = 1024;

	private final MemoryBudget memory;

	private final MemoryAccount account;

	/** Counted, but not written yet. */
	private long countedBytes;

	/** The next check of the client's progress, {@code null} for none. */
	private @Nullable Future<?> timer;

	private long offeredBytes;

	UnreadResponses(MemoryBudget memory, MemoryAccount account) {
		this.account = account;
		this.memory = memory;
	}

	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
		int bytes = (message instanceof ByteBuf part) ? part.readableBytes() : 0;
		this.offeredBytes += bytes;
		int counted = (bytes > SMALL_BYTES) ? bytes : 0;
		// Bytes outside the budget count toward the connection's eviction limit.
		int kept = PIECE_BYTES + ((counted == 0 || this.memory.isOverdrawn()) ? Math.min(bytes, MAX_EXCESS_BYTES) : 0);
		count(counted, kept);
		context.write(message, promise.unvoid().addListener((written) -> count(-counted, -kept)));
		if (counted > 0 && this.timer == null) {
			checkLater(context, 0, 0);
		}
	}

	private void count(int counted, int kept) {
		this.account.keep(kept);
		this.account.inTransit(counted);
		this.countedBytes += counted;
		if (counted > 0) {
			this.memory.take(counted);
		}
		else if (counted < 0) {
			this.memory.release(-counted);
		}
	}

	private void checkLater(ChannelHandlerContext context, long readBytes, int stalledSeconds) {
		this.timer = context.executor().schedule(() -> check(context, readBytes, stalledSeconds), 1, TimeUnit.SECONDS);
	}

	private void check(ChannelHandlerContext context, long readBytes, int stalledSeconds) {
		ChannelOutboundBuffer queue = context.channel().unsafe().outboundBuffer();
		if (this.countedBytes == 0 || queue == null) {
			this.timer = null;
			return;
		}
		long now = this.offeredBytes - queue.totalPendingWriteBytes() + queue.currentProgress();
		int stalled = (now - readBytes < MIN_PROGRESS_BYTES) ? stalledSeconds + 1 : 0;
		if (this.memory.givesUpAfter(stalled)) {
			logger.warn("Connection {} is closed: it does not read responses, and others need the memory",
					context.channel());
			context.close();
			return;
		}
		checkLater(context, now, stalled);
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		if (this.timer != null) {
			this.timer.cancel(false);
		}
	}

}

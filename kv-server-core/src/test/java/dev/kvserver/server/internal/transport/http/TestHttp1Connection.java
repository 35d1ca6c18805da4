package dev.kvserver.server.internal.transport.http;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.HttpAccess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;

/**
 * An HTTP/1 connection without a network, with a clock that the test controls.
 */
final class TestHttp1Connection implements AutoCloseable {

	static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

	/** Counts what is kept for the connection, in steps of 4 KB. */
	final ClientMemoryLimiter memoryLimiter;

	final MemoryAccount account;

	final EmbeddedChannel channel = new EmbeddedChannel();

	TestHttp1Connection(HttpRoute... routes) {
		this(HttpAccess.ANY, routes);
	}

	TestHttp1Connection(HttpAccess access, HttpRoute... routes) {
		this(access, new HttpRoutes(List.of(routes), List.of(), () -> false, null));
	}

	TestHttp1Connection(HttpAccess access, HttpRoutes routes) {
		this(access, routes, 4 << 20);
	}

	TestHttp1Connection(HttpAccess access, HttpRoutes routes, long maxKeptBytes) {
		this.memoryLimiter = new ClientMemoryLimiter(maxKeptBytes, 0, () -> false);
		this.channel.freezeTime();
		this.account = Objects.requireNonNull(
				this.memoryLimiter.newLoop(this.channel.eventLoop(), () -> true).connect("client", this::evict));
		var unused = this.channel.closeFuture().addListener((closed) -> this.account.close());
		HttpConnection.addTo(this.channel.pipeline(), routes,
				new HttpOptions(8192, IDLE_TIMEOUT, access, new MemoryBudget(1 << 30)), this.account);
	}

	/**
	 * Sends bytes and returns the response.
	 */
	String send(String ascii) {
		this.channel.writeInbound(Unpooled.copiedBuffer(ascii, StandardCharsets.ISO_8859_1));
		return responses();
	}

	String responses() {
		this.channel.runPendingTasks();
		StringBuilder responses = new StringBuilder();
		for (ByteBuf part = this.channel.readOutbound(); part != null; part = this.channel.readOutbound()) {
			responses.append(part.toString(StandardCharsets.ISO_8859_1));
			part.release();
		}
		return responses.toString();
	}

	/**
	 * The first line of a response.
	 */
	static String statusOf(String responses) {
		int end = responses.indexOf("\r\n");
		return (end < 0) ? responses : responses.substring(0, end);
	}

	static String bodyOf(String response) {
		return response.substring(response.indexOf("\r\n\r\n") + 4);
	}

	boolean isOpen() {
		this.channel.runPendingTasks();
		return this.channel.isOpen();
	}

	void advance(Duration time) {
		this.channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
		this.channel.runScheduledPendingTasks();
	}

	void drain() {
		this.channel.pipeline().fireUserEventTriggered(HttpConnection.DRAIN);
	}

	@Override
	public void close() {
		this.channel.finishAndReleaseAll();
	}

	private void evict() {
		var unused = this.channel.close();
	}

}

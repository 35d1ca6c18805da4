package dev.kvserver.server.internal.transport.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.extension.KvHttpResponse;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Each request takes longer than a turn, and eight requests are passed on at once. */
class InputTurnsTests {

	private static final String HEAD = "GET /slow HTTP/1.1\r\nHost: x\r\nA: ";

	private static final String REQUEST = HEAD + "a".repeat(1020 - HEAD.length()) + "\r\n\r\n";

	private final TestHttp1Connection connection = new TestHttp1Connection(HttpRoute.get("/slow", (query) -> handle()));

	private int handled;

	private int reads;

	private CompletableFuture<KvHttpResponse> handle() {
		this.handled++;
		this.connection.channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
		return CompletableFuture.completedFuture(KvHttpResponse.text(200, ""));
	}

	@AfterEach
	void close() {
		this.connection.close();
	}

	@Test
	void nothingIsReadUntilLaterTurnsHaveProcessedTheInput() {
		this.connection.channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {

			@Override
			public void read(ChannelHandlerContext context) {
				InputTurnsTests.this.reads++;
			}

		});
		this.connection.send(REQUEST.repeat(24));
		assertThat(this.handled).isEqualTo(8);
		runTurns(1);
		assertThat(this.handled).isEqualTo(16);
		assertThat(this.reads).isZero();
		runTurns(1);
		assertThat(this.handled).isEqualTo(24);
		assertThat(this.reads).isPositive();
	}

	@Test
	void theEndOfTheInputFollowsTheInput() {
		this.connection.send(REQUEST.repeat(16));
		this.connection.send(REQUEST);
		this.connection.channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
		runTurns(1);
		assertThat(this.connection.isOpen()).isTrue();
		runTurns(1);
		assertThat(this.handled).isEqualTo(17);
		assertThat(this.connection.isOpen()).isFalse();
	}

	@Test
	void waitingInputIsCounted() {
		this.connection.send(REQUEST.repeat(64));
		this.connection.send(REQUEST.repeat(64));
		assertThat(this.connection.memoryLimiter.bytes()).isGreaterThan(120 << 10);
		runTurns(15);
		assertThat(this.connection.memoryLimiter.bytes()).isLessThan(16 << 10);
	}

	private void runTurns(int count) {
		for (int i = 0; i < count; i++) {
			this.connection.advance(Duration.ofNanos(1));
		}
	}

}

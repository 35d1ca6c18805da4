package dev.kvserver.server.internal.transport.http;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.server.internal.shared.extension.HttpBody;
import dev.kvserver.server.options.HttpAccess;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** How much memory incomplete messages of a WebSocket may use, and for how long. */
class WebSocketConnectionTests {

	private static final int TEXT = 0x81;

	private static final int BEGIN_OF_TEXT = 0x01;

	private static final int END_OF_TEXT = 0x80;

	private static final int PING = 0x89;

	private static final int LARGE = 200_000;

	private final List<Integer> lines = new ArrayList<>();

	private final HttpRoutes routes = new HttpRoutes(List.of(), List.of(new HttpTree() {

		@Override
		public String prefix() {
			return "/lines/";
		}

		@Override
		public boolean supportsWebSocket() {
			return true;
		}

		@Override
		public HttpRoute find(String method, String path) {
			return new HttpRoute(method, path, 1 << 20, true, (query) -> {
				read(query.content());
				return new PendingReply(() -> {
				}, false);
			});
		}

	}), () -> false, null);

	private final TestHttp1Connection connection = new TestHttp1Connection(HttpAccess.ANY, this.routes);

	private void read(HttpBody body) {
		body.read((piece, last) -> {
			this.lines.add(piece.size() - 1);
			read(body);
		});
	}

	@BeforeEach
	void open() {
		assertThat(this.connection.send(upgrade(""))).startsWith("HTTP/1.1 101 ");
	}

	private static String upgrade(String header) {
		return """
				GET /lines/ HTTP/1.1
				Host: x
				Connection: Upgrade
				Upgrade: websocket
				Sec-WebSocket-Version: 13
				Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
				%s
				""".formatted(header.isEmpty() ? "" : header + "\n").replace("\n", "\r\n");
	}

	@AfterEach
	void close() {
		this.connection.close();
		assertThat(this.connection.memoryLimiter.bytes()).isLessThan(LARGE / 4);
	}

	/** The start of a frame with a mask of zeros. */
	private static String head(int type, int bytes) {
		String size = (bytes < 126) ? String.valueOf((char) (0x80 | bytes))
				: "\u00ff\0\0\0\0\0" + (char) (bytes >> 16) + (char) (bytes >> 8 & 0xff) + (char) (bytes & 0xff);
		return (char) type + size + "\0\0\0\0";
	}

	@Test
	void aMessageIsCountedUntilItIsRead() {
		this.connection.send(head(TEXT, LARGE) + "a".repeat(LARGE - 1));
		assertThat(this.connection.memoryLimiter.bytes()).isGreaterThanOrEqualTo(LARGE - 1);
		this.connection.send("a");
		assertThat(this.connection.memoryLimiter.bytes()).isLessThan(LARGE / 4);
		this.connection.send(head(BEGIN_OF_TEXT, LARGE) + "a".repeat(LARGE));
		assertThat(this.connection.memoryLimiter.bytes()).isBetween((long) LARGE, 2L * LARGE);
		this.connection.send(head(END_OF_TEXT, 1) + "a");
		assertThat(this.connection.memoryLimiter.bytes()).isLessThan(LARGE / 4);
		assertThat(this.lines).containsExactly(LARGE, LARGE + 1);
		this.connection.send(head(TEXT, LARGE) + "a".repeat(LARGE - 1));
	}

	@Test
	void theBufferOfALargeMessageIsNotKeptForTheNextOne() {
		this.connection.send(head(TEXT, LARGE) + "a".repeat(LARGE - 1));
		this.connection.send("a" + head(TEXT, LARGE) + "a");
		assertThat(this.connection.memoryLimiter.bytes()).isLessThan(LARGE / 4);

		this.connection.send("a".repeat(LARGE - 1));
		assertThat(this.lines).containsExactly(LARGE, LARGE);
	}

	@Test
	void aMessageThatDoesNotFitClosesTheConnection() {
		int others = (4 << 20) - LARGE / 2;
		this.connection.account.keep(others);
		assertThat(this.connection.send(head(TEXT, 100) + "a".repeat(100))).isEmpty();
		assertThat(this.lines).containsExactly(100);
		this.connection.send(head(TEXT, LARGE) + "a".repeat(LARGE - 1));
		assertThat(this.connection.isOpen()).isFalse();
	}

	@Test
	void thePongsOfATurnAreSentTogether() {
		AtomicInteger flushes = new AtomicInteger();
		this.connection.channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {

			@Override
			public void flush(ChannelHandlerContext context) {
				flushes.incrementAndGet();
				context.flush();
			}

		});
		assertThat(this.connection.send(head(PING, 0).repeat(100))).isEqualTo("\u008a\0".repeat(100));
		assertThat(flushes).hasValue(1);
	}

	@Test
	void onlyAnIncompleteMessageHasATimeout() {
		Duration idle = TestHttp1Connection.IDLE_TIMEOUT;
		this.connection.send(head(TEXT, 1) + "a");
		this.connection.advance(idle.multipliedBy(3));
		assertThat(this.connection.isOpen()).isTrue();
		this.connection.send(head(TEXT, 2) + "a");
		this.connection.advance(idle.minusMillis(1));
		assertThat(this.connection.isOpen()).isTrue();
		this.connection.advance(Duration.ofMillis(1));
		assertThat(closeStatus(this.connection.responses())).isEqualTo(1001);
		assertThat(this.connection.isOpen()).isFalse();
	}

	/** Otherwise the next request on the connection would be upgraded instead. */
	@Test
	void anUpgradeWithABodyIsRefusedForGood() {
		try (TestHttp1Connection other = new TestHttp1Connection(HttpAccess.ANY, this.routes)) {
			assertThat(other.send(upgrade("Content-Length: 1") + "a")).startsWith("HTTP/1.1 400 ");
			assertThat(other.send("GET /nothing HTTP/1.1\r\nHost: x\r\n\r\n")).startsWith("HTTP/1.1 404 ");
		}
	}

	private static int closeStatus(String frame) {
		assertThat(frame).startsWith("\u0088");
		return frame.charAt(2) << 8 | frame.charAt(3);
	}

}

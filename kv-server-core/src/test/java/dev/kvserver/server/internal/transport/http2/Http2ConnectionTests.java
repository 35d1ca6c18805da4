package dev.kvserver.server.internal.transport.http2;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.internal.transport.http.HttpConnection;

import static org.assertj.core.api.Assertions.assertThat;

/** Turns and memory, which clients cannot observe. */
class Http2ConnectionTests {

	private static final int REQUESTS = 200;

	@Test
	void longWorkIsSplitIntoTurnsAndReadingPausesMeanwhile() {
		TestConnection client = new TestConnection(SlowStream::new).open();
		client.send(TestConnection.requests(REQUESTS));
		int turns = 1;
		for (int before = 0; client.streams.size() < REQUESTS; turns++) {
			assertThat(client.channel.config().isAutoRead()).isFalse();
			assertThat(client.streams.size() - before).isBetween(1, 32);
			before = client.streams.size();
			client.pass(1);
		}
		client.pass(1);
		assertThat(turns).isGreaterThanOrEqualTo(REQUESTS / 32);
		assertThat(client.channel.config().isAutoRead()).isTrue();
	}

	/** Behind a proxy, the other streams of the connection belong to other clients. */
	@Test
	void onlyTheStreamThatIsNotReadIsResetWhenOthersWaitForMemory() {
		TestConnection client = new TestConnection(LargeStream::new).open();
		client.send(TestConnection.requests(1));
		client.send(TestConnection.request(3, false));
		for (int second = 0; second < 10; second++) {
			client.pass(1_000);
		}
		assertThat(client.streams).noneMatch((stream) -> stream.isCancelled);
		client.memory.take(TestConnection.MEMORY_BYTES);
		client.memory.whenFree(1, () -> client.memory.release(1));
		client.pass(1_000);
		assertThat(client.channel.isOpen()).isTrue();
		assertThat(client.streams).extracting((stream) -> stream.isCancelled).containsExactly(true, false);
		assertThat(client.memory.bytes()).isLessThan(TestConnection.MEMORY_BYTES + 32_000);
	}

	@Test
	void aStreamThatIsReadSlowlyKeepsItsResponseBesideOneThatIsNotRead() {
		TestConnection client = new TestConnection(LargeStream::new).open();
		client.send(TestConnection.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, (byte) 1, (byte) 0, (byte) 0, (byte) 0));
		client.send(TestConnection.requests(2));
		client.memory.take(TestConnection.MEMORY_BYTES);
		client.memory.whenFree(1, () -> client.memory.release(1));
		for (int second = 0; second < 8; second++) {
			client.send(
					TestConnection.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 3, (byte) 0, (byte) 0, (byte) 80, (byte) 0));
			client.pass(1_000);
			client.sentBytes();
		}
		assertThat(client.streams).extracting((stream) -> stream.isCancelled).containsExactly(true, false);
	}

	/** Not every service waits for the budget before it responds. */
	@Test
	void responsesThatExceedTheBudgetCountAsKept() {
		TestConnection client = new TestConnection(LargeStream::new).open();
		client.memory.take(2 * TestConnection.MEMORY_BYTES);
		client.send(TestConnection.requests(100));
		for (int turn = 0; turn < 100; turn++) {
			client.pass(1);
		}
		assertThat(client.streams).hasSize(100);
		assertThat(client.streams.stream().filter((stream) -> !stream.isCancelled).count() * LargeStream.BYTES)
			.isBetween(1L << 20, 4L << 20);
	}

	@Test
	void aLargeResponseIsEncodedAsTheClientReadsIt() {
		TestConnection client = new TestConnection(LargeStream::new).open();
		client.sentBytes();
		client.send(TestConnection.requests(1));
		assertThat(client.sentBytes()).isBetween(Frames.FIRST_WINDOW, Frames.FIRST_WINDOW + 100);
		assertThat(client.memory.bytes()).isGreaterThan(LargeStream.BYTES - 2 * Frames.FIRST_WINDOW);
		client.send(TestConnection.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, (byte) 0, (byte) 16, (byte) 0, (byte) 0));
		client.send(TestConnection.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 1, (byte) 0, (byte) 16, (byte) 0, (byte) 0));
		assertThat(client.sentBytes()).isGreaterThan(LargeStream.BYTES - Frames.FIRST_WINDOW);
		assertThat(client.memory.bytes()).isZero();
	}

	/**
	 * Otherwise clients that read faster than the event loop sends could fill the memory.
	 */
	@Test
	void aResponseIsCountedWhileItWaitsForTheEventLoop() {
		TestConnection client = new TestConnection();
		long[] before = new long[1];
		client.connection.worker().submit(new EventLoopTask() {

			@Override
			protected void run() {
				before[0] = client.memory.bytes();
			}

			@Override
			protected void abort(Throwable failure) {
				throw new AssertionError(failure);
			}

		}, LargeStream.BYTES);
		assertThat(client.memory.bytes()).isEqualTo(LargeStream.BYTES);
		client.pass(1);
		assertThat(before[0]).isEqualTo(LargeStream.BYTES);
		assertThat(client.memory.bytes()).isZero();
	}

	@Test
	void theWindowOfAConnectionGrowsUpToItsLimit() {
		TestConnection client = new TestConnection().open();
		int room = Frames.FIRST_WINDOW + client.windowBytes();
		assertThat(room).isEqualTo(Frames.FIRST_WINDOW);
		int largest = 0;
		client.send(TestConnection.request(1, false));
		for (int sent = 0; sent < 2_000_000; sent += 16_000) {
			client.send(TestConnection.frame(Http2FrameTypes.DATA, 0, 1, new byte[16_000]));
			// The turn may have ended before the frame was read.
			client.pass(1);
			room += client.windowBytes() - 16_000;
			largest = Math.max(largest, room);
		}
		assertThat(largest).isEqualTo(1 << 20);
	}

	/** RFC 9113, section 6.9.2: the windows of open streams change with the setting. */
	@Test
	void dataIsSentWhenASettingEnlargesTheWindow() {
		TestConnection client = new TestConnection(LargeStream::new).open();
		client.send(TestConnection.frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] { 0, 4, 0, 0, 0, 0 }));
		client.send(TestConnection.request(1, true));
		client.sentBytes();
		client.send(TestConnection.frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] { 0, 4, 0, 0, 0, 1 }));
		assertThat(client.sentBytes()).isEqualTo(2 * Frames.HEAD_BYTES + 1);
	}

	/** Applying each value would exceed the limit for changes of windows. */
	@Test
	void onlyTheLastWindowOfASettingsFrameIsApplied() {
		TestConnection client = withOpenStreams(3_000);
		ByteBuffer settings = ByteBuffer.allocate(2_730 * 6);
		for (int window = 1; settings.hasRemaining(); window++) {
			settings.putShort((short) Frames.INITIAL_WINDOW_SIZE).putInt(window);
		}

		client.send(TestConnection.frame(Http2FrameTypes.SETTINGS, 0, 0, settings.array()));
		client.pass(1);

		assertThat(client.streams).allMatch((stream) -> stream.sendWindow == 2_730 && !stream.isCancelled);
	}

	@ParameterizedTest
	@CsvSource({ "10, false", "3000, true" })
	void theWindowsOfManyStreamsCannotBeChangedAgainAndAgain(int streams, boolean closed) {
		TestConnection client = withOpenStreams(streams);

		for (int i = 0; i < 2_730 && !client.connection.isOver(); i++) {
			client.send(TestConnection.frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] { 0, 4, 0, 0, 0, (byte) i }));
			client.pass(1);
		}

		assertThat(client.connection.isOver()).isEqualTo(closed);
	}

	@Test
	void deadlinesAmongManyStreamsAreCheckedTogether() {
		TestConnection client = withOpenStreams(3_000);

		for (TestStream stream : client.streams.subList(0, 3)) {
			stream.setDeadline(System.nanoTime());
			client.pass(1);
		}
		assertThat(client.streams).noneMatch((stream) -> stream.isCancelled);

		client.pass(10);
		assertThat(client.streams).filteredOn((stream) -> stream.isCancelled).hasSize(3);
	}

	@Test
	void aStreamThatEndsNoLongerWaitsForTheWindowOfItsConnection() {
		TestConnection client = new TestConnection(LargeStream::new).open();
		client.send(TestConnection.requests(4));

		client.send(TestConnection.frame(Http2FrameTypes.RST_STREAM, 0, 5, new byte[4]));
		assertThat(client.streams).extracting((stream) -> stream.queued).containsExactly(false, true, false, true);

		client.send(TestConnection.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, new byte[] { 1, 0, 0, 0 }));
		assertThat(client.streams).extracting((stream) -> stream.sendWindow)
			.containsExactly(0, 0, Frames.FIRST_WINDOW, 0);
	}

	private static TestConnection withOpenStreams(int count) {
		TestConnection client = new TestConnection(TestStream::new, 64 << 20).open();
		for (int i = 0; i < count; i++) {
			client.send(TestConnection.request(2 * i + 1, false));
			client.pass(1);
		}
		return client;
	}

	/**
	 * RFC 9113, section 6.8: frames on streams beyond the last accepted one are ignored.
	 */
	@Test
	void streamsAfterAGoAwayAreIgnored() {
		TestConnection client = new TestConnection().open();
		client.send(TestConnection.request(1, false));
		client.channel.pipeline().fireUserEventTriggered(HttpConnection.DRAIN);
		client.send(TestConnection.frame(Http2FrameTypes.PING, Http2Flags.ACK, 0,
				"kv-drain".getBytes(StandardCharsets.US_ASCII)));
		client.send(TestConnection.request(3, false));
		client.send(TestConnection.frame(Http2FrameTypes.DATA, 0, 3, (byte) 1));
		client.send(TestConnection.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, 3));
		assertThat(client.streams).hasSize(1);
		client.send(TestConnection.frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 1));
		assertThat(client.streams.get(0).isOver()).isTrue();
		assertThat(client.streams.get(0).isCancelled).isFalse();
	}

	@Test
	void aRequestWithAnInvalidMethodIsRejected() {
		TestConnection client = new TestConnection().open();
		byte[] fields = { 2, 3, 'A', ' ', 'B', (byte) 0x84, (byte) 0x86 };
		client.send(TestConnection.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, 1,
				fields));
		assertThat(client.streams).isEmpty();
		fields[3] = '-';
		client.send(TestConnection.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, 3,
				fields));
		assertThat(client.streams).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "open", "data", "end", "write", "sent", "trailers", "finished", "deadline", "cancelled",
			"submitted" })
	void aFailureOnlyEndsItsOwnStream(String where) {
		TestConnection client = new TestConnection((connection, id) -> (id == 3)
				? new FailingStream(connection, id, where) : new TestStream(connection, id))
			.open();
		client.send(TestConnection.request(1, false));
		client.send(TestConnection.request(3, false));
		client.send(TestConnection.frame(Http2FrameTypes.DATA, 0, 3, (byte) 1));
		TestStream failing = client.streams.get(1);
		if (where.equals("deadline")) {
			failing.setDeadline(System.nanoTime());
			client.pass(1);
		}
		else if (where.equals("cancelled")) {
			client.send(TestConnection.frame(Http2FrameTypes.RST_STREAM, 0, 3, (byte) 0, (byte) 0, (byte) 0, (byte) 8));
		}
		else if (where.equals("submitted")) {
			failing.submit(failing, 0);
			client.pass(1);
		}
		else {
			client.send(TestConnection.frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 3));
		}
		assertThat(failing.isOver()).isTrue();
		client.sentBytes();
		client.send(TestConnection.frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 1));
		assertThat(client.sentBytes()).isPositive();
		assertThat(client.streams.get(0).isOver()).isTrue();
		assertThat(client.streams.get(0).isCancelled).isFalse();
	}

	@Test
	void theInputThatWaitsForATurnIsLimited() {
		TestConnection client = new TestConnection(SlowStream::new).open();
		client.send(TestConnection.requests(100));
		for (int i = 0; i < 8; i++) {
			client.send(new byte[64 << 10]);
		}
		assertThat(client.connection.isOver()).isFalse();
		client.send(new byte[1]);
		assertThat(client.connection.isOver()).isTrue();
	}

	/** Takes a tenth of a turn. */
	private static final class SlowStream extends TestStream {

		SlowStream(Http2Connection connection, int id) {
			super(connection, id);
		}

		@Override
		protected void onOpen() {
			long end = System.nanoTime() + 50_000;
			while (System.nanoTime() - end < 0) {
				Thread.onSpinWait();
			}
		}

	}

	/** Has a large response. */
	private static final class LargeStream extends TestStream {

		static final int BYTES = 512 << 10;

		LargeStream(Http2Connection connection, int id) {
			super(connection, id);
		}

		@Override
		protected void onEnd() {
			beginHeaders().status(200);
			sendHeaders();
			send(new Payload() {

				private int left = BYTES;

				@Override
				protected int remaining() {
					return this.left;
				}

				@Override
				protected void write(byte[] target, int offset, int length) {
					this.left -= length;
				}

			});
			finish();
		}

	}

	/** Throws an error in one of its methods. */
	private static final class FailingStream extends TestStream {

		private final String where;

		FailingStream(Http2Connection connection, int id, String where) {
			super(connection, id);
			this.where = where;
		}

		private void failAt(String here) {
			if (this.where.equals(here)) {
				throw new StackOverflowError("thrown by the test");
			}
		}

		@Override
		protected void onOpen() {
			failAt("open");
		}

		@Override
		protected void onData(byte[] in, int from, int length) {
			failAt("data");
		}

		@Override
		protected void onEnd() {
			failAt("end");
			beginHeaders().status(200);
			sendHeaders();
			send(new Payload() {

				private int left = 1;

				@Override
				protected int remaining() {
					return this.left;
				}

				@Override
				protected void write(byte[] target, int offset, int length) {
					failAt("write");
					this.left = 0;
				}

			});
			finish();
		}

		@Override
		protected void writeTrailers(HpackEncoder fields) {
			fields.add(RepeatedField.OK);
			failAt("trailers");
		}

		@Override
		protected void onSent(int bytes) {
			failAt("sent");
		}

		@Override
		protected void onFinished() {
			failAt("finished");
		}

		@Override
		protected void onDeadline() {
			failAt("deadline");
		}

		@Override
		protected void onCancelled() {
			failAt("cancelled");
		}

		@Override
		protected void run() {
			failAt("submitted");
		}

	}

}

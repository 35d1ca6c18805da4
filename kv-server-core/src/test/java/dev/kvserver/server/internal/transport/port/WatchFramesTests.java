package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The frames of a Watch call with many watchers of one key. */
@Timeout(300)
class WatchFramesTests {

	private static final int WATCHERS = 100;

	private static final int WINDOW = 65_536;

	private static final WatchRequest CREATE = WatchRequest.newBuilder()
		.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
		.build();

	private final KvServer server = KvServer.open(KvServerOptions.builder().port(Loopback.PORT).build());

	/** The content of all data frames so far. */
	private final ByteArrayOutputStream data = new ByteArrayOutputStream();

	/** The positions in {@link #data} at which a frame begins. */
	private final Set<Integer> frameStarts = new HashSet<>();

	@SuppressWarnings("NullAway.Init")
	private RawHttp2 client;

	@BeforeEach
	void open() throws IOException {
		this.server.listen();
		this.client = new RawHttp2(this.server.port()).call(1, "/etcdserverpb.Watch/Watch");
		for (int i = 0; i < WATCHERS; i++) {
			this.client.message(1, CREATE.toByteArray(), false);
		}
		while (responses().size() < WATCHERS) {
			read();
		}
	}

	@AfterEach
	void close() throws IOException {
		this.client.close();
		this.server.close();
	}

	@Test
	void eachResponseHasItsOwnFrame() throws IOException {
		put(100);
		List<WatchResponse> responses = readEvents(WATCHERS);
		assertThat(responses).hasSize(2 * WATCHERS);
		for (int i = 0; i < WATCHERS; i++) {
			WatchResponse response = responses.get(WATCHERS + i);
			assertThat(response.getWatchId()).isEqualTo(i);
			assertThat(response.getEvents(0).getKv().getValue().size()).isEqualTo(100);
		}
		assertThat(this.frameStarts).hasSize(2 * WATCHERS);
	}

	@Test
	void responsesThatHaveWaitedForTheWindowHaveTheirOwnFrames() throws IOException {
		setWindow(this.data.size());
		put(100);
		// A window of three bytes ends within the prefix of the first response.
		int bytes = this.data.size() + 3;
		setWindow(bytes);
		readAllOf(bytes);
		setWindow(Integer.MAX_VALUE);
		readEvents(WATCHERS);
		assertThat(this.frameStarts).hasSize(2 * WATCHERS + 1);
	}

	@Test
	void responsesFromTheHistoryBeginInNewFrames() throws IOException {
		put(10_000);
		put(10_000);
		readEvents(2 * WATCHERS);
		WatchRequest create = WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setStartRevision(1))
			.build();
		byte[] frame = RawHttp2.bytes(RawHttp2.DATA, 0, 1, RawHttp2.delimited(create.toByteArray()));
		this.client.frames(frame, frame, frame);
		assertThat(revisions(readEvents(2 * WATCHERS + 6), WATCHERS + 2)).containsExactly(2L, 3L);
	}

	@Test
	void flowControlWindowIsRespected() throws IOException {
		setWindow(WINDOW);
		for (int i = 0; i < 5; i++) {
			put(5_000);
		}
		readAllOf(WINDOW);
		setWindow(WINDOW + 10_000);
		readAllOf(WINDOW + 10_000);
		await("a watcher is slow").until(() -> this.server.status().watches().slowWatchers() > 0);
		setWindow(Integer.MAX_VALUE);
		List<WatchResponse> responses = readEvents(5 * WATCHERS);
		for (int watcher = 0; watcher < WATCHERS; watcher++) {
			assertThat(revisions(responses, watcher)).containsExactly(2L, 3L, 4L, 5L, 6L);
		}
	}

	private void put(int valueBytes) {
		this.server.store().put("a", ByteString.copyFrom(new byte[valueBytes]), Duration.ofMinutes(1));
	}

	/** Sets how many bytes the server may send in total. */
	private void setWindow(int bytes) throws IOException {
		this.client.frame(RawHttp2.SETTINGS, 0, 0, ByteBuffer.allocate(6).putShort((short) 4).putInt(bytes).array());
		readUpTo(RawHttp2.SETTINGS);
	}

	/** Reads a number of bytes, and checks that no more follow. */
	private void readAllOf(int bytes) throws IOException {
		while (this.data.size() < bytes) {
			read();
		}
		this.client.ping(1);
		readUpTo(RawHttp2.PING);
		assertThat(this.data.size()).isEqualTo(bytes);
	}

	/** Reads up to an acknowledgement, which follows everything that was sent before. */
	private void readUpTo(int type) throws IOException {
		RawHttp2.Frame frame = read();
		while (frame.type() != type || frame.flags() != RawHttp2.ACK) {
			frame = read();
		}
	}

	private RawHttp2.Frame read() throws IOException {
		RawHttp2.Frame frame = requireNonNull(this.client.read());
		if (frame.type() == RawHttp2.DATA) {
			assertThat(frame.payload().size()).isLessThanOrEqualTo(16_384);
			this.frameStarts.add(this.data.size());
			frame.payload().writeTo(this.data);
		}
		return frame;
	}

	private List<WatchResponse> readEvents(int count) throws IOException {
		while (responses().stream().mapToInt(WatchResponse::getEventsCount).sum() < count) {
			read();
		}
		return responses();
	}

	private static List<Long> revisions(List<WatchResponse> responses, long watchId) {
		return responses.stream()
			.filter((response) -> response.getWatchId() == watchId)
			.flatMap((response) -> response.getEventsList().stream())
			.map((event) -> event.getKv().getModRevision())
			.toList();
	}

	/** All complete responses so far. Checks that each of them begins in a new frame. */
	private List<WatchResponse> responses() throws IOException {
		List<WatchResponse> responses = new ArrayList<>();
		ByteBuffer rest = ByteBuffer.wrap(this.data.toByteArray());
		while (rest.remaining() >= 5 && rest.remaining() >= 5 + rest.getInt(rest.position() + 1)) {
			assertThat(this.frameStarts.contains(rest.position())).as("a response begins in a new frame").isTrue();
			assertThat(rest.get()).isZero();
			int length = rest.getInt();
			responses.add(WatchResponse.parseFrom(rest.slice(rest.position(), length)));
			rest.position(rest.position() + length);
		}
		return responses;
	}

}

package dev.kvserver.server.internal.service.watch;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.WatchCancelRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchProgressRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.ManualClock;

/** A store in memory and its watch loop, both driven by the test's thread. */
final class WatchFixture {

	static final ResponseHeader HEADER = ResponseHeader.newBuilder()
		.setClusterId(0xcafe_0000_0000_0001L)
		.setMemberId(7)
		.setRaftTerm(2)
		.build();

	final MvccStore store;

	/** Overflows after five seconds. */
	private final ManualClock clock = new ManualClock(Long.MAX_VALUE - 5_000_000_000L);

	final WatchLoop loop;

	final WatchOptions options;

	private long index;

	private long realNanos;

	WatchFixture() {
		this(Fixtures.WATCH_OPTIONS);
	}

	WatchFixture(WatchOptions options) {
		this(options, new MemoryStorage());
	}

	WatchFixture(WatchOptions options, Storage storage) {
		this.store = Fixtures.openStore(storage, new MvccOptions(1 << 20, 16));
		this.options = options;
		this.loop = new WatchLoop(this.store::view, () -> HEADER, options, this.clock, () -> this.realNanos, 42);
	}

	/** Small limits, so that they are reached early. */
	static WatchOptions smallBounds() {
		return smallBounds(1 << 20);
	}

	static WatchOptions smallBounds(int maxWholeBytes) {
		return smallBounds(maxWholeBytes, 5, 6_000);
	}

	static WatchOptions smallBounds(int maxWholeBytes, int maxChunkRevisions, int maxChunkBytes) {
		return new WatchOptions(4, 2_000, 8, 4_000, maxChunkRevisions, maxChunkBytes, 3_000, 600, 4_000, 1_000_000_000L,
				1 << 20, maxWholeBytes);
	}

	/** Puts a key and returns its revision. Does not run the loop. */
	long put(String key, String value) {
		WriteTxn txn = this.store.begin();
		txn.put(bytes(key), bytes(value), 0);
		return commit(txn);
	}

	long delete(String key) {
		WriteTxn txn = this.store.begin();
		delete(txn, key);
		return commit(txn);
	}

	/** Deletes a key, if it exists. */
	static void delete(WriteTxn txn, String key) {
		KeyIndex found = txn.find(bytes(key));
		if (found != null) {
			txn.delete(found);
		}
	}

	long commit(WriteTxn txn) {
		txn.end();
		publish();
		return this.store.revision();
	}

	/** Compacts the store; {@link #removeCompacted()} removes the revisions. */
	void compact(long revision) {
		this.store.compact(revision, null);
		publish();
	}

	void removeCompacted() {
		while (this.store.isCompacting()) {
			this.store.compactSome();
			publish();
		}
	}

	void publish() {
		this.index++;
		StoreView view = this.store.commit(this.index, 2);
		this.loop.published(view, this.store.takeEvents());
	}

	/** Advances the clock. */
	void pass(long nanos) {
		this.clock.advance(Duration.ofNanos(nanos));
	}

	/** Opens a stream. */
	Client client() {
		return new Client(this, WatchAuthorizer.ALLOW_ALL);
	}

	Client client(WatchAuthorizer authorizer) {
		return new Client(this, authorizer);
	}

	/** Runs the loop until it has nothing to do, and holds back no stream. */
	void run() {
		runWithoutWaiting();
		endWaiting();
		runWithoutWaiting();
	}

	/** Lets the time pass for which watchers wait for each other. */
	void endWaiting() {
		this.realNanos += Duration.ofSeconds(1).toNanos();
	}

	void runWithoutWaiting() {
		for (int turns = 0; this.loop.doWork() > 0; turns++) {
			if (turns > 100_000) {
				throw new IllegalStateException("turns: " + turns + " (expected: an end)");
			}
		}
	}

	static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.ISO_8859_1);
	}

	static ByteString string(String text) {
		return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
	}

	static WatchCreateRequest.Builder watch(String key) {
		return WatchCreateRequest.newBuilder().setKey(string(key));
	}

	static WatchCreateRequest.Builder watch(String key, String end) {
		return watch(key).setRangeEnd(string(end));
	}

	/** A watch of every key. */
	static WatchCreateRequest.Builder watchAll() {
		return watch("", "\0");
	}

	/** A stream from the client's perspective. */
	static final class Client {

		final RecordingSink sink = new RecordingSink();

		final WatchStream stream;

		private final WatchFixture fixture;

		private Client(WatchFixture fixture, WatchAuthorizer authorizer) {
			this.fixture = fixture;
			this.stream = fixture.loop.open(this.sink, authorizer);
		}

		/** Sends a request, runs the loop, and returns the responses. */
		List<WatchResponse> create(WatchCreateRequest.Builder request) {
			send(request);
			return run();
		}

		void send(WatchCreateRequest.Builder request) {
			this.stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
		}

		List<WatchResponse> cancel(long id) {
			this.stream.request(
					WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)).build());
			return run();
		}

		List<WatchResponse> progress() {
			this.stream.request(
					WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
			return run();
		}

		/** Runs the loop and returns the responses. */
		List<WatchResponse> run() {
			this.fixture.run();
			return this.sink.take();
		}

		/** Makes the sink not ready. */
		void block() {
			this.sink.setWindow(0);
		}

		/** Makes the sink ready without limit. */
		void unblock() {
			unblock(Long.MAX_VALUE);
		}

		void unblock(long windowBytes) {
			this.sink.setWindow(windowBytes);
			this.stream.ready();
		}

	}

}

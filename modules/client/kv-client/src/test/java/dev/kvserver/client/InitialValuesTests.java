package dev.kvserver.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Initial values and later changes, over lost connections and lost data.
 */
class InitialValuesTests {

	private static final Duration SOON = Duration.ofMillis(1);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final EventLog log = new EventLog();

	private KvServer server = open(0);

	private final KvClient client = connect(this.server);

	@BeforeEach
	void fill() {
		put("p/a", "1");
		put("p/b", "1");
		put("p/c", "1");
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	private static KvServer open(int port) {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
		return KvServer
			.open(KvServerOptions.builder().port(PortOptions.builder().addresses(List.of(address)).build()).build());
	}

	private static KvClient connect(KvServer server) {
		server.listen();
		GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + server.port()))
			.requestTimeout(TIMEOUT)
			.retry(5, SOON, Duration.ofMillis(20))
			.build();
		return KvClient.builder(store).backoff(SOON, Duration.ofMillis(20)).onClose(store::close).build();
	}

	private void watch(KvWatchRequest request) throws Exception {
		this.client.watch(request, this.log).started().get(30, TimeUnit.SECONDS);
	}

	private long put(String key, String value) {
		return this.server.store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	private void delete(String key) {
		this.server.store().delete(key, TIMEOUT);
	}

	/** The next events, for example {@code +p/a=1} or {@code -p/a}. */
	private List<String> next(int count) {
		List<String> events = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			KvEvent event = this.log.next();
			events.add(event.isDelete() ? "-" + event.keyText() : "+" + event.keyText() + "=" + event.text());
		}
		return events;
	}

	/** Makes changes while all clients are disconnected. */
	private void whileDisconnected(Runnable changes) throws InterruptedException {
		this.server.drain();
		this.server.stopListening();
		changes.run();
		this.server.listen();
	}

	/** Replaces the server by one with other data. */
	private void replaceServer(Runnable changes) {
		int port = this.server.port();
		this.server.close();
		this.server = open(port);
		changes.run();
		this.server.listen();
	}

	private void compact(long revision) {
		this.server.store().compact(CompactionRequest.newBuilder().setRevision(revision).build()).join();
	}

	@Test
	void compactedDeletionsAreDelivered() throws Exception {
		watch(KvWatchRequest.prefix("p/").initialValues());
		assertThat(next(3)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1");
		delete("p/c");
		put("p/d", "1");
		assertThat(next(2)).containsExactly("-p/c", "+p/d=1");
		whileDisconnected(() -> {
			delete("p/d");
			delete("p/a");
			put("p/b", "2");
			put("p/e", "2");
			compact(put("other", "last"));
		});
		assertThat(next(4)).containsExactly("-p/a", "-p/d", "+p/b=2", "+p/e=2");
		delete("p/b");
		assertThat(next(1)).containsExactly("-p/b");
		assertThat(this.log.events).isEmpty();
	}

	@Test
	void lostKeysAreDeliveredAsDeletions() throws Exception {
		watch(KvWatchRequest.prefix("p/").initialValues());
		assertThat(next(3)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1");
		replaceServer(() -> put("p/b", "2"));
		assertThat(next(3)).containsExactly("-p/a", "-p/c", "+p/b=2");
		put("p/a", "3");
		assertThat(next(1)).containsExactly("+p/a=3");
	}

	@Test
	@Tag("integration")
	void lostDataIsDetectedEvenIfTheRevisionIsReachedAgain() throws Exception {
		watch(KvWatchRequest.prefix("p/").initialValues());
		assertThat(next(3)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1");
		replaceServer(() -> {
			for (int i = 0; i < 10; i++) {
				put("p/b", "2");
			}
		});
		assertThat(next(3)).containsExactly("-p/a", "-p/c", "+p/b=2");
		// The number of keys is the same, but another one was changed last.
		replaceServer(() -> {
			put("p/c", "3");
			for (int i = 0; i < 20; i++) {
				put("other", "3");
			}
		});
		assertThat(next(2)).containsExactly("-p/b", "+p/c=3");
	}

	/** As if the connection was lost after the read, and gRPC opened the watch later. */
	@Test
	void lostDataIsDetectedIfTheWatchIsOpenedOnTheNextServer() throws Exception {
		try (KvServer next = open(0)) {
			next.store().put("p/b", ByteString.copyFromUtf8("2"), TIMEOUT);
			for (int i = 0; i < 10; i++) {
				next.store().put("other", ByteString.EMPTY, TIMEOUT);
			}
			KvStore store = new ForwardingStore(next.store()) {

				private volatile boolean opened;

				@Override
				public CompletableFuture<RangeResponse> range(RangeRequest request) {
					return this.opened ? super.range(request) : InitialValuesTests.this.server.store().range(request);
				}

				@Override
				public Watch watch(WatchCreateRequest request, WatchListener listener) {
					this.opened = true;
					return super.watch(request, listener);
				}

			};
			try (KvClient reconnecting = KvClient.builder(store).build()) {
				reconnecting.watch(KvWatchRequest.prefix("p/").initialValues(), this.log);
				assertThat(next(6)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1", "-p/a", "-p/c", "+p/b=2");
			}
		}
	}

	@Test
	void eventsAreNotRepeatedAfterAReconnect() throws Exception {
		watch(KvWatchRequest.prefix("p/").initialValues());
		assertThat(next(3)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1");
		for (int round = 0; round < 5; round++) {
			String value = String.valueOf(round);
			whileDisconnected(() -> {
				put("p/b", value);
				delete("p/b");
			});
			put("p/b", value);
			assertThat(next(3)).containsExactly("+p/b=" + value, "-p/b", "+p/b=" + value);
		}
		assertThat(this.log.compactions).isEmpty();
		assertThat(this.log.events).isEmpty();
	}

	@Test
	void excludedDeletionsAreNotDelivered() throws Exception {
		watch(KvWatchRequest.prefix("p/").initialValues().onlyPuts());
		assertThat(next(3)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1");
		whileDisconnected(() -> {
			delete("p/a");
			compact(put("other", "last"));
		});
		assertThat(next(2)).containsExactly("+p/b=1", "+p/c=1");
	}

	/** Each case is a change of the server that the cache cannot follow by events. */
	@Test
	void cacheIsCorrectAfterACompactionAndAfterLostData() throws Exception {
		KvMirror cache = KvMirror.open(this.client, "p/", this.log);
		cache.started().get(30, TimeUnit.SECONDS);
		assertThat(next(3)).containsExactly("+p/a=1", "+p/b=1", "+p/c=1");
		whileDisconnected(() -> {
			delete("p/a");
			put("p/b", "2");
			compact(put("p/d", "1"));
		});
		assertThat(changes(3)).containsExactly("p/a: 1 -> ", "p/b: 1 -> 2", "p/d: null -> 1");
		assertThat(cache.getAll()).isEqualTo(this.client.getAll("p/")).extracting(KvEntry::text).hasSize(3);
		replaceServer(() -> put("p/d", "3"));
		assertThat(changes(3)).containsExactly("p/b: 2 -> ", "p/c: 1 -> ", "p/d: 1 -> 3");
		assertThat(cache.getAll()).isEqualTo(this.client.getAll("p/")).hasSize(1);
		assertThat(this.log.compactions).hasSize(2);
		cache.close();
		KvMirror other = KvMirror.open(this.client, "p/", this.log);
		assertThat(changes(1)).containsExactly("p/d: null -> 3");
		put("p/d", "4");
		assertThat(changes(1)).containsExactly("p/d: 3 -> 4");
		assertThat(other.get("p/d")).extracting(KvEntry::text).isEqualTo("4");
		assertThat(cache.get("p/d")).extracting(KvEntry::text).isEqualTo("3");
	}

	/** The next changes with their previous values. */
	private List<String> changes(int count) {
		List<String> changes = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			KvEvent change = this.log.next();
			String previous = (change.previous() != null) ? change.previous().text() : null;
			changes.add(change.keyText() + ": " + previous + " -> " + change.text());
		}
		return changes;
	}

}

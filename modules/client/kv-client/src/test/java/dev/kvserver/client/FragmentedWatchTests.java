package dev.kvserver.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a watch keeps in memory of a large revision.
 */
class FragmentedWatchTests {

	private static final int KEYS = 6;

	private final TestServer server = new TestServer();

	private final AtomicInteger streams = new AtomicInteger();

	/** The first stream breaks after one fragment, the second after two, and so on. */
	private final KvStore breaking = new ForwardingStore(this.server.server().store()) {
		@Override
		public Watch watch(WatchCreateRequest request, WatchListener listener) {
			AtomicInteger left = new AtomicInteger(FragmentedWatchTests.this.streams.incrementAndGet());
			return super.watch(request, new WatchListener() {
				@Override
				public void onResponse(WatchResponse response) {
					listener.onResponse(response);
					if (response.getFragment() && left.decrementAndGet() == 0) {
						listener.onEnded(EtcdError.STOPPED.exception());
					}
				}

				@Override
				public boolean isReady() {
					return listener.isReady();
				}
			});
		}
	};

	private final KvClient client = KvClient.builder(this.breaking)
		.backoff(Duration.ofMillis(1), Duration.ofMillis(1))
		.build();

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@Tag("integration")
	void partsAreDeliveredOnceDespiteBreaks(boolean initialValues) throws Exception {
		for (int i = 0; i < KEYS; i++) {
			this.client.put("p/" + i, "x".repeat(1 << 20));
		}
		BlockingQueue<List<String>> calls = new LinkedBlockingQueue<>();
		KvWatchRequest request = KvWatchRequest.prefix("p/").previousValues();
		KvWatch watch = this.client.watch(initialValues ? request.initialValues() : request, new KvWatchListener() {
			@Override
			public void onEvents(List<KvEvent> events) {
				calls.add(events.stream().map(KvEvent::keyText).toList());
			}

			@Override
			public boolean acceptsPartialRevisions() {
				return true;
			}
		});
		watch.started().get(30, TimeUnit.SECONDS);
		calls.clear();
		this.client.deleteAll("p/");
		for (int i = 0; i < KEYS; i++) {
			assertThat(EventLog.next(calls)).containsExactly("p/" + i);
		}
		this.client.put("p/end", "");
		assertThat(EventLog.next(calls)).containsExactly("p/end");
		assertThat(this.streams).hasValue(KEYS);
	}

	@Test
	void unusedValuesAreNeitherReadNorWatched() throws Exception {
		this.client.put("p/old", "value");
		BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();
		ClientInternals.of(this.client)
			.watcher()
			.watch(KvWatchRequest.prefix("p/").initialValues(), UnusedValues.ALL, events::addAll)
			.started()
			.get(30, TimeUnit.SECONDS);
		this.client.put("p/new", "value");
		assertThat(List.of(events.take(), events.take())).map((event) -> event.keyText() + "=" + event.entry().text())
			.containsExactly("p/old=", "p/new=");
	}

	@Test
	void cacheJoinsDeletionsWithoutCopiesOfItsKeys() throws Exception {
		for (int i = 0; i < KEYS; i++) {
			this.client.put("p/" + i + "x".repeat(1 << 19), "");
		}
		BlockingQueue<List<KvEvent>> calls = new LinkedBlockingQueue<>();
		KvMirror.open(this.client, "p/", calls::add).started().get(30, TimeUnit.SECONDS);
		calls.clear();
		this.client.deleteAll("p/");
		assertThat(EventLog.next(calls)).hasSize(KEYS)
			.allSatisfy((event) -> assertThat(event.key()).isSameAs(requireNonNull(event.previous()).key()));
		assertThat(this.streams).hasValueGreaterThan(1);
	}

}

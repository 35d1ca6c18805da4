package dev.kvserver.client.internal.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.RemoteWatch;
import dev.kvserver.client.internal.runtime.PositionListener;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a watch from revision 11 makes of an answer with revision 100. The test sends the
 * responses of the streams.
 */
class IdleWatchTests {

	private final TestServer server = new TestServer();

	private final VirtualTimer timer = new VirtualTimer();

	private final BlockingQueue<Stream> streams = new LinkedBlockingQueue<>();

	private final EventLog log = new EventLog();

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(new ScriptedStore()), this.timer)
		.executor(Runnable::run)
		.build();

	@SuppressWarnings("NullAway.Init")
	private Stream first;

	@BeforeEach
	void watch() {
		this.client.watch(KvWatchRequest.key("a").onlyDeletes().fromRevision(11), this.log);
		this.first = EventLog.next(this.streams).created(10);
		this.first.answer(100);
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	@Test
	void asksAfterEachMinuteWithoutEvents() {
		this.timer.advance(Duration.ofSeconds(30));
		this.first.event(11);
		this.timer.advance(Duration.ofSeconds(59));
		assertThat(this.first.requests).hasValue(0);
		this.timer.advance(Duration.ofSeconds(1));
		assertThat(this.first.requests).hasValue(1);
		this.timer.advance(Duration.ofMinutes(1));
		assertThat(this.first.requests).hasValue(2);

		this.client.close();
		this.timer.advance(Duration.ofMinutes(1));
		assertThat(this.first.requests).hasValue(2);
	}

	@Test
	void answerDoesNotAdvanceTheWatch() {
		Stream second = reconnect(100);
		assertThat(second.startRevision).isEqualTo(11);
		second.event(11);
		assertThat(this.log.next().revision()).isEqualTo(11);
	}

	@Test
	void notificationAdvancesAPositionAndAnAnswerDoesNot() {
		Positions positions = new Positions();
		ClientInternals.of(this.client).watcher().resume(KvWatchRequest.key("b"), 11, positions);
		Stream stream = EventLog.next(this.streams).created(50);
		stream.answer(100);
		assertThat(positions.reported).isEmpty();
		stream.notification(60);
		assertThat(positions.reported).containsExactly(61L);
	}

	@Test
	void compactionUpToTheAnswerIsNoGap() {
		reconnect(120).compacted(101);
		assertThat(EventLog.next(this.streams).startRevision).isEqualTo(101);
		assertThat(this.log.compactions).isEmpty();
	}

	@Test
	void laterCompactionIsAGap() {
		reconnect(120).compacted(102);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(102);
	}

	@Test
	void laterEventVoidsTheAnswer() {
		this.first.event(11);
		reconnect(120).compacted(50);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(50);
	}

	@Test
	void compactionOnTheSameStreamShowsThatTheWatcherWasBehind() {
		this.first.compacted(50);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(50);
	}

	@Test
	void answerOfAStreamThatWasBehindDoesNotCountOnTheNextOne() {
		Stream second = reconnect(200);
		second.answer(200);
		second.compacted(50);
		EventLog.next(this.streams).created(200).compacted(150);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(150);
	}

	@Test
	void serverWithoutTheRevisionOfTheAnswerMayHaveAnotherHistory() {
		reconnect(99).compacted(50);
		assertThat(EventLog.next(this.log.compactions)).isEqualTo(50);
	}

	private Stream reconnect(long revision) {
		this.first.listener.onEnded(EtcdError.STOPPED.exception());
		await("another stream").until(() -> {
			this.timer.advance(Duration.ofSeconds(1));
			return !this.streams.isEmpty();
		});
		return EventLog.next(this.streams).created(revision);
	}

	private final class ScriptedStore extends ForwardingStore {

		ScriptedStore() {
			super(IdleWatchTests.this.server.server().store());
		}

		@Override
		public Watch watch(WatchCreateRequest request, WatchListener listener) {
			Stream stream = new Stream(request.getStartRevision(), listener);
			IdleWatchTests.this.streams.add(stream);
			return stream;
		}

	}

	private static final class Positions implements PositionListener {

		private final List<Long> reported = new ArrayList<>();

		@Override
		public void onPosition(long position) {
			this.reported.add(position);
		}

		@Override
		public void onValues(List<KvEvent> values) {
		}

		@Override
		public void onPart(List<KvEvent> events) {
		}

		@Override
		public void onEvents(List<KvEvent> events) {
		}

	}

	private static final class Stream implements RemoteWatch {

		private final AtomicInteger requests = new AtomicInteger();

		private final long startRevision;

		private final KvStore.WatchListener listener;

		Stream(long startRevision, KvStore.WatchListener listener) {
			this.startRevision = startRevision;
			this.listener = listener;
		}

		Stream created(long revision) {
			this.listener.onResponse(at(revision).setCreated(true).build());
			return this;
		}

		void answer(long revision) {
			this.listener.onResponse(at(revision).setWatchId(-1).build());
		}

		void notification(long revision) {
			this.listener.onResponse(at(revision).build());
		}

		void event(long revision) {
			Event.Builder event = Event.newBuilder()
				.setType(Event.EventType.DELETE)
				.setKv(KeyValue.newBuilder().setModRevision(revision));
			this.listener.onResponse(at(revision).addEvents(event).build());
		}

		void compacted(long revision) {
			this.listener.onResponse(at(0).setCanceled(true).setCompactRevision(revision).build());
		}

		private static WatchResponse.Builder at(long revision) {
			return WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision));
		}

		@Override
		public void requestProgress() {
			this.requests.incrementAndGet();
		}

		@Override
		public void close() {
		}

	}

}

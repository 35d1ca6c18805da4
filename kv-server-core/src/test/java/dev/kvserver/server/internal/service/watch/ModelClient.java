package dev.kvserver.server.internal.service.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.proto.etcdserverpb.WatchCancelRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares all responses of a stream with the {@link ModelHistory}. */
final class ModelClient {

	/** Less than two of the large values. */
	static final int MAX_WHOLE_BYTES = 1_000;

	final WatchFixture.Client client;

	private final ModelHistory history;

	private final Deque<Sent> sent = new ArrayDeque<>();

	private final Map<Long, ModelWatcher> watchers = new HashMap<>();

	/** Cancelled watchers without a response yet. */
	private final Map<Long, ModelWatcher> leaving = new HashMap<>();

	/** The watcher whose last response was a fragment. */
	private @Nullable Long unfinished;

	private int progressCount;

	private int compactedCount;

	ModelClient(WatchFixture fixture, ModelHistory history) {
		this.client = fixture.client();
		this.history = history;
	}

	void create(WatchCreateRequest.Builder request) {
		this.client.send(request);
		this.sent.add(new Sent(request.build(), this.history.revision()));
	}

	/** Checks all responses since the last call. */
	void check() {
		for (WatchResponse response : this.client.sink.take()) {
			check(response);
		}
		if (this.client.sink.isAborted()) {
			assertThat(this.watchers.values()).anyMatch(ModelWatcher::hasLostLargeRevision);
		}
	}

	private void check(WatchResponse response) {
		assertThat(response.getHeader().getClusterId()).isEqualTo(WatchFixture.HEADER.getClusterId());
		assertThat(response.getHeader().getRevision()).isLessThanOrEqualTo(this.history.revision());
		if (this.unfinished != null) {
			assertThat(response.getWatchId()).as("between fragments").isEqualTo(this.unfinished);
			assertThat(response.getEventsCount() > 0 || response.getCompactRevision() > 0).isTrue();
		}
		this.unfinished = response.getFragment() ? response.getWatchId() : null;
		if (response.getCreated()) {
			created(response);
		}
		else if (response.getCanceled()) {
			cancelled(response);
		}
		else if (response.getEventsCount() > 0) {
			watcher(response).events(response);
		}
		else {
			progress(response);
		}
	}

	private ModelWatcher watcher(WatchResponse response) {
		ModelWatcher watcher = this.watchers.get(response.getWatchId());
		assertThat(watcher).as("watcher of %s", response).isNotNull();
		return watcher;
	}

	private void created(WatchResponse response) {
		Sent answered = this.sent.remove();
		WatchCreateRequest request = answered.request();
		assertThat(response.getHeader().getRevision()).isEqualTo(answered.revision());
		boolean duplicate = request.getWatchId() != 0 && this.watchers.containsKey(request.getWatchId());
		boolean refused = duplicate || request.getStartRevision() < 0;
		assertThat(response.getCanceled()).as("%s", response).isEqualTo(refused);
		if (refused) {
			assertThat(response.getWatchId()).isEqualTo(-1);
			return;
		}
		if (request.getWatchId() != 0) {
			assertThat(response.getWatchId()).isEqualTo(request.getWatchId());
		}
		long start = (request.getStartRevision() > 0) ? request.getStartRevision() : answered.revision() + 1;
		ModelWatcher before = this.watchers.put(response.getWatchId(), new ModelWatcher(request, start, this.history));
		assertThat(before).as("a second watcher %s", response.getWatchId()).isNull();
	}

	private void cancelled(WatchResponse response) {
		long id = response.getWatchId();
		if (response.getCompactRevision() == 0) {
			assertThat(this.leaving.remove(id)).as("cancel of %s", id).isNotNull();
			this.watchers.remove(id);
			return;
		}
		assertThat(response.getHeader().getRevision()).isZero();
		assertThat(response.getCancelReason()).isEmpty();
		watcher(response).compacted(response.getCompactRevision());
		this.compactedCount++;
	}

	private void progress(WatchResponse response) {
		this.progressCount++;
		long revision = response.getHeader().getRevision();
		if (response.getWatchId() != -1) {
			watcher(response).progress(revision);
			return;
		}
		assertThat(this.watchers).isNotEmpty();
		this.watchers.values().forEach((watcher) -> watcher.progress(revision));
	}

	/** Cancels a watcher, if there is one. */
	void cancel(int choice) {
		List<Long> ids = new ArrayList<>(this.watchers.keySet());
		ids.removeAll(this.leaving.keySet());
		if (!ids.isEmpty()) {
			long id = ids.get(choice % ids.size());
			ModelWatcher watcher = this.watchers.get(id);
			assertThat(watcher).isNotNull();
			this.leaving.put(id, watcher);
			this.client.stream.request(
					WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)).build());
		}
	}

	/** Checks that no event is missing after everything was sent. */
	void checkComplete() {
		if (this.client.sink.isAborted()) {
			return;
		}
		assertThat(this.sent).isEmpty();
		assertThat(this.leaving).isEmpty();
		this.watchers.values().forEach(ModelWatcher::complete);
	}

	int progressCount() {
		return this.progressCount;
	}

	int compactedCount() {
		return this.compactedCount;
	}

	/** A create request, and the revision of the store when it was sent. */
	private record Sent(WatchCreateRequest request, long revision) {
	}

	/** A watcher, its next expected event, and its last known revision. */
	private static final class ModelWatcher {

		private final WatchCreateRequest request;

		private final long start;

		private final KeyRange range;

		private final ModelHistory history;

		/** The index of the next possible event in the history. */
		private int next;

		/** All later events must have a higher revision. */
		private long bookmark;

		private final List<Event> fragments = new ArrayList<>();

		private long fragmentRevision;

		private boolean ended;

		ModelWatcher(WatchCreateRequest request, long start, ModelHistory history) {
			this.request = request;
			this.start = start;
			this.range = KeyRange.of(request.getKey(), request.getRangeEnd());
			this.history = history;
		}

		void events(WatchResponse response) {
			assertThat(this.ended).isFalse();
			if (!this.fragments.isEmpty()) {
				assertThat(response.getHeader().getRevision()).isEqualTo(this.fragmentRevision);
			}
			this.fragments.addAll(response.getEventsList());
			this.fragmentRevision = response.getHeader().getRevision();
			if (response.getFragment()) {
				assertThat(this.request.getFragment()).isTrue();
				return;
			}
			whole(List.copyOf(this.fragments));
			this.fragments.clear();
		}

		/** Only such a revision is sent in steps, between which a compaction can come. */
		private boolean belongsToLargeRevision(Event event) {
			List<Event> all = this.history.events()
				.stream()
				.filter((each) -> each.getKv().getModRevision() == event.getKv().getModRevision() && wants(each))
				.toList();
			int bytes = WatchResponse.newBuilder().addAllEvents(all).build().getSerializedSize();
			return bytes > this.history.maxWholeBytes();
		}

		/** Checks a complete response: whole revisions without a gap. */
		private void whole(List<Event> events) {
			for (Event event : events) {
				check(event.getKv().getModRevision() > this.bookmark, this.bookmark, event);
				assertSame(event, nextExpected());
				this.next++;
			}
			long last = events.get(events.size() - 1).getKv().getModRevision();
			assertThat(last).isLessThanOrEqualTo(this.fragmentRevision);
			this.bookmark = last;
			Event following = nextExpected();
			if (following != null) {
				assertThat(following.getKv().getModRevision()).as("revision split").isGreaterThan(last);
			}
		}

		private void assertSame(Event event, @Nullable Event expected) {
			boolean mayLackPrevious = event.getKv().getModRevision() <= this.history.compactRevision();
			if (this.request.getPrevKv() && (event.hasPrevKv() || !mayLackPrevious)) {
				check(expected != null && event.equals(expected), expected, event);
			}
			else {
				Event bare = (expected != null) ? expected.toBuilder().clearPrevKv().build() : null;
				check(bare != null && event.equals(bare), bare, event);
			}
		}

		/** A cheap assertion, since there are millions of events. */
		private static void check(boolean holds, @Nullable Object expected, Event event) {
			if (!holds) {
				throw new AssertionError("event: " + event + " (expected: " + expected + ")");
			}
		}

		/** The next event for this watcher that was not delivered, or null. */
		private @Nullable Event nextExpected() {
			List<Event> events = this.history.events();
			while (this.next < events.size() && !wants(events.get(this.next))) {
				this.next++;
			}
			return (this.next < events.size()) ? events.get(this.next) : null;
		}

		private boolean wants(Event event) {
			boolean delete = event.getType() == Event.EventType.DELETE;
			WatchCreateRequest.FilterType filter = delete ? WatchCreateRequest.FilterType.NODELETE
					: WatchCreateRequest.FilterType.NOPUT;
			return event.getKv().getModRevision() >= this.start && !this.request.getFiltersList().contains(filter)
					&& this.range.contains(event.getKv().getKey().toByteArray());
		}

		void progress(long revision) {
			assertThat(this.ended).isFalse();
			assertThat(this.fragments).isEmpty();
			assertThat(revision).isGreaterThanOrEqualTo(Math.max(this.bookmark, this.request.getStartRevision()));
			Event expected = nextExpected();
			if (expected != null) {
				assertThat(expected.getKv().getModRevision()).as("missing at progress").isGreaterThan(revision);
			}
			this.bookmark = revision;
		}

		void compacted(long compactRevision) {
			assertThat(this.ended).isFalse();
			assertThat(this.fragments)
				.allMatch((event) -> belongsToLargeRevision(event) && event.getKv().getModRevision() < compactRevision);
			this.fragments.clear();
			// The previous values of a revision are lost with the revision before it.
			assertThat(compactRevision).isLessThanOrEqualTo(
					this.history.compactRevision() + ((this.request.getPrevKv() && hasLostLargeRevision()) ? 1 : 0));
			assertThat(Math.max(this.bookmark + 1, this.start)).isLessThan(compactRevision);
			this.ended = true;
		}

		boolean hasLostLargeRevision() {
			Event expected = nextExpected();
			return !this.ended && expected != null && belongsToLargeRevision(expected)
					&& expected.getKv().getModRevision() - (this.request.getPrevKv() ? 1 : 0) < this.history
						.compactRevision();
		}

		void complete() {
			assertThat(this.fragments).isEmpty();
			if (!this.ended) {
				assertThat(nextExpected()).as("missing at the end").isNull();
			}
		}

	}

}

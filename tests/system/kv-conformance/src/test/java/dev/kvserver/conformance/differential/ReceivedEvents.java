package dev.kvserver.conformance.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import org.jspecify.annotations.Nullable;

/**
 * The events of one watch stream that were not compared yet. A server joins revisions for
 * a watcher that is behind, which depends on time. So each event gets a response of its
 * own here, without the revision in its header.
 */
final class ReceivedEvents {

	private final Map<Long, List<WatchResponse>> byWatcher = new HashMap<>();

	/** The revision with which the last whole response of each watcher has ended. */
	private final Map<Long, Long> completed = new HashMap<>();

	/**
	 * Adds the next response of the stream.
	 * @param revision the current revision of the store
	 * @return what is wrong with the response, or {@code null}
	 */
	@Nullable String add(WatchResponse response, long revision) {
		long id = response.getWatchId();
		if (response.getCanceled()) {
			this.completed.remove(id);
		}
		if (response.getEventsCount() == 0) {
			return null;
		}
		long last = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
		if (response.getHeader().getRevision() < last || response.getHeader().getRevision() > revision) {
			return "header of a response with events up to " + last;
		}
		if (firstRevision(response) <= this.completed.getOrDefault(id, 0L)) {
			return "revision " + firstRevision(response) + " is split or repeated";
		}
		if (!response.getFragment()) {
			this.completed.put(id, last);
		}
		WatchResponse.Builder single = response.toBuilder().clearFragment();
		single.getHeaderBuilder().clearRevision();
		for (Event event : response.getEventsList()) {
			this.byWatcher.computeIfAbsent(id, (key) -> new ArrayList<>())
				.add(single.clearEvents().addEvents(event).build());
		}
		return null;
	}

	Set<Long> watchers() {
		return this.byWatcher.keySet();
	}

	/** Removes the events of a watcher before a revision, and returns a new list. */
	List<WatchResponse> takeBefore(long id, long endRevision) {
		List<WatchResponse> pending = this.byWatcher.getOrDefault(id, new ArrayList<>());
		List<WatchResponse> taken = new ArrayList<>(pending);
		taken.removeIf((response) -> firstRevision(response) >= endRevision);
		pending.removeIf((response) -> firstRevision(response) < endRevision);
		return taken;
	}

	private static long firstRevision(WatchResponse response) {
		return response.getEvents(0).getKv().getModRevision();
	}

}

package dev.kvserver.server.internal.service.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import org.slf4j.Logger;

import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

import static java.util.Objects.requireNonNull;

/**
 * Delivers history to watchers that are behind. Streams are served in turn, with a
 * limited amount of work for each. A stream is only served while it is ready. Loop
 * thread.
 * <p>
 * Each round serves one stream, and selects watchers that have similar cursors. The round
 * reads the history for all of them at once, and finds the matching events once for each
 * distinct range. It reads only as much history as the stream can accept for all selected
 * watchers, so that they advance together. Watchers that reach the loop's position become
 * synced. Watchers that are below the compact revision, or have lost their permission,
 * are cancelled.
 */
final class CatchUp {

	private static final Logger logger = LimitedLogger.getLogger(CatchUp.class);

	private static final String TOO_LARGE = "kvserver: the revision is too large for one response; "
			+ "read the keys again, or watch with the option fragment";

	/** The maximum number of watchers in a round. */
	private static final int WATCHERS_PER_ROUND = 512;

	private static final int ROUNDS_PER_TURN = 4;

	/** The maximum total size of the events that one round sends to its watchers. */
	private static final long BYTES_PER_ROUND = 2 << 20;

	private final WatchLoop loop;

	private final Outbox outbox;

	private final ResponseWriter writer;

	private final EventHistory history;

	private final StoredHistory stored;

	private final WatchOptions options;

	private final Deque<WatchStream> waiting = new ArrayDeque<>();

	/** The matching events of the current round for each range. */
	private RangeIndex<EventMatches> matches = new RangeIndex<>();

	/** All events of the current round. */
	private List<WatchEvent> events = new ArrayList<>();

	CatchUp(WatchLoop loop, Outbox outbox, ResponseWriter writer, EventHistory history, StoredHistory stored,
			WatchOptions options) {
		this.loop = loop;
		this.outbox = outbox;
		this.writer = writer;
		this.history = history;
		this.stored = stored;
		this.options = options;
	}

	/** Adds a stream to the queue if it has watchers that are behind. */
	void enqueue(WatchStream stream) {
		if (!stream.isCatchingUp() && !stream.behind().isEmpty()) {
			stream.setCatchingUp(true);
			this.waiting.add(stream);
		}
	}

	/** Runs a limited number of rounds, and returns how many were run. */
	int run(StoreView view) {
		int rounds = 0;
		while (rounds < ROUNDS_PER_TURN && !this.waiting.isEmpty()) {
			WatchStream stream = this.waiting.remove();
			stream.setCatchingUp(false);
			if (!stream.isEnded() && this.outbox.isReady(stream)) {
				LargeRevision large = stream.large();
				if (large != null) {
					step(large, view);
				}
				else {
					round(stream, view);
				}
				enqueue(stream);
				rounds++;
			}
		}
		if (this.waiting.isEmpty()) {
			this.stored.clear();
		}
		return rounds;
	}

	private void step(LargeRevision large, StoreView view) {
		Watcher watcher = large.watcher();
		WatchStream stream = watcher.stream();
		long after = watcher.cursor() + 1;
		switch (large.step(view)) {
			case INCOMPLETE -> {
				return;
			}
			case SENT -> {
				watcher.advance(after);
				stream.behind().remove(watcher);
				proceed(watcher);
			}
			case COMPACTED -> {
				long compactRevision = this.loop.newest().compactRevision();
				this.loop.compacted().report(watcher, compactRevision);
				cancel(watcher, Math.max(after, compactRevision), "");
			}
			case TOO_LARGE -> {
				logger.warn("A watch is cancelled at revision {}: {}", watcher.cursor(), TOO_LARGE);
				cancel(watcher, Math.max(after, this.loop.newest().compactRevision()), TOO_LARGE);
			}
		}
		stream.setLarge(null);
		// Resume the stream's requests, which were paused during the large revision.
		stream.signal();
	}

	private void round(WatchStream stream, StoreView view) {
		List<Watcher> chosen = choose(stream, view);
		if (chosen.isEmpty()) {
			return;
		}
		long from = Long.MAX_VALUE;
		for (int i = 0; i < chosen.size(); i++) {
			from = Math.min(from, chosen.get(i).cursor());
		}
		// As in etcd, a single watcher gets large responses.
		long maxBytes = (chosen.size() == 1) ? this.options.maxChunkBytes() : BYTES_PER_ROUND / chosen.size();
		StoredHistory.Chunk chunk = read(view, from, maxBytes);
		if (this.loop.newest().compactRevision() > from) {
			// Parts of the history may be missing after a compaction. The next round
			// cancels these watchers.
			this.stored.clear();
			stream.behind().addAll(chosen);
			return;
		}
		long last = gather(chosen, chunk, from, maxBytes);
		for (int i = 0; i < chosen.size(); i++) {
			deliver(chosen.get(i), last, view);
		}
		this.matches = new RangeIndex<>();
		this.events = new ArrayList<>();
	}

	/**
	 * Removes and returns the first watcher in the queue and the watchers with a similar
	 * cursor. Other watchers move to the end of the queue, and ended watchers are
	 * dropped.
	 */
	private List<Watcher> choose(WatchStream stream, StoreView view) {
		List<Watcher> chosen = new ArrayList<>();
		for (int i = Math.min(stream.behind().size(), WATCHERS_PER_ROUND); i > 0; i--) {
			Watcher watcher = stream.behind().remove();
			if (watcher.isEnded()) {
				continue;
			}
			if (watcher.isDenied()) {
				cancel(watcher, 0, WatchRequests.PERMISSION_DENIED);
				continue;
			}
			if (watcher.cursor() < view.compactRevision()) {
				this.loop.compacted().report(watcher, view.compactRevision());
				cancel(watcher, view.compactRevision(), "");
				continue;
			}
			if (chosen.isEmpty() || isSimilar(watcher, chosen.get(0))) {
				chosen.add(watcher);
			}
			else {
				stream.behind().add(watcher);
			}
		}
		return chosen;
	}

	private boolean isSimilar(Watcher watcher, Watcher other) {
		return Math.abs(watcher.cursor() - other.cursor()) < this.options.maxChunkRevisions();
	}

	/**
	 * Cancels a watcher. If {@code compactRevision} is set, clients report a compaction,
	 * and their applications read the keys again. If it is 0, clients report the reason,
	 * except for the Go client, which closes its channel without an error.
	 * <p>
	 * As in etcd, the watch ID remains in use until the client cancels it, and progress
	 * requests get no response until then. The Go client could otherwise pass a progress
	 * response to a channel that it has just closed, and panic.
	 */
	private void cancel(Watcher watcher, long compactRevision, String reason) {
		this.loop.remove(watcher);
		this.writer.control(watcher.stream(),
				WatchResponse.newBuilder()
					.setHeader(this.writer.header(0))
					.setWatchId(watcher.id())
					.setCanceled(true)
					.setCompactRevision(compactRevision)
					.setCancelReason(reason)
					.build());
	}

	private StoredHistory.Chunk read(StoreView view, long from, long maxBytes) {
		if (this.history.contains(from)) {
			List<RevisionEvents> revisions = this.history.read(from, this.options.maxChunkRevisions(),
					Math.min(maxBytes, this.options.maxChunkBytes()));
			return new StoredHistory.Chunk(from, revisions.get(revisions.size() - 1).revision(), revisions);
		}
		return this.stored.read(view, from, this.loop.position());
	}

	/**
	 * Finds the matching events for each range. Searches at least one revision, and
	 * returns the last revision that was searched.
	 */
	private long gather(List<Watcher> chosen, StoredHistory.Chunk chunk, long from, long maxBytes) {
		for (int i = 0; i < chosen.size(); i++) {
			if (this.matches.get(chosen.get(i).range()) == null) {
				this.matches.put(chosen.get(i).range(), new EventMatches());
			}
		}
		long bytes = 0;
		for (RevisionEvents revision : chunk.revisions()) {
			if (revision.revision() > this.loop.position()) {
				return this.loop.position();
			}
			if (revision.revision() < from) {
				continue;
			}
			if (bytes > 0 && bytes + revision.sizeBytes() > maxBytes) {
				return revision.revision() - 1;
			}
			for (WatchEvent event : revision.events()) {
				this.matches.match(event.key(), (found) -> found.add(this.events.size()));
				this.events.add(event);
			}
			bytes += revision.sizeBytes();
		}
		return Math.min(chunk.last(), this.loop.position());
	}

	private void deliver(Watcher watcher, long last, StoreView view) {
		WatchStream stream = watcher.stream();
		List<WatchEvent> rest = fromCursor(watcher);
		while (last >= watcher.cursor() && this.outbox.isOpen(stream)) {
			int count = rest.isEmpty() ? 0 : this.writer.countThatFits(watcher, rest, this.loop.position(), view);
			this.writer.events(watcher, rest.subList(0, count), watcher.cursor(), this.loop.position(), view);
			watcher.advance((count < rest.size()) ? rest.get(count).revision() : last + 1);
			rest = rest.subList(count, rest.size());
			if (count == 0 && !rest.isEmpty()) {
				this.loop.sendInSteps(watcher, this.loop.position(), view);
			}
		}
		proceed(watcher);
	}

	private void proceed(Watcher watcher) {
		if (watcher.cursor() > this.loop.position() && !watcher.isDenied()) {
			this.loop.synced(watcher);
		}
		else {
			watcher.stream().behind().add(watcher);
		}
	}

	private List<WatchEvent> fromCursor(Watcher watcher) {
		List<WatchEvent> found = requireNonNull(this.matches.get(watcher.range())).select(this.events, watcher.range());
		int first = 0;
		while (first < found.size() && found.get(first).revision() < watcher.cursor()) {
			first++;
		}
		return found.subList(first, found.size());
	}

}

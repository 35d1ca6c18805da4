package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.store.mvcc.view.KeyChanges;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/**
 * Delivers history to watchers that are behind. Streams are served in turn, with a
 * limited amount of work for each. A stream is only served while it is ready. Loop
 * thread.
 * <p>
 * Each round serves one stream, and gives one chunk of its range's history to one watcher
 * after the other, until the round's work is done. Watchers that reach the loop's
 * position become synced. Watchers that are below the compact revision, or have lost
 * their permission, are cancelled.
 * <p>
 * Consecutive watchers of different ranges share one read of the index, and a scan also
 * serves the watchers whose turn has not come. Together, they get as much as one watcher
 * alone, so their responses are written without asking their streams again whether they
 * are ready.
 */
final class CatchUp {

	private static final Logger logger = LimitedLogger.getLogger(CatchUp.class);

	private static final String TOO_LARGE = "kvserver: the revision is too large for one response; "
			+ "read the keys again, or watch with the option fragment";

	/** The work for one watcher, in bytes of history. */
	private static final int WATCHER_BYTES = 2 << 10;

	private static final int ROUNDS_PER_TURN = 64;

	/** The number of streams and watchers that are asked to take part in a scan. */
	private static final int MAX_OFFERS = 4_096;

	/** The size of the history after which live events have their turn. */
	private static final long BYTES_PER_TURN = 1 << 20;

	private final WatchLoop loop;

	private final Outbox outbox;

	private final ResponseWriter writer;

	private final StoredHistory stored;

	private final ResumingStreams resuming;

	private final SequencedSet<WatchStream> waiting = new LinkedHashSet<>();

	/** The watchers that share the next read. They are not in their streams' queues. */
	private final List<Watcher> sharing = new ArrayList<>();

	/** The ranges of these watchers; {@code null} if there is none. */
	private @Nullable IndexedHistory shared;

	/** The size of the history that this turn has read. */
	private long bytes;

	CatchUp(WatchLoop loop, Outbox outbox, ResponseWriter writer, StoredHistory stored, ResumingStreams resuming) {
		this.loop = loop;
		this.outbox = outbox;
		this.writer = writer;
		this.stored = stored;
		this.resuming = resuming;
	}

	/** Adds the stream of a new watcher that is behind. */
	void created(Watcher watcher) {
		this.resuming.created(watcher.stream(), this.loop.position() - watcher.cursor());
		enqueue(watcher.stream());
	}

	/** The time until a stream that is held back has to be served. */
	long idleNanos() {
		return this.resuming.remainingNanos();
	}

	/** Adds a stream to the queue if it has watchers that are behind. */
	void enqueue(WatchStream stream) {
		if (!stream.behind().isEmpty() && !this.resuming.contains(stream)) {
			this.waiting.add(stream);
		}
	}

	/** Runs a limited number of rounds, and returns how many were run. */
	int run(StoreView view) {
		this.resuming.release().forEach(this::enqueue);
		int rounds = 0;
		this.bytes = 0;
		while (rounds < ROUNDS_PER_TURN && this.bytes < BYTES_PER_TURN && !this.waiting.isEmpty()) {
			WatchStream stream = this.waiting.removeFirst();
			if (!stream.isEnded() && !this.resuming.contains(stream) && this.outbox.isReady(stream)) {
				LargeRevision large = stream.large();
				if (large != null) {
					step(large, view);
					this.bytes += BYTES_PER_TURN / 4;
				}
				else {
					round(stream, view);
				}
				enqueue(stream);
				rounds++;
			}
		}
		deliverShared(view);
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
		int watchers = stream.behind().size();
		for (int i = 0; i < watchers && this.bytes < BYTES_PER_TURN && this.outbox.isOpen(stream); i++) {
			Watcher watcher = stream.behind().remove();
			if (watcher.isEnded()) {
				continue;
			}
			if (watcher.isDenied()) {
				cancel(watcher, 0, WatchRequests.PERMISSION_DENIED);
			}
			else if (watcher.cursor() < view.compactRevision()) {
				this.loop.compacted().report(watcher, view.compactRevision());
				cancel(watcher, view.compactRevision(), "");
			}
			else if (watcher.cursor() > this.loop.position()) {
				proceed(watcher);
			}
			else {
				serve(watcher, view);
			}
		}
	}

	private void serve(Watcher watcher, StoreView view) {
		if (this.shared != null && this.shared.contains(watcher.range())) {
			deliverShared(view);
		}
		HistoryChunk chunk = this.stored.cached(view, watcher.range(), watcher.cursor());
		if (chunk != null) {
			deliver(watcher, chunk, view);
		}
		else if (!watcher.isSparse() && this.stored.hasManyKeys(view, watcher, this.loop.behind())) {
			scan(watcher, view);
		}
		else {
			lookUp(watcher, view);
		}
	}

	/** The other watchers stay in their queues, and find their cursors advanced. */
	private void scan(Watcher first, StoreView view) {
		HistoryScan scan = this.stored.scan(view, first, this.loop.position());
		int offers = offer(first.stream(), scan, MAX_OFFERS);
		for (Iterator<WatchStream> others = this.waiting.iterator(); offers > 0 && others.hasNext();) {
			offers = offer(others.next(), scan, offers - 1);
		}
		List<HistoryScan.Part> parts = scan.run();
		this.bytes += scan.wastedBytes();
		HistoryChunk own = scan.chunk(parts.getFirst());
		if (!scan.isSparse() && (parts.size() == 1 || own.bytes() >= BYTES_PER_TURN / 8)) {
			this.stored.keep(own);
		}
		for (HistoryScan.Part part : parts) {
			part.watcher().setSparse(scan.isSparse());
			write(part.watcher(), scan.chunk(part), view);
		}
		proceed(first);
	}

	/** Offers a number of a stream's watchers, and returns how many more may follow. */
	private int offer(WatchStream stream, HistoryScan scan, int offers) {
		if (stream.isEnded() || this.resuming.contains(stream) || !this.outbox.isOpen(stream)) {
			return offers;
		}
		int left = offers;
		for (Iterator<Watcher> each = stream.behind().iterator(); left > 0 && each.hasNext(); left--) {
			Watcher watcher = each.next();
			if (!watcher.isEnded() && !watcher.isDenied() && !watcher.wantsPrevious()) {
				scan.offer(new HistoryScan.Part(watcher));
			}
		}
		return left;
	}

	private void lookUp(Watcher watcher, StoreView view) {
		KeyChanges changes = KeyChanges.find(view, watcher.range(), watcher.cursor());
		watcher.setSparse(false);
		watcher.setChangedKeys(changes.changedKeys());
		if (changes.nextRevision() == changes.end() && changes.end() <= this.loop.position()) {
			deliver(watcher, this.stored.readRevision(view, watcher.range(), watcher.cursor(), changes.end()), view);
			return;
		}
		IndexedHistory group = (this.shared != null) ? this.shared : this.stored.group(view, this.loop.position());
		group.add(watcher.range(), watcher.cursor(), changes);
		this.shared = group;
		this.sharing.add(watcher);
		// Previous values do not count toward the size of a read, and can be large.
		if (group.isFull() || watcher.wantsPrevious()) {
			deliverShared(view);
		}
	}

	private void deliverShared(StoreView view) {
		if (this.shared == null) {
			return;
		}
		List<HistoryChunk> chunks = this.stored.read(this.shared);
		for (int i = 0; i < chunks.size(); i++) {
			Watcher watcher = this.sharing.get(i);
			deliver(watcher, chunks.get(i), view);
			enqueue(watcher.stream());
		}
		this.shared = null;
		this.sharing.clear();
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
	void cancel(Watcher watcher, long compactRevision, String reason) {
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

	private void deliver(Watcher watcher, HistoryChunk chunk, StoreView view) {
		write(watcher, chunk, view);
		proceed(watcher);
	}

	private void write(Watcher watcher, HistoryChunk chunk, StoreView view) {
		this.bytes += chunk.bytes() + WATCHER_BYTES;
		if (this.loop.newest().compactRevision() > watcher.cursor()) {
			// Parts of the history may be missing after a compaction. The next turn
			// cancels this watcher.
			this.stored.clear();
		}
		else if (watcher.stream().large() == null) {
			writeEvents(watcher, chunk, view);
		}
	}

	private void writeEvents(Watcher watcher, HistoryChunk chunk, StoreView view) {
		List<WatchEvent> rest = chunk.since(watcher.cursor());
		do {
			int count = rest.isEmpty() ? 0 : this.writer.countThatFits(watcher, rest, this.loop.position(), view);
			this.writer.events(watcher, rest.subList(0, count), watcher.cursor(), this.loop.position(), view);
			watcher.advance((count < rest.size()) ? rest.get(count).revision() : chunk.last() + 1);
			rest = rest.subList(count, rest.size());
			if (count == 0 && !rest.isEmpty()) {
				this.loop.sendInSteps(watcher, this.loop.position(), view);
			}
		}
		while (!rest.isEmpty() && this.outbox.isOpen(watcher.stream()));
	}

	private void proceed(Watcher watcher) {
		if (watcher.cursor() > this.loop.position() && !watcher.isDenied()) {
			this.loop.synced(watcher);
		}
		else {
			watcher.stream().behind().add(watcher);
		}
	}

}

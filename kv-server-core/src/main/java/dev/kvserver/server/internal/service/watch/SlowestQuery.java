package dev.kvserver.server.internal.service.watch;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.report.SlowWatcher;

/** A query for the watchers that are furthest behind. */
final class SlowestQuery {

	private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

	private final int max;

	private final CompletableFuture<List<SlowWatcher>> result = new CompletableFuture<>();

	SlowestQuery(int max) {
		if (max < 1) {
			throw new IllegalArgumentException("max: " + max + " (expected: above 0)");
		}
		this.max = max;
	}

	CompletableFuture<List<SlowWatcher>> result() {
		return this.result;
	}

	/**
	 * Completes the query; does nothing if it is complete. Loop thread, or any thread
	 * after the loop has ended.
	 */
	void complete(Collection<WatchStream> streams, long revision) {
		Comparator<Watcher> byCursor = Comparator.comparingLong(Watcher::cursor);
		PriorityQueue<Watcher> furthest = new PriorityQueue<>(byCursor.reversed());
		for (WatchStream stream : streams) {
			for (Watcher watcher : stream.behind()) {
				if (!watcher.isEnded() && !watcher.isSynced() && watcher.cursor() <= revision) {
					furthest.add(watcher);
					if (furthest.size() > this.max) {
						furthest.remove();
					}
				}
			}
		}
		this.result.complete(furthest.stream().sorted(byCursor).map((watcher) -> describe(watcher, revision)).toList());
	}

	private static SlowWatcher describe(Watcher watcher, long revision) {
		KeyRange range = watcher.range();
		return new SlowWatcher(watcher.stream().number(), watcher.id(), UnsafeByteOperations.unsafeWrap(range.start()),
				rangeEnd(range), watcher.cursor(), revision - watcher.cursor() + 1);
	}

	private static ByteString rangeEnd(KeyRange range) {
		byte[] end = range.end();
		if (range.isSingle()) {
			return ByteString.EMPTY;
		}
		return (end != null) ? UnsafeByteOperations.unsafeWrap(end) : NO_END;
	}

}

package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.proto.inspectpb.WatcherState;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * A query for the watchers that are furthest behind.
 *
 * @param <T> the description of a watcher
 */
final class SlowWatcherQuery<T> {

	private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

	private static final int MAX_KEY_BYTES = 256;

	private final int max;

	/** Whether the result is padded with watchers that are not behind. */
	private final boolean filled;

	/** Describes a watcher, given the watcher and the newest view. */
	private final BiFunction<Watcher, StoreView, T> describe;

	private final CompletableFuture<List<T>> result = new CompletableFuture<>();

	private SlowWatcherQuery(int max, boolean filled, BiFunction<Watcher, StoreView, T> describe) {
		Checks.require(max > 0, "max", max, "above 0");
		this.max = max;
		this.filled = filled;
		this.describe = describe;
	}

	static SlowWatcherQuery<SlowWatcher> ofSlow(int max) {
		return new SlowWatcherQuery<>(max, false, SlowWatcherQuery::slowWatcher);
	}

	static SlowWatcherQuery<WatcherState> ofAll(int max) {
		return new SlowWatcherQuery<>(max, true, SlowWatcherQuery::state);
	}

	CompletableFuture<List<T>> result() {
		return this.result;
	}

	/**
	 * Completes the query; does nothing if it is already complete. Loop thread, or any
	 * thread after the loop has ended.
	 */
	void complete(Collection<WatchStream> streams, StoreView view) {
		List<Watcher> found = furthest(streams, view);
		if (this.filled) {
			fill(found, streams, view);
		}
		this.result.complete(found.stream().map((watcher) -> this.describe.apply(watcher, view)).toList());
	}

	private List<Watcher> furthest(Collection<WatchStream> streams, StoreView view) {
		Comparator<Watcher> byCursor = Comparator.comparingLong(Watcher::cursor);
		PriorityQueue<Watcher> furthest = new PriorityQueue<>(byCursor.reversed());
		for (WatchStream stream : streams) {
			for (Watcher watcher : stream.behind()) {
				if (!watcher.isEnded() && lag(watcher, view) > 0) {
					furthest.add(watcher);
					if (furthest.size() > this.max) {
						furthest.remove();
					}
				}
			}
		}
		List<Watcher> sorted = new ArrayList<>(furthest);
		sorted.sort(byCursor);
		return sorted;
	}

	private void fill(List<Watcher> found, Collection<WatchStream> streams, StoreView view) {
		for (WatchStream stream : streams) {
			for (Watcher watcher : stream.watchers()) {
				if (found.size() == this.max) {
					return;
				}
				if (!watcher.isEnded() && lag(watcher, view) == 0) {
					found.add(watcher);
				}
			}
		}
	}

	private static long lag(Watcher watcher, StoreView view) {
		return watcher.isSynced() ? 0 : view.skipped().count(watcher.cursor() - 1, view.revision());
	}

	private static SlowWatcher slowWatcher(Watcher watcher, StoreView view) {
		KeyRange range = watcher.range();
		return new SlowWatcher(watcher.stream().number(), watcher.id(), Bytes.wrap(range.start()), rangeEnd(range),
				watcher.cursor(), lag(watcher, view));
	}

	private static WatcherState state(Watcher watcher, StoreView view) {
		return WatcherState.newBuilder()
			.setKey(cut(Bytes.wrap(watcher.range().start())))
			.setRangeEnd(cut(rangeEnd(watcher.range())))
			.setClient(watcher.stream().sink().client())
			.setUser(watcher.stream().authorizer().user())
			.setLag(lag(watcher, view))
			.build();
	}

	private static ByteString rangeEnd(KeyRange range) {
		if (range.isSingle()) {
			return ByteString.EMPTY;
		}
		byte[] end = range.end();
		return (end != null) ? Bytes.wrap(end) : NO_END;
	}

	private static ByteString cut(ByteString key) {
		return key.substring(0, Math.min(key.size(), MAX_KEY_BYTES));
	}

}

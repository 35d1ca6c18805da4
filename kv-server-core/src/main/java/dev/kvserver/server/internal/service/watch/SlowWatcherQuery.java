package dev.kvserver.server.internal.service.watch;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Ordering;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.inspectpb.WatcherState;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/** Finds and describes the watchers that are furthest behind. Loop thread. */
final class SlowWatcherQuery {

	private static final int MAX_KEY_BYTES = 256;

	private SlowWatcherQuery() {
	}

	/** Returns the watchers that are behind, slowest first. */
	static List<SlowWatcher> slowest(Collection<WatchStream> streams, StoreView view, int max) {
		return furthest(streams, view, max).stream().map((watcher) -> slowWatcher(watcher, view)).toList();
	}

	/** Like {@link #slowest}, but pads the list with watchers that are not behind. */
	static List<WatcherState> all(Collection<WatchStream> streams, StoreView view, int max) {
		FluentIterable<Watcher> synced = FluentIterable.from(streams)
			.transformAndConcat(WatchStream::watchers)
			.filter((watcher) -> !watcher.isEnded() && lag(watcher, view) == 0);
		return FluentIterable.concat(furthest(streams, view, max), synced)
			.limit(max)
			.transform((watcher) -> state(watcher, view))
			.toList();
	}

	private static List<Watcher> furthest(Collection<WatchStream> streams, StoreView view, int max) {
		Iterable<Watcher> behind = FluentIterable.from(streams)
			.transformAndConcat(WatchStream::behind)
			.filter((watcher) -> !watcher.isEnded() && lag(watcher, view) > 0);
		return Ordering.from(Comparator.comparingLong(Watcher::cursor)).leastOf(behind, max);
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
		return (end != null) ? Bytes.wrap(end) : Keys.OPEN_END;
	}

	private static ByteString cut(ByteString key) {
		return key.substring(0, Math.min(key.size(), MAX_KEY_BYTES));
	}

}

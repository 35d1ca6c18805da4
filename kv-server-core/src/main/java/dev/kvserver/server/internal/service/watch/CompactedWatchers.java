package dev.kvserver.server.internal.service.watch;

import java.util.function.LongPredicate;

import org.slf4j.Logger;

import dev.kvserver.server.internal.support.metrics.Counter;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/**
 * Logs and counts the watchers that are cancelled because of an automatic compaction.
 * etcd does not compact by default, so many clients never recreate a watcher after a
 * compaction, and some do not even log the cancellation.
 */
public final class CompactedWatchers {

	private final Logger logger = LimitedLogger.getLogger(CompactedWatchers.class);

	private final Counter count = new Counter();

	private volatile LongPredicate automatic = (compactRevision) -> false;

	CompactedWatchers() {
	}

	/**
	 * Sets the predicate that tells whether a compact revision comes from an automatic
	 * compaction rather than from a client's request. It is called on the loop's thread,
	 * and must not block.
	 */
	public void reportIf(LongPredicate automatic) {
		this.automatic = automatic;
	}

	/** Returns the number of watchers that were reported. Any thread. */
	public long count() {
		return this.count.value();
	}

	void report(Watcher watcher, long compactRevision) {
		if (!this.automatic.test(compactRevision)) {
			return;
		}
		this.count.increment();
		String client = watcher.stream().sink().client();
		// The range is at the end of the message, since the logger truncates long lines.
		this.logger.warn(
				"A watcher is cancelled, since it needs revision {} and the history is compacted at revision {}. "
						+ "Its client has to read the keys again and create a new watcher. A client that watches "
						+ "quiet keys should request progress notifications. Client: {}, range: {}",
				watcher.cursor(), compactRevision, client.isEmpty() ? "this application" : client, watcher.range());
	}

}

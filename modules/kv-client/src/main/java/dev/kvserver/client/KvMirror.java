package dev.kvserver.client;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of all keys with a prefix. It is updated by a watch, so reads neither
 * block nor need a request, but may return earlier values than the server. While the
 * server is unavailable, the copy remains as it was. Afterwards, it is correct again,
 * also if the server has compacted the missed changes, or has lost its data.
 *
 * <pre class="code">
 * KvMirror flags = KvMirror.open(client, "flags/", (changes) -&gt; changes.forEach(this::log));
 * flags.started().join();
 * KvEntry darkMode = flags.get("flags/dark-mode");
 * </pre>
 *
 * Thread-safe. The copy is updated until the cache or the client is closed, or the server
 * rejects the watch. It can be read even then. If it would take more than a quarter of
 * the maximum heap, it is given up, and each read throws a {@link KvException}.
 */
public final class KvMirror implements KvWatch {

	private final KvWatchListener listener;

	/** Guarded by this. */
	private final SortedMap<ByteString, KvEntry> entries = new TreeMap<>(
			ByteString.unsignedLexicographicalComparator());

	/** The values of {@link #entries}, {@code null} after a change. Guarded by this. */
	private @Nullable List<KvEntry> all;

	/** Why the copy was given up, if it was. Guarded by this. */
	private @Nullable KvException tooLarge;

	private final KvWatch watch;

	private KvMirror(ClientContext client, String prefix, KvWatchListener listener) {
		this.listener = client.traced(listener);
		this.watch = client.background().copy(prefix, new Updater());
	}

	/**
	 * Opens a cache. Does not block: it is empty until {@link #started()} has completed.
	 * @param client the client
	 * @param prefix the prefix; empty for all keys
	 * @return the cache
	 * @throws IllegalStateException if the client is closed
	 */
	public static KvMirror open(KvClient client, String prefix) {
		return new KvMirror(KvClient.contextOf(client).background(), prefix, (changes) -> {
		});
	}

	/**
	 * Opens a cache with a listener. Does not block.
	 * @param client the client
	 * @param prefix the prefix; empty for all keys
	 * @param listener receives each change after it was applied to the cache, with the
	 * previous value. The existing keys are the first changes. Changes that were missed
	 * and cannot be read anymore are delivered as one change for each key that differs,
	 * including deletions
	 * @return the cache
	 * @throws IllegalStateException if the client is closed
	 */
	public static KvMirror open(KvClient client, String prefix, KvWatchListener listener) {
		return new KvMirror(KvClient.contextOf(client), prefix, listener);
	}

	/**
	 * Returns one key.
	 * @param key the key, including the prefix
	 * @return its value and revisions, or {@code null} if it does not exist
	 */
	public synchronized @Nullable KvEntry get(String key) {
		requireCopy();
		return this.entries.get(ByteString.copyFromUtf8(key));
	}

	/**
	 * Returns all keys as of one revision.
	 * @return the keys in their order, an immutable list
	 */
	public synchronized List<KvEntry> getAll() {
		requireCopy();
		if (this.all == null) {
			this.all = List.copyOf(this.entries.values());
		}
		return this.all;
	}

	/**
	 * Completes when the cache contains the existing keys. Fails if the server rejects
	 * the watch, or the cache is closed before.
	 * @return the revision of these keys; a new future for each call
	 */
	@Override
	public CompletableFuture<Long> started() {
		return this.watch.started();
	}

	@Override
	public boolean isRunning() {
		return this.watch.isRunning();
	}

	@Override
	public void close() {
		this.watch.close();
	}

	private void requireCopy() {
		if (this.tooLarge != null) {
			throw new KvException(this.tooLarge.code(), this.tooLarge.getMessage(), this.tooLarge);
		}
	}

	private synchronized void giveUp(KvException cause) {
		this.tooLarge = cause;
		this.entries.clear();
		this.all = null;
	}

	/** Applies changes, and returns those that differ from the known values. */
	private synchronized List<KvEvent> apply(List<KvEvent> events) {
		List<KvEvent> changes = new ArrayList<>(events.size());
		for (KvEvent event : events) {
			KvEntry previous = event.isDelete() ? this.entries.remove(event.key())
					: this.entries.put(event.key(), event.entry());
			if (!event.entry().equals(previous)) {
				changes.add(KvEvent.of(event.type(), event.entry(), previous));
			}
		}
		this.all = null;
		return changes;
	}

	private final class Updater implements KvWatchListener {

		@Override
		public void onEvents(List<KvEvent> events) {
			List<KvEvent> changes = apply(events);
			if (!changes.isEmpty()) {
				KvMirror.this.listener.onEvents(changes);
			}
		}

		@Override
		public long onCompacted(long compactRevision) {
			return KvMirror.this.listener.onCompacted(compactRevision);
		}

		@Override
		public void onFailed(RuntimeException cause) {
			if (cause instanceof HeapLimit.Exceeded exceeded) {
				giveUp(exceeded);
			}
			KvMirror.this.listener.onFailed(cause);
		}

	}

}

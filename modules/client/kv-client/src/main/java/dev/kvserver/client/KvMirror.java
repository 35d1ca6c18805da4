package dev.kvserver.client;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;

/**
 * A local copy of all keys with a prefix, for keys that are read often. Reading the copy
 * does not block, and needs no request:
 *
 * <pre class="code">
 * KvMirror flags = KvMirror.open(client, "flags/", (changes) -&gt; changes.forEach(this::log));
 * flags.started().join();
 * KvEntry darkMode = flags.get("flags/dark-mode");
 * </pre>
 *
 * A watch updates the copy, so a read can return a value that has just been replaced in
 * the store. While the server is unavailable, the copy stays as it was. When the server
 * is back, the copy catches up, even if the server has compacted the missed changes, or
 * has lost its data.
 * <p>
 * The updates end when the mirror or the client is closed, or when the server rejects the
 * watch. The copy can still be read after that.
 * <p>
 * If the copy would take more than a quarter of the maximum heap, it is discarded, and
 * each read throws a {@link KvException}. This class is thread-safe.
 */
public final class KvMirror implements KvWatch {

	private final KvWatchListener listener;

	/** Guarded by this. */
	private final SortedMap<ByteString, KvEntry> entries = new TreeMap<>(
			ByteString.unsignedLexicographicalComparator());

	/**
	 * A cached list of the values in {@link #entries}. Each change resets it to
	 * {@code null}. Guarded by this.
	 */
	private @Nullable List<KvEntry> all;

	/** Why the copy was discarded, if it was. Guarded by this. */
	private @Nullable KvException tooLarge;

	private final KvWatch watch;

	private KvMirror(KvClient client, String prefix, KvWatchListener listener) {
		this.listener = listener;
		this.watch = KvClient.partsOf(client).watcher().background().copy(prefix, new Updater());
	}

	/**
	 * Opens a mirror without blocking. The mirror is empty until {@link #started()} has
	 * completed.
	 * @param client the client
	 * @param prefix the prefix; empty for all keys
	 * @return the mirror
	 * @throws IllegalStateException if the client is closed
	 */
	public static KvMirror open(KvClient client, String prefix) {
		return new KvMirror(client, prefix, (changes) -> {
		});
	}

	/**
	 * Opens a mirror with a listener, without blocking. The listener first receives the
	 * existing keys. It then receives each change after the mirror has applied it. Each
	 * event includes the previous value. If the mirror has missed changes and the server
	 * can no longer provide them, the listener receives one change for each key that
	 * differs, including deletions.
	 * @param client the client
	 * @param prefix the prefix; empty for all keys
	 * @param listener receives the changes
	 * @return the mirror
	 * @throws IllegalStateException if the client is closed
	 */
	public static KvMirror open(KvClient client, String prefix, KvWatchListener listener) {
		return new KvMirror(client, prefix, KvClient.partsOf(client).tracing().traced(listener));
	}

	/**
	 * Returns one key.
	 * @param key the key, including the prefix
	 * @return its value and revisions, or {@code null} if it does not exist
	 */
	public synchronized @Nullable KvEntry get(String key) {
		requireCopy();
		return this.entries.get(Keys.of(key));
	}

	/**
	 * Returns all keys as of one revision.
	 * @return an immutable list of the entries in key order
	 */
	public synchronized List<KvEntry> getAll() {
		requireCopy();
		if (this.all == null) {
			this.all = List.copyOf(this.entries.values());
		}
		return this.all;
	}

	/**
	 * Completes when the mirror contains the existing keys. Fails if the server rejects
	 * the watch, or if the mirror is closed before that.
	 * @return a future for the revision at which the keys were read. Each call returns a
	 * new future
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

	/** Applies events to the copy, and returns the events that actually changed it. */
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

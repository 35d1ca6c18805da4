package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import org.jspecify.annotations.Nullable;

/** Records all changes since a given revision, in order. Thread-safe. */
final class EventLog implements KvStore.Watch {

	private final String namespace;

	/** Guarded by this. */
	private final List<KvChange> changes = new ArrayList<>();

	/** Guarded by this. */
	private long revision;

	/** The memory use of the changes. Guarded by this. */
	private long bytes;

	/** Guarded by this. */
	private @Nullable String end;

	private final KvStore.Watch watch;

	EventLog(KvStore store, String namespace, long startRevision) {
		this.namespace = namespace;
		this.revision = startRevision - 1;
		// Watches all keys, to know up to which revision the changes are complete.
		WatchCreateRequest request = WatchCreateRequest.newBuilder()
			.setKey(Keys.OPEN_END)
			.setRangeEnd(Keys.OPEN_END)
			.setStartRevision(startRevision)
			.setFragment(true)
			.build();
		this.watch = store.watch(request, this::take);
	}

	private synchronized void take(WatchResponse response) {
		for (Event event : response.getEventsList()) {
			this.revision = event.getKv().getModRevision() - (response.getFragment() ? 1 : 0);
			KvChange change = DefaultKvChange.of(event);
			if (this.end == null && change.key().startsWith(this.namespace)) {
				this.bytes += HeapLimit.bytes(KvEntry.of(event.getKv()));
				this.changes.add(new DefaultKvChange(change.key().substring(this.namespace.length()), change.value()));
			}
		}
		if (this.bytes > HeapLimit.BYTES) {
			this.changes.clear();
			this.end = new HeapLimit.Exceeded("The changes of the test", "Write less").getMessage();
		}
		else if (response.getCanceled()) {
			this.end = (response.getCompactRevision() > 0)
					? "history up to revision " + response.getCompactRevision() + " is compacted"
					: response.getCancelReason();
		}
		notifyAll();
	}

	/**
	 * Waits for changes of keys with a prefix.
	 * @param keyPrefix the prefix
	 * @param count the number of changes to wait for
	 * @param timeout the maximum time to wait
	 * @return all changes so far, which can be more than {@code count}, or fewer if the
	 * timeout expires
	 */
	List<KvChange> await(String keyPrefix, int count, Duration timeout) {
		await(() -> matching(keyPrefix).size() >= count, timeout);
		return matching(keyPrefix);
	}

	/**
	 * Waits for all changes up to a revision.
	 * @param until the revision
	 * @param keyPrefix the prefix of the keys
	 * @param timeout the maximum time to wait
	 * @return the changes of keys with the prefix
	 */
	List<KvChange> upTo(long until, String keyPrefix, Duration timeout) {
		if (!await(() -> this.revision >= until, timeout)) {
			throw new AssertionError("The watch has not reached revision " + until + " within " + timeout);
		}
		return matching(keyPrefix);
	}

	private synchronized boolean await(BooleanSupplier condition, Duration timeout) {
		long deadline = System.nanoTime() + timeout.toNanos();
		while (this.end == null && !condition.getAsBoolean()) {
			long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
			if (millis <= 0) {
				return false;
			}
			try {
				wait(millis);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return false;
			}
		}
		return true;
	}

	private synchronized List<KvChange> matching(String keyPrefix) {
		if (this.end != null) {
			throw new AssertionError("The watch has ended: " + this.end);
		}
		return this.changes.stream().filter((change) -> change.key().startsWith(keyPrefix)).toList();
	}

	@Override
	public void close() {
		this.watch.close();
	}

}

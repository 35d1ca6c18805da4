package dev.kvserver.client;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;

import static java.util.Objects.requireNonNull;

/** Records the events of a watch. */
public final class EventLog implements KvWatchListener {

	public final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

	public final BlockingQueue<Long> compactions = new LinkedBlockingQueue<>();

	public final BlockingQueue<RuntimeException> failures = new LinkedBlockingQueue<>();

	@Override
	public void onEvents(List<KvEvent> received) {
		this.events.addAll(received);
	}

	@Override
	public long onCompacted(long compactRevision) {
		this.compactions.add(compactRevision);
		return compactRevision;
	}

	@Override
	public void onFailed(RuntimeException cause) {
		this.failures.add(cause);
	}

	/** Waits for the next event. */
	public KvEvent next() {
		return next(this.events);
	}

	/**
	 * Waits until there are the given number of keys with a prefix, and returns the
	 * newest one.
	 */
	public static KvEntry awaitKey(KvClient client, String prefix, int count) {
		EventLog log = new EventLog();
		try (KvWatch watch = client.watch(KvWatchRequest.prefix(prefix).initialValues().onlyPuts(), log)) {
			KvEvent last = log.next();
			for (int i = 1; i < count && watch.isRunning(); i++) {
				last = log.next();
			}
			return last.entry();
		}
	}

	public static <T> T next(BlockingQueue<T> queue) {
		try {
			return requireNonNull(queue.poll(30, TimeUnit.SECONDS), "nothing was received in time");
		}
		catch (InterruptedException ex) {
			throw new AssertionError(ex);
		}
	}

}

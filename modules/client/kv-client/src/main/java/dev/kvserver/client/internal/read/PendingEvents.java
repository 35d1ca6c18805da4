package dev.kvserver.client.internal.read;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.watch.KvEvent;

/** The events of a stream that wait for the rest of their revision. Not thread-safe. */
final class PendingEvents {

	private final List<KvEvent> events = new ArrayList<>();

	private long bytes;

	void add(KvEvent event) {
		this.events.add(event);
		this.bytes += bytes(event);
	}

	boolean isEmpty() {
		return this.events.isEmpty();
	}

	long lastRevision() {
		return this.events.getLast().revision();
	}

	/** Removes and returns the events of all earlier revisions. */
	List<KvEvent> takeBefore(long revision) {
		List<KvEvent> taken = new ArrayList<>(
				this.events.stream().takeWhile((event) -> event.revision() < revision).toList());
		this.events.subList(0, taken.size()).clear();
		this.bytes -= taken.stream().mapToLong(PendingEvents::bytes).sum();
		return taken;
	}

	/** Throws {@link HeapLimit.Exceeded} if too much is waiting. */
	void checkSize() {
		HeapLimit.check(this.bytes, "The events of one revision", DeliveredKeys.REMEDY);
	}

	private static long bytes(KvEvent event) {
		return HeapLimit.bytes(event.entry()) + HeapLimit.bytes(event.previous());
	}

}

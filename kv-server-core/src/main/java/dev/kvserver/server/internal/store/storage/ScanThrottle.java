package dev.kvserver.server.internal.store.storage;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import dev.kvserver.api.Clock;

/**
 * Makes a long scan yield disk and CPU time to writes. If the store was written to during
 * a step of the scan, the scan pauses for as long as that step took. A scan therefore
 * takes about twice as long on a busy store, and is not slowed down on an idle store.
 */
final class ScanThrottle {

	/** Scans up to this size finish within a second and are not throttled. */
	static final int UNPAUSED_BYTES = 256 << 20;

	/** The size of a step, which takes about a millisecond to read. */
	static final int STEP_BYTES = 256 << 10;

	/** Caps the pause, since a step can include time spent waiting for a client. */
	static final long MAX_PAUSE_NANOS = 10_000_000;

	private final LongSupplier writes;

	private final Clock clock;

	private final LongConsumer pause;

	private long remainingBytes = UNPAUSED_BYTES;

	private long writesBefore;

	private long begin;

	ScanThrottle(LongSupplier writes, Clock clock, LongConsumer pause) {
		this.writes = writes;
		this.clock = clock;
		this.pause = pause;
		this.writesBefore = writes.getAsLong();
		this.begin = clock.nanoTime();
	}

	/** Counts bytes that were read. May block. */
	void read(int bytes) {
		this.remainingBytes -= bytes;
		if (this.remainingBytes <= 0) {
			long written = this.writes.getAsLong();
			if (written != this.writesBefore) {
				this.pause.accept(Math.min(this.clock.nanoTime() - this.begin, MAX_PAUSE_NANOS));
			}
			this.remainingBytes = STEP_BYTES;
			this.writesBefore = written;
			this.begin = this.clock.nanoTime();
		}
	}

}

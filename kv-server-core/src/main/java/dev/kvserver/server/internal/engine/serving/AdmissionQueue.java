package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.slf4j.LoggerFactory;

/**
 * Lets calls wait in turn for memory on a server that cannot evict clients. A client that
 * stalls could keep its memory forever. So if the queue stands still for a while, and an
 * admitted call is waiting for its client, the queue admits all calls until it has room
 * again. Thread-safe; no method blocks.
 */
final class AdmissionQueue {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(AdmissionQueue.class));

	/** A standstill is noticed after one to two of these delays. */
	private static final Executor LATER = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, DaemonThreads.ASYNC);

	private final long maxBytes;

	/* Guarded by this. */

	private final Set<Turn> waiting = new LinkedHashSet<>();

	private long usedBytes;

	private long admissions;

	/** The admitted calls that depend on their clients. */
	private int awaitingClients;

	private boolean checkScheduled;

	private boolean stalled;

	/**
	 * Creates an empty queue.
	 * @param maxBytes the memory of all admitted calls; a single call may have more
	 */
	AdmissionQueue(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	synchronized boolean isUnused() {
		return this.usedBytes == 0 && this.waiting.isEmpty();
	}

	private void admit() {
		for (Turn turn : takeAdmitted()) {
			try {
				turn.admitted.run();
			}
			catch (RuntimeException ex) {
				FAILURES.report("A call that was waiting for memory failed", ex);
			}
		}
	}

	private synchronized List<Turn> takeAdmitted() {
		List<Turn> admitted = new ArrayList<>();
		for (Iterator<Turn> turns = this.waiting.iterator(); turns.hasNext();) {
			Turn next = turns.next();
			long bytes = next.wanted.getAsLong();
			if (this.usedBytes == 0 || this.usedBytes + bytes <= this.maxBytes) {
				this.stalled = false;
			}
			else if (!this.stalled) {
				scheduleCheck();
				break;
			}
			turns.remove();
			next.count(bytes, true);
			this.admissions++;
			admitted.add(next);
		}
		return admitted;
	}

	private void scheduleCheck() {
		if (!this.checkScheduled) {
			this.checkScheduled = true;
			long before = this.admissions;
			LATER.execute(() -> checkProgress(before));
		}
	}

	private void checkProgress(long admissionsBefore) {
		synchronized (this) {
			this.checkScheduled = false;
			this.stalled = this.admissions == admissionsBefore && this.awaitingClients > 0 && !this.waiting.isEmpty();
		}
		admit();
	}

	/** The place of a call in the queue, and then its memory. */
	final class Turn {

		private final LongSupplier wanted;

		private final Runnable admitted;

		/* Guarded by the queue. */

		private long bytes;

		private boolean awaitsClient;

		private boolean ended;

		/**
		 * Creates a turn that does not wait yet.
		 * @param wanted returns the memory that the call needs, when it is next
		 * @param admitted called on any thread when the call has its memory
		 */
		Turn(LongSupplier wanted, Runnable admitted) {
			this.wanted = wanted;
			this.admitted = admitted;
		}

		/** Joins the queue. Must be called at most once. */
		void begin() {
			synchronized (AdmissionQueue.this) {
				if (!this.ended) {
					AdmissionQueue.this.waiting.add(this);
				}
			}
			admit();
		}

		/**
		 * Notes the real size of a request, which only depends on the server from now on.
		 */
		void arrived(long realBytes) {
			synchronized (AdmissionQueue.this) {
				count(this.ended ? 0 : realBytes, false);
			}
			admit();
		}

		/** Leaves the queue, or releases the memory. May be called at any time. */
		void end() {
			synchronized (AdmissionQueue.this) {
				this.ended = true;
				AdmissionQueue.this.waiting.remove(this);
				count(0, false);
			}
			admit();
		}

		private void count(long newBytes, boolean awaits) {
			AdmissionQueue.this.awaitingClients += Boolean.compare(awaits, this.awaitsClient);
			this.awaitsClient = awaits;
			AdmissionQueue.this.usedBytes += newBytes - this.bytes;
			this.bytes = newBytes;
		}

	}

}

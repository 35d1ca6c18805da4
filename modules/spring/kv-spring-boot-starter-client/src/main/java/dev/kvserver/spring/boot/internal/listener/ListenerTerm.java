package dev.kvserver.spring.boot.internal.listener;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import dev.kvserver.client.internal.runtime.PositionListener;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Passes the events of one leadership to a listener, in <em>steps</em>. A position cannot
 * point into a revision, so a step is a whole revision, a list of them, or one call with
 * existing keys. A hand-over waits for the current step.
 * <p>
 * A step only counts if this instance still leads at its end. Otherwise, its calls may
 * have been skipped or interrupted, and the next leader repeats it. Thread-safe.
 */
final class ListenerTerm implements PositionListener {

	private static final Log logger = LogFactory.getLog(ListenerTerm.class);

	private final KvListenerMethod method;

	private final KvWatchListener calls;

	private final PositionKeys positions;

	private final PositionTracker tracker;

	private final BooleanSupplier leads;

	/** Done while no step is in progress. Guarded by this. */
	private CompletableFuture<Void> step = CompletableFuture.completedFuture(null);

	/** Whether no further step may begin. Guarded by this. */
	private boolean finishing;

	/** Whether the position has not moved past the last gap yet. Guarded by this. */
	private boolean inGap;

	/**
	 * Creates a term.
	 * @param calls calls the method, and returns when its work has completed
	 * @param leads whether the leadership of this term lasts
	 */
	ListenerTerm(KvListenerMethod method, KvWatchListener calls, PositionKeys positions, PositionTracker tracker,
			BooleanSupplier leads) {
		this.method = method;
		this.calls = calls;
		this.positions = positions;
		this.tracker = tracker;
		this.leads = leads;
	}

	PositionTracker tracker() {
		return this.tracker;
	}

	/** Begins no further step. The result completes after the current one. */
	synchronized CompletableFuture<Void> finishStep() {
		this.finishing = true;
		return this.step.copy();
	}

	@Override
	public void onValues(List<KvEvent> values) {
		List<KvEvent> wanted = this.positions.removeFrom(values);
		for (List<KvEvent> call : this.method.takesLists() ? List.of(wanted) : wanted.stream().map(List::of).toList()) {
			if (beginStep()) {
				call(call);
				endStep();
			}
		}
	}

	@Override
	public void onPart(List<KvEvent> events) {
		if (beginStep()) {
			call(this.positions.removeFrom(events));
		}
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		if (this.method.takesLists()) {
			handle(events);
		}
		else {
			events.stream()
				.collect(Collectors.groupingBy(KvEvent::revision, LinkedHashMap::new, Collectors.toList()))
				.values()
				.forEach(this::handle);
		}
	}

	/** Handles complete revisions in one step. */
	private void handle(List<KvEvent> events) {
		if (!beginStep()) {
			return;
		}
		List<KvEvent> wanted = this.positions.removeFrom(events);
		if (wanted.isEmpty()) {
			events.forEach((event) -> this.tracker.skip(event.revision()));
		}
		else {
			this.tracker.idleBefore(events.getFirst().revision());
			call(wanted);
			if (this.leads.getAsBoolean()) {
				this.tracker.handledBefore(events.getLast().revision() + 1);
			}
		}
		endStep();
	}

	private void call(List<KvEvent> events) {
		if (!events.isEmpty()) {
			this.tracker.callBegins();
			this.calls.onEvents(events);
			this.tracker.callEnded();
		}
	}

	/** Begins a step, or continues that of a revision which arrives in parts. */
	private synchronized boolean beginStep() {
		if (!this.leads.getAsBoolean()) {
			// Nothing may count after an event that was left out.
			this.finishing = true;
			endStep();
		}
		if (this.step.isDone() && !this.finishing) {
			this.step = new CompletableFuture<>();
		}
		return !this.step.isDone();
	}

	private synchronized void endStep() {
		this.step.complete(null);
	}

	@Override
	public synchronized void onPosition(long position) {
		if (this.step.isDone() && beginStep()) {
			if (this.inGap) {
				this.tracker.handledBefore(position);
			}
			else {
				this.tracker.idleBefore(position);
			}
			this.inGap = false;
			endStep();
		}
	}

	@Override
	public long onCompacted(long compactRevision) {
		if (beginStep()) {
			try {
				reportGap(compactRevision);
			}
			finally {
				endStep();
			}
		}
		return compactRevision;
	}

	private void reportGap(long compactRevision) {
		synchronized (this) {
			this.inGap = true;
		}
		logger.warn("The listener " + this.method.invoker().id() + " may have missed changes, since the store does "
				+ "not have all revisions from its position on. It continues at revision " + compactRevision);
		this.calls.onCompacted(compactRevision);
	}

	@Override
	public void onFailed(RuntimeException cause) {
		endStep();
		this.calls.onFailed(cause);
	}

}

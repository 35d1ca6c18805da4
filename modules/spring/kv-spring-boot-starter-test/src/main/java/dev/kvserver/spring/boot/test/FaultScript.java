package dev.kvserver.spring.boot.test;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.RangeRequest;

/** The faults for the next calls, by method. Thread-safe. */
final class FaultScript {

	private final Map<String, Queue<Fault>> faults = new ConcurrentHashMap<>();

	private final Queue<HeldCall> held = new ConcurrentLinkedQueue<>();

	void add(KvMethod method, Fault fault) {
		if (fault instanceof Fault.Hold hold) {
			this.held.add(hold.call());
		}
		this.faults.computeIfAbsent(method.fullName(), (name) -> new ConcurrentLinkedQueue<>()).add(fault);
	}

	/** Returns the fault for a call, or {@code null} if there is none. */
	@Nullable Fault next(String fullMethodName) {
		Queue<Fault> queue = this.faults.get(fullMethodName);
		return (queue != null) ? queue.poll() : null;
	}

	/**
	 * Returns the fault for a call whose request is known. The client measures its
	 * budgets in the background, at times that no test controls, so those calls get no
	 * fault.
	 */
	@Nullable Fault next(String fullMethodName, Object request) {
		return (request instanceof RangeRequest range && range.getReportSpace()) ? null : next(fullMethodName);
	}

	/** Whether the request is needed to decide if a call to this method gets a fault. */
	boolean needsRequest(String fullMethodName) {
		Queue<Fault> queue = this.faults.get(fullMethodName);
		return queue != null && !queue.isEmpty() && fullMethodName.equals(KvMethod.RANGE.fullName());
	}

	/** Removes all remaining faults, and aborts the calls that are held. */
	void clear() {
		this.faults.clear();
		for (HeldCall call = this.held.poll(); call != null; call = this.held.poll()) {
			call.abort();
		}
	}

}

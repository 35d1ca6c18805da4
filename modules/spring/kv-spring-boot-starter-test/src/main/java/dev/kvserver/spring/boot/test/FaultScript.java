package dev.kvserver.spring.boot.test;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.PrefixMarker;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/** The faults for the next calls, by method. Thread-safe. */
final class FaultScript {

	private final Map<String, Queue<Fault>> faults = new ConcurrentHashMap<>();

	void add(KvMethod method, Fault fault) {
		this.faults.computeIfAbsent(method.fullName(), (name) -> new ConcurrentLinkedQueue<>()).add(fault);
	}

	/** Returns the fault for a call, or {@code null} if there is none. */
	@Nullable Fault next(String fullMethodName) {
		Queue<Fault> queue = this.faults.get(fullMethodName);
		return (queue != null) ? queue.poll() : null;
	}

	/**
	 * The same for a call whose request is known. The client measures its budgets and
	 * records its prefixes in the background, at times that no test controls, so those
	 * calls get no fault.
	 */
	@Nullable Fault next(String fullMethodName, Object request) {
		return isInBackground(request) ? null : next(fullMethodName);
	}

	private static boolean isInBackground(Object request) {
		if (request instanceof TxnRequest txn) {
			return PrefixMarker.isCreation(txn);
		}
		return request instanceof RangeRequest range && range.getReportSpace();
	}

	/** Whether the request decides if a call of a method gets a fault. */
	boolean needsRequest(String fullMethodName) {
		Queue<Fault> queue = this.faults.get(fullMethodName);
		return queue != null && !queue.isEmpty()
				&& (fullMethodName.equals(KvMethod.RANGE.fullName()) || fullMethodName.equals(KvMethod.TXN.fullName()));
	}

	/** Removes all remaining faults. Calls that are held are not released. */
	void clear() {
		this.faults.clear();
	}

}

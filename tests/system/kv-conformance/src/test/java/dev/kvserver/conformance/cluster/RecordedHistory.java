package dev.kvserver.conformance.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.Event.EventType;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The operations of all clients on a store that was empty, and all events that the store
 * has afterwards. Each response has a revision, so there is only one possible order, and
 * {@link #verify()} can check it without a search.
 *
 * @param operations the operations in any order
 * @param events the events from revision 2, ordered by revision
 */
record RecordedHistory(List<Operation> operations, List<Event> events) {

	private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

	/**
	 * Checks that the history is linearizable: the responses agree with the events, each
	 * successful write exists exactly once, all other events are expired leases or belong
	 * to the {@link PrimitiveHistory}, and the order of revisions agrees with real time.
	 * @throws AssertionError if the history is not linearizable
	 */
	void verify() {
		List<Map<ByteString, KeyValue>> states = states();
		Map<ByteString, Operation> writes = new HashMap<>();
		for (Operation operation : this.operations) {
			if (operation.revision() >= states.size()) {
				throw new AssertionError("Revision " + operation.revision() + " is lost: " + operation);
			}
			if (operation.response() instanceof RangeResponse response) {
				verifyRead((RangeRequest) operation.request(), response, states.get((int) operation.revision()));
			}
			else if (operation.response() instanceof TxnResponse response) {
				verifyCompare((TxnRequest) operation.request(), response, states);
			}
			if (operation.request() instanceof TxnRequest request) {
				writes.put(value(request), operation);
			}
		}
		verifyWrites(states, writes);
		verifyRealTime();
	}

	/** Returns the keys at each revision. */
	private List<Map<ByteString, KeyValue>> states() {
		List<Map<ByteString, KeyValue>> states = new ArrayList<>(List.of(Map.of(), Map.of()));
		for (Event event : this.events) {
			int revision = (int) event.getKv().getModRevision();
			if (revision < states.size() - 1 || revision > states.size()) {
				throw new AssertionError("Revision " + revision + " comes after " + (states.size() - 1));
			}
			if (revision == states.size()) {
				Map<ByteString, KeyValue> state = new TreeMap<>(KEY_ORDER);
				state.putAll(states.get(revision - 1));
				states.add(state);
			}
			if (event.getType() == EventType.PUT) {
				states.get(revision).put(event.getKv().getKey(), event.getKv());
			}
			else {
				states.get(revision).remove(event.getKv().getKey());
			}
		}
		return states;
	}

	private static void verifyRead(RangeRequest request, RangeResponse response, Map<ByteString, KeyValue> state) {
		List<KeyValue> expected = state.values()
			.stream()
			.filter((found) -> request.getRangeEnd().isEmpty() ? found.getKey().equals(request.getKey())
					: KEY_ORDER.compare(request.getKey(), found.getKey()) <= 0
							&& KEY_ORDER.compare(found.getKey(), request.getRangeEnd()) < 0)
			.toList();
		if (!response.getKvsList().equals(expected)) {
			throw new AssertionError("Read " + response + "\ninstead of " + expected);
		}
	}

	private static void verifyCompare(TxnRequest request, TxnResponse response,
			List<Map<ByteString, KeyValue>> states) {
		int revision = (int) response.getHeader().getRevision();
		Map<ByteString, KeyValue> compared = states.get(response.getSucceeded() ? revision - 1 : revision);
		boolean expected = request.getCompareList()
			.stream()
			.allMatch((compare) -> compared.getOrDefault(compare.getKey(), KeyValue.getDefaultInstance())
				.getModRevision() == compare.getModRevision());
		if (response.getSucceeded() != expected) {
			throw new AssertionError("Compared with " + compared + ":\n" + request + response);
		}
		if (!response.getSucceeded()) {
			verifyRead(request.getFailure(0).getRequestRange(), response.getResponses(0).getResponseRange(), compared);
		}
	}

	/** Returns the value that a transaction puts last, which no other one puts. */
	static ByteString value(TxnRequest request) {
		return request.getSuccess(request.getSuccessCount() - 1).getRequestPut().getValue();
	}

	/** Returns the revisions of all values that were put. */
	Map<ByteString, Long> revisions() {
		Map<ByteString, Long> revisions = new HashMap<>();
		for (Event event : this.events) {
			if (event.getType() == EventType.PUT) {
				revisions.put(event.getKv().getValue(), event.getKv().getModRevision());
			}
		}
		return revisions;
	}

	private void verifyWrites(List<Map<ByteString, KeyValue>> states, Map<ByteString, Operation> writes) {
		Map<Long, List<Event>> changes = new TreeMap<>();
		this.events
			.forEach((event) -> changes.computeIfAbsent(event.getKv().getModRevision(), (any) -> new ArrayList<>())
				.add(event));
		changes.forEach((revision, found) -> {
			Event last = found.get(found.size() - 1);
			if (!found.stream().allMatch(PrimitiveHistory::includes) && (found.size() > 1 || !isExpiry(last))) {
				Operation write = writes.remove(last.getKv().getValue());
				if (write == null || (write.response() != null && write.revision() != revision)
						|| !explains((TxnRequest) write.request(), states.get((int) (revision - 1)), found)) {
					throw new AssertionError(
							"At revision " + revision + " there is " + found + "\ninstead of " + write);
				}
			}
		});
		for (Operation write : writes.values()) {
			if (write.response() instanceof TxnResponse response && response.getSucceeded()) {
				throw new AssertionError("Acknowledged, but not there: " + write);
			}
		}
	}

	/** Whether an event can only be the end of a lease. */
	static boolean isExpiry(Event event) {
		return event.getType() == EventType.DELETE
				&& event.getKv().getKey().startsWith(ByteString.copyFromUtf8(LeaseHolder.PREFIX));
	}

	/** Whether the events are those of the whole transaction. */
	private static boolean explains(TxnRequest request, Map<ByteString, KeyValue> before, List<Event> found) {
		List<ByteString> put = new ArrayList<>();
		List<ByteString> deleted = new ArrayList<>();
		for (RequestOp operation : request.getSuccessList()) {
			if (operation.hasRequestPut()) {
				put.add(operation.getRequestPut().getKey());
			}
			else if (before.containsKey(operation.getRequestDeleteRange().getKey())) {
				deleted.add(operation.getRequestDeleteRange().getKey());
			}
		}
		return keys(found, EventType.PUT).equals(put) && keys(found, EventType.DELETE).equals(deleted);
	}

	private static List<ByteString> keys(List<Event> events, EventType type) {
		return events.stream()
			.filter((event) -> event.getType() == type)
			.map((event) -> event.getKv().getKey())
			.toList();
	}

	/**
	 * An operation must return all data that any client had read before it was sent, and
	 * a write must have a later revision.
	 */
	private void verifyRealTime() {
		List<Operation> calls = new ArrayList<>(this.operations);
		calls.removeIf((operation) -> operation.response() == null);
		calls.sort(Comparator.comparingLong(Operation::calledNanos));
		PriorityQueue<Operation> open = new PriorityQueue<>(Comparator.comparingLong(Operation::returnedNanos));
		long seen = 0;
		for (Operation operation : calls) {
			while (!open.isEmpty() && open.element().returnedNanos() < operation.calledNanos()) {
				seen = Math.max(seen, open.remove().revision());
			}
			boolean write = operation.response() instanceof TxnResponse response && response.getSucceeded();
			if (operation.revision() < (write ? seen + 1 : seen)) {
				throw new AssertionError("Revision " + seen + " was seen before " + operation);
			}
			open.add(operation);
		}
	}

}

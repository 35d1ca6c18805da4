package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.Event.EventType;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Writes a history as the reports of etcd's robustness tests, which its validator reads.
 * Leases are left out, since their end is an operation that no client has requested. The
 * revisions of the {@link PrimitiveHistory} are left out too, and the others are
 * renumbered, since the validator accepts no gaps.
 */
final class EtcdReport {

	private static final Gson GSON = new Gson();

	/** The revisions that are left out, in order. */
	private final long[] omitted;

	private EtcdReport(List<Event> events) {
		this.omitted = events.stream()
			.filter(PrimitiveHistory::includes)
			.mapToLong((event) -> event.getKv().getModRevision())
			.distinct()
			.toArray();
	}

	/**
	 * Writes the files of a report.
	 * @param directory the directory, which must exist
	 * @param history the history
	 */
	static void write(Path directory, RecordedHistory history) {
		EtcdReport report = new EtcdReport(history.events());
		try {
			Path client = Files.createDirectories(directory.resolve("client-1"));
			try (Writer watch = Files.newBufferedWriter(client.resolve("watch.json"))) {
				GSON.toJson(report.watch(history.events()), watch);
			}
			try (Writer operations = Files.newBufferedWriter(client.resolve("operations.json"))) {
				for (Map<String, ?> operation : report.operations(history)) {
					GSON.toJson(operation, operations);
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private long renumbered(long revision) {
		int index = Arrays.binarySearch(this.omitted, revision);
		return revision - ((index >= 0) ? index + 1 : -index - 1);
	}

	private Map<String, ?> watch(List<Event> events) {
		Map<Long, List<Map<String, ?>>> responses = new TreeMap<>();
		for (Event event : events) {
			if (PrimitiveHistory.includes(event)) {
				continue;
			}
			KeyValue found = event.getKv();
			long revision = renumbered(found.getModRevision());
			boolean put = event.getType() == EventType.PUT;
			responses.computeIfAbsent(revision, (any) -> new ArrayList<>())
				.add(Map.of("Type", put ? "put-operation" : "delete-operation", "Key", found.getKey().toStringUtf8(),
						"Value", value(found.getValue()), "Revision", revision, "IsCreate",
						put && found.getVersion() == 1));
		}
		return Map.of("Request", Map.of("Key", "", "Revision", 2, "WithPrefix", true), "Responses",
				map(responses.entrySet(), (entry) -> Map.of("Events", entry.getValue(), "Revision", entry.getKey())));
	}

	private List<Map<String, ?>> operations(RecordedHistory history) {
		List<Operation> sorted = new ArrayList<>(history.operations());
		sorted.sort(Comparator.comparingLong(Operation::calledNanos));
		long start = sorted.get(0).calledNanos() - 1;
		long end = sorted.stream().mapToLong(Operation::returnedNanos).max().orElseThrow() - start + 1;
		Map<ByteString, Long> revisions = history.revisions();
		List<Map<String, ?>> operations = new ArrayList<>();
		int clients = 0;
		for (Operation operation : sorted) {
			clients = Math.max(clients, operation.client());
			long called = operation.calledNanos() - start;
			Long revision = (operation.request() instanceof TxnRequest request)
					? revisions.get(RecordedHistory.value(request)) : null;
			if (operation.response() != null) {
				operations.add(operation(operation.client(), called, operation.returnedNanos() - start,
						request(operation.request()),
						response(operation.response(), renumbered(operation.revision()))));
			}
			else if (revision != null) {
				// The write was applied, possibly long after the client's timeout.
				operations
					.add(operation(operation.client(), called, end, request(operation.request()), persisted(revision)));
			}
		}
		for (Event event : history.events()) {
			if (RecordedHistory.isExpiry(event)) {
				operations.add(operation(++clients, 1, end,
						Map.of("Type", "txn", "Txn",
								Map.of("OperationsOnSuccess", List.of(delete(event.getKv().getKey())))),
						persisted(event.getKv().getModRevision())));
			}
		}
		return operations;
	}

	private static Map<String, ?> operation(int client, long called, long returned, Map<String, ?> request,
			Map<String, ?> response) {
		return Map.of("ClientId", client, "Call", called, "Return", returned, "Input", request, "Output", response);
	}

	/** The response of an operation that no client has received. */
	private Map<String, ?> persisted(long revision) {
		return Map.of("Persisted", true, "PersistedRevision", renumbered(revision));
	}

	private Map<String, ?> request(Message message) {
		if (message instanceof RangeRequest request) {
			return Map.of("Type", "range", "Range", range(request));
		}
		TxnRequest request = (TxnRequest) message;
		return Map.of("Type", "txn", "Txn",
				Map.of("Conditions",
						map(request.getCompareList(),
								(compare) -> Map.of("Key", compare.getKey().toStringUtf8(), "ExpectedRevision",
										renumbered(compare.getModRevision()))),
						"OperationsOnSuccess", map(request.getSuccessList(), EtcdReport::operation),
						"OperationsOnFailure", map(request.getFailureList(), EtcdReport::operation)));
	}

	private static Map<String, ?> operation(RequestOp operation) {
		return switch (operation.getRequestCase()) {
			case REQUEST_PUT ->
				Map.of("Type", "put-operation", "Put", Map.of("Key", operation.getRequestPut().getKey().toStringUtf8(),
						"Value", value(operation.getRequestPut().getValue())));
			case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange().getKey());
			case REQUEST_RANGE -> Map.of("Type", "range-operation", "Range", range(operation.getRequestRange()));
			default -> throw new IllegalArgumentException("operation: " + operation);
		};
	}

	private static Map<String, ?> range(RangeRequest request) {
		return Map.of("Start", request.getKey().toStringUtf8(), "End", request.getRangeEnd().toStringUtf8());
	}

	private static Map<String, ?> delete(ByteString key) {
		return Map.of("Type", "delete-operation", "Delete", Map.of("Key", key.toStringUtf8()));
	}

	private Map<String, ?> response(Message message, long revision) {
		if (message instanceof RangeResponse response) {
			return Map.of("Range", result(response), "Revision", revision);
		}
		TxnResponse response = (TxnResponse) message;
		return Map.of("Txn",
				Map.of("Failure", !response.getSucceeded(), "Results", map(response.getResponsesList(), this::result)),
				"Revision", revision);
	}

	private Map<String, ?> result(ResponseOp response) {
		return response.hasResponseRange() ? result(response.getResponseRange())
				: Map.of("Deleted", response.getResponseDeleteRange().getDeleted());
	}

	private Map<String, ?> result(RangeResponse response) {
		return Map.of("KVs",
				map(response.getKvsList(),
						(found) -> Map.of("Key", found.getKey().toStringUtf8(), "Value", value(found.getValue()),
								"ModRevision", renumbered(found.getModRevision()), "Version", found.getVersion())),
				"Count", response.getCount());
	}

	/** Values have fewer than 20 bytes; longer ones would have to be hashed. */
	private static Map<String, ?> value(ByteString value) {
		return Map.of("Value", value.toStringUtf8());
	}

	private static <T> List<Map<String, ?>> map(Iterable<T> values, Function<T, Map<String, ?>> function) {
		List<Map<String, ?>> mapped = new ArrayList<>();
		values.forEach((value) -> mapped.add(function.apply(value)));
		return mapped;
	}

}

package dev.kvserver.console.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.inspectpb.Child;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.ChildrenResponse;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.DifferenceResponse;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.HistoryResponse;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.inspectpb.KeyDifference;
import dev.kvserver.proto.inspectpb.KeyState;
import dev.kvserver.proto.inspectpb.LeaseState;
import dev.kvserver.proto.inspectpb.LeasesRequest;
import dev.kvserver.proto.inspectpb.LeasesResponse;
import dev.kvserver.proto.inspectpb.Queue;
import dev.kvserver.proto.inspectpb.QueuesRequest;
import dev.kvserver.proto.inspectpb.QueuesResponse;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.proto.inspectpb.SearchResponse;
import dev.kvserver.proto.inspectpb.Transaction;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.testing.Share;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.console.internal.InspectedServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

/** Compares Inspect with {@link InspectModel} while random requests change the store. */
class InspectModelTests {

	private static final List<String> PARTS = List.of("a", "a", "b", "B", "c", "/", "/", "/", ":", "::", "\377", "\0");

	private static final List<String> SEPARATORS = List.of("/", "/", "", "::", "\377", "a/", "\0");

	/** With a single key, an overlap, and a range without an end. */
	private static final List<List<String>> READABLE = List.of(List.of("/", "/b"), List.of("B", ""),
			List.of("a/", "a/b"), List.of("a/a", "a0"), List.of("a:", "aa/"), List.of("b/\377", "b0"),
			List.of("\377/", "\0"));

	private static final List<Long> LEASES = List.of(Long.MIN_VALUE + 1, -26L, 1L, 10L, 11L, 255L, Long.MAX_VALUE);

	private final NavigableMap<Long, NavigableMap<String, KeyValue>> states = new TreeMap<>();

	private final AtomicLong nanos = new AtomicLong();

	private SplittableRandom random = new SplittableRandom(0);

	private long oldest = 1;

	@Test
	void responsesAreThoseOfTheModel() {
		changeAndCompare(1, Share.SMALL);
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3 })
	@Tag("more-integration")
	void responsesAreThoseOfTheModelInFull(long seed) {
		changeAndCompare(seed, Share.FULL);
	}

	private void changeAndCompare(long seed, Share share) {
		this.random = new SplittableRandom(seed);
		// A search runs out of time after ten keys.
		Clock clock = () -> Thread.currentThread().getName().equals("kv-inspect") ? this.nanos.addAndGet(10_000_000)
				: 0;
		try (InspectedServer server = new InspectedServer(KvServerOptions.builder().clock(clock))) {
			LEASES.forEach(server::grant);
			server.enableAuth(READABLE);
			InspectGrpc.InspectBlockingStub root = server.login("root");
			InspectGrpc.InspectBlockingStub reader = server.login("reader");
			copyState(server);
			for (int step = 1; step <= 160; step++) {
				change(server);
				copyState(server);
				if (step % (160 / share.of(10)) == 0) {
					compare(root, new InspectModel(this.states, this.oldest), true);
					compare(reader, new InspectModel(readableStates(), this.oldest), false);
				}
			}
		}
	}

	private void change(InspectedServer server) {
		int kind = this.random.nextInt(40);
		if (kind == 0 && this.states.lastKey() > this.oldest) {
			this.oldest = this.random.nextLong(this.oldest, this.states.lastKey()) + 1;
			server.store().compact(CompactionRequest.newBuilder().setRevision(this.oldest).build()).join();
		}
		else if (kind == 1) {
			long lease = pick(LEASES);
			server.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
			server.grant(lease);
		}
		else if (kind < 8) {
			String key = word(1, 2);
			DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(bytes(key));
			server.store().deleteRange(delete.setRangeEnd(bytes((kind < 5) ? key + "b" : "")).build()).join();
		}
		else {
			Map<String, RequestOp> puts = new TreeMap<>();
			for (int left = (kind < 11) ? 40 : this.random.nextInt(1, 4); left > 0; left--) {
				long lease = this.random.nextBoolean() ? pick(LEASES) : 0;
				String key = (this.random.nextInt(4) > 0) ? word(1, 4) : word(0, 2)
						+ pick(List.of("/", "/read/", "/write/")) + Long.toString((kind == 8) ? 10 : lease, 16);
				puts.put(key, Requests.putOp(bytes(key), bytes(word(0, 6)), lease));
			}
			server.store().txn(TxnRequest.newBuilder().addAllSuccess(puts.values()).build()).join();
		}
	}

	private void copyState(InspectedServer server) {
		RangeResponse all = server.store()
			.range(RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")).build())
			.join();
		NavigableMap<String, KeyValue> state = new TreeMap<>();
		all.getKvsList().forEach((kv) -> state.put(InspectModel.text(kv.getKey()), kv));
		this.states.put(all.getHeader().getRevision(), state);
	}

	private NavigableMap<Long, NavigableMap<String, KeyValue>> readableStates() {
		NavigableMap<Long, NavigableMap<String, KeyValue>> readable = new TreeMap<>();
		this.states.forEach((revision, state) -> {
			NavigableMap<String, KeyValue> part = new TreeMap<>();
			for (List<String> range : READABLE) {
				String end = range.get(1).isEmpty() ? range.get(0) + "\0" : range.get(1);
				part.putAll(end.equals("\0") ? state.tailMap(range.get(0)) : state.subMap(range.get(0), end));
			}
			readable.put(revision, part);
		});
		return readable;
	}

	private void compare(InspectGrpc.InspectBlockingStub stub, InspectModel model, boolean root) {
		for (int i = 0; i < 6; i++) {
			compareChildren(stub, model);
			compareSearch(stub, model);
			compareDifference(stub, model);
		}
		for (int i = 0; i < 3; i++) {
			compareHistory(stub, model);
			compareQueues(stub, model);
		}
		compareLeases(stub, model, root);
	}

	private void compareChildren(InspectGrpc.InspectBlockingStub stub, InspectModel model) {
		ChildrenRequest.Builder request = ChildrenRequest.newBuilder()
			.setPrefix(bytes(word(0, 2)))
			.setSeparator(bytes(pick(SEPARATORS)))
			.setRevision(this.random.nextBoolean() ? 0 : revisionFrom(this.oldest))
			.setLimit(limit());
		List<Child> expected = model.children(request.build());
		for (int at = 0; at == 0 || at < expected.size(); at += size(request.getLimit())) {
			ChildrenResponse response = stub.children(request.build());
			assertThat(response).as("%s", request)
				.isEqualTo(ChildrenResponse.newBuilder()
					.setRevision((request.getRevision() != 0) ? request.getRevision() : model.revision())
					.setKeyCount(expected.stream().mapToLong(Child::getKeyCount).sum())
					.setDataBytes(expected.stream().mapToLong(Child::getDataBytes).sum())
					.addAllChildren(page(expected, at, request.getLimit()))
					.setNext(next(expected, at, request.getLimit(), Child::getKey))
					.build());
			request.setStart(response.getNext());
		}
	}

	private void compareSearch(InspectGrpc.InspectBlockingStub stub, InspectModel model) {
		SearchRequest.Builder request = SearchRequest.newBuilder()
			.setPrefix(bytes(word(0, 1)))
			.setText(bytes(word(0, 2)))
			.setInValues(this.random.nextBoolean())
			.setAmongValue(this.random.nextInt(3))
			.setLimit(limit());
		List<KeyState> found = new ArrayList<>();
		do {
			SearchResponse response = stub.search(request.build());
			assertThat(response.getMatchesCount()).isLessThanOrEqualTo(Math.min(10, size(request.getLimit())));
			String next = InspectModel.text(response.getNext());
			assertThat(next.isEmpty() || model.states().values().stream().anyMatch((state) -> state.containsKey(next)))
				.as("the cursor is a visible key")
				.isTrue();
			found.addAll(response.getMatchesList());
			request.setStart(response.getNext());
		}
		while (!request.getStart().isEmpty());
		assertThat(found).as("%s", request).isEqualTo(model.search(request.build()));
	}

	private void compareHistory(InspectGrpc.InspectBlockingStub stub, InspectModel model) {
		boolean exact = this.random.nextBoolean();
		HistoryRequest.Builder request = HistoryRequest.newBuilder()
			.setPrefix(bytes(exact ? word(1, 1) : word(0, 1)))
			.setExact(exact)
			.setLimit(limit());
		List<Transaction> expected = model.history(request.build());
		for (int at = 0; at == 0 || at < expected.size(); at += size(request.getLimit())) {
			HistoryResponse.Builder response = stub.history(request.build()).toBuilder();
			assertThat(response.getTransactionsList()).allMatch((txn) -> txn.getApplied().getFromMillis() > 0);
			response.getTransactionsBuilderList().forEach(Transaction.Builder::clearApplied);
			assertThat(response.build()).as("%s", request)
				.isEqualTo(HistoryResponse.newBuilder()
					.setRevision(model.revision())
					.setOldestRevision(this.oldest)
					.addAllTransactions(page(expected, at, request.getLimit()))
					.setMore(at + size(request.getLimit()) < expected.size())
					.build());
			response.getTransactionsList().forEach((txn) -> request.setBeforeRevision(txn.getRevision()));
		}
	}

	private void compareDifference(InspectGrpc.InspectBlockingStub stub, InspectModel model) {
		boolean exact = this.random.nextInt(4) == 0;
		long from = revisionFrom(this.oldest);
		DifferenceRequest.Builder request = DifferenceRequest.newBuilder()
			.setPrefix(bytes(exact ? word(1, 1) : word(0, 1)))
			.setExact(exact)
			.setFromRevision(from)
			.setToRevision(this.random.nextBoolean() ? 0 : revisionFrom(from))
			.setLimit(limit());
		List<KeyDifference> expected = model.difference(request.build());
		for (int at = 0; at == 0 || at < expected.size(); at += size(request.getLimit())) {
			DifferenceResponse response = stub.difference(request.build());
			assertThat(response).as("%s", request)
				.isEqualTo(DifferenceResponse.newBuilder()
					.setRevision((request.getToRevision() != 0) ? request.getToRevision() : model.revision())
					.addAllDifferences(page(expected, at, request.getLimit()))
					.setNext(next(expected, at, request.getLimit(), KeyDifference::getKey))
					.build());
			request.setStart(response.getNext());
		}
	}

	private void compareQueues(InspectGrpc.InspectBlockingStub stub, InspectModel model) {
		QueuesRequest.Builder request = QueuesRequest.newBuilder().setPrefix(bytes(word(0, 1))).setLimit(limit());
		List<Queue> expected = model.queues(request.build());
		for (int at = 0; at == 0 || at < expected.size(); at += size(request.getLimit())) {
			QueuesResponse response = stub.queues(request.build());
			assertThat(response).as("%s", request)
				.isEqualTo(QueuesResponse.newBuilder()
					.addAllQueues(page(expected, at, request.getLimit()))
					.setNext(next(expected, at, request.getLimit(), Queue::getPrefix))
					.build());
			request.setStart(response.getNext());
		}
	}

	private void compareLeases(InspectGrpc.InspectBlockingStub stub, InspectModel model, boolean root) {
		LeasesRequest.Builder request = LeasesRequest.newBuilder().setLimit(this.random.nextInt(4));
		List<LeaseState> expected = LEASES.stream()
			.map(model::lease)
			.filter((lease) -> root || lease.getKeyCount() > 0)
			.toList();
		for (int at = 0; at == 0 || at < expected.size(); at += size(request.getLimit())) {
			LeasesResponse.Builder page = LeasesResponse.newBuilder()
				.setLeaseCount(expected.size())
				.addAllLeases(page(expected, at, request.getLimit()));
			page(expected, at + size(request.getLimit()), 1).forEach((next) -> page.setNextId(next.getId()));
			assertThat(stub.leases(request.build())).as("%s", request).isEqualTo(page.build());
			request.setFirstId(page.getNextId());
		}
	}

	private static int size(int limit) {
		return (limit != 0) ? limit : 1000;
	}

	private static <T> List<T> page(List<T> all, int at, int limit) {
		return all.stream().skip(at).limit(size(limit)).toList();
	}

	private static <T> ByteString next(List<T> all, int at, int limit, Function<T, ByteString> key) {
		return page(all, at + size(limit), 1).stream().map(key).findFirst().orElse(ByteString.EMPTY);
	}

	private int limit() {
		return pick(List.of(0, 0, 1, 3, 8));
	}

	private long revisionFrom(long first) {
		return this.random.nextLong(first, this.states.lastKey() + 1);
	}

	private String word(int minParts, int maxParts) {
		StringBuilder word = new StringBuilder();
		for (int left = this.random.nextInt(minParts, maxParts + 1); left > 0; left--) {
			word.append(pick(PARTS));
		}
		return word.toString();
	}

	private <T> T pick(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

}

package dev.kvserver.console.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.ChildrenResponse;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.inspectpb.KeyState;
import dev.kvserver.proto.inspectpb.LeaseState;
import dev.kvserver.proto.inspectpb.LeasesRequest;
import dev.kvserver.proto.inspectpb.LoadRequest;
import dev.kvserver.proto.inspectpb.OverviewRequest;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.proto.inspectpb.Period;
import dev.kvserver.proto.inspectpb.Queue;
import dev.kvserver.proto.inspectpb.QueuesRequest;
import dev.kvserver.proto.inspectpb.QueuesResponse;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.options.KvServerOptions;

import static dev.kvserver.console.internal.InspectedServer.bytes;
import static dev.kvserver.console.internal.InspectedServer.outcome;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

class InspectServiceTests {

	private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

	private static final String NO_USER = "INVALID_ARGUMENT: etcdserver: user name is empty";

	private static final ChildrenRequest ALL = ChildrenRequest.getDefaultInstance();

	private static final DifferenceRequest SINCE_START = DifferenceRequest.newBuilder().setFromRevision(1).build();

	private static InspectedServer open(ServerInterceptor... added) {
		return new InspectedServer(KvServerOptions.builder(), added);
	}

	private static List<String> outcomes(InspectGrpc.InspectBlockingStub stub) {
		return List.of(outcome(() -> stub.children(ALL)), outcome(() -> stub.difference(SINCE_START)),
				outcome(() -> stub.search(SearchRequest.getDefaultInstance())),
				outcome(() -> stub.history(HistoryRequest.getDefaultInstance())),
				outcome(() -> stub.leases(LeasesRequest.getDefaultInstance())),
				outcome(() -> stub.queues(QueuesRequest.getDefaultInstance())));
	}

	@Test
	void anUndoSkipsCountersUnlessItNamesTheKey() {
		try (InspectedServer server = open()) {
			server.put("counters/ids/cell-63.counter", "0", 0);
			server.put("views/cell-63.counter", "0", 0);
			List.of("counters/ids", "sheet/cell-01", "views/cell-01").forEach((key) -> server.put(key, "1", 0));
			DifferenceRequest.Builder undo = SINCE_START.toBuilder().setUndo(true);
			assertThat(server.anonymous().difference(undo.build()).getDifferencesList())
				.extracting((each) -> each.getUndo().getSkipped())
				.containsExactly("counter", "", "counter");
			undo.setPrefix(ByteString.copyFromUtf8("counters/ids")).setExact(true);
			assertThat(server.anonymous().difference(undo.build()).getDifferences(0).getUndo().getSkipped()).isEmpty();

			server.enableAuth(List.of(List.of("counters/ids", ""), List.of("views/cell-0", "views/cell-1")));
			assertThat(server.login("reader")
				.difference(SINCE_START.toBuilder().setUndo(true).build())
				.getDifferencesList()).extracting((each) -> each.getUndo().getSkipped())
				.containsExactly("counter", "counter");
		}
	}

	@Test
	void anUndoSkipsSessionsEvenIfTheCallerReadsOnlyAPartOfThem() {
		try (InspectedServer server = open()) {
			String hash = "pWFFJwzms769HdAStzlIZ33W";
			List.of("web/access/", "web/data/").forEach((folder) -> server.put(folder + hash, "\1\1encrypted", 0));
			DifferenceRequest undo = SINCE_START.toBuilder().setUndo(true).build();
			assertThat(server.anonymous().difference(undo).getDifferencesList())
				.extracting((each) -> each.getUndo().getSkipped())
				.containsExactly("session", "session");

			server.enableAuth(List.of(List.of("web/data/", "web/data0")));
			assertThat(server.login("reader").difference(undo).getDifferencesList())
				.extracting((each) -> each.getUndo().getSkipped())
				.containsExactly("session");
		}
	}

	@Test
	void allMethodsNeedALoginAndLoadNeedsRoot() {
		try (InspectedServer server = open()) {
			server.put("a", "", 0);
			assertThat(outcomes(server.anonymous())).containsOnly("OK");
			server.enableAuth(List.of());
			assertThat(outcomes(server.anonymous())).containsOnly(NO_USER);
			assertThat(outcome(() -> server.anonymous().overview(OverviewRequest.getDefaultInstance())))
				.isEqualTo(NO_USER);
			InspectGrpc.InspectBlockingStub reader = server.login("reader");
			assertThat(outcomes(reader)).containsOnly("OK");
			assertThat(reader.children(ALL)).isEqualTo(ChildrenResponse.newBuilder().setRevision(2).build());
			assertThat(outcome(() -> reader.load(LoadRequest.getDefaultInstance()))).isEqualTo(DENIED);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "etcdserverpb.KV/Range", "etcdserverpb.KV/*" })
	void denyingRangeDeniesAllButTheOverview(String method) {
		try (InspectedServer server = open(KvInterceptors.deny(List.of(method)))) {
			InspectGrpc.InspectBlockingStub stub = server.anonymous();
			assertThat(outcomes(stub)).containsOnly(DENIED);
			assertThat(outcome(() -> stub.load(LoadRequest.getDefaultInstance()))).isEqualTo(DENIED);
			assertThat(outcome(() -> stub.overview(OverviewRequest.getDefaultInstance()))).isNotEqualTo(DENIED);
		}
	}

	@Test
	void otherRefusalsDoNotAffectIt() {
		try (InspectedServer server = open(KvInterceptors.deny(List.of("etcdserverpb.KV/Put")),
				KvInterceptors.readOnly())) {
			assertThat(outcomes(server.anonymous())).containsOnly("OK");
		}
	}

	@Test
	void overviewOnlyHasWhatAGuardAllows() {
		try (InspectedServer server = open(KvInterceptors.guard((effect) -> effect.isWithin("a/")),
				InspectServiceTests::addCache)) {
			server.put("b", "1", 0);
			OverviewResponse overview = server.anonymous().overview(OverviewRequest.getDefaultInstance());
			assertThat(overview.hasSettings()).isFalse();
			assertThat(List.of(overview.getViewer().getRoot(), overview.hasResources(), overview.hasActivity()))
				.containsOnly(false);
			assertThat(List.of(overview.getKeyCount(), overview.getDataBytes())).containsExactly(-1L, 0L);
			assertThat(overview.getApplication().getFeatures(0).getNamesList()).isEmpty();
			// The console needs these to offer the keys that the guard allows.
			assertThat(overview.getViewer().getReadableList()).hasSize(1);
			assertThat(overview.getViewer().getWritableList()).hasSize(1);
		}
	}

	@Test
	void overviewJudgesKeysAndAdministrationSeparately() {
		assertThat(overviewBehind(KvInterceptors.readOnly())).containsExactly(true, 1L, 1);
		assertThat(overviewBehind(KvInterceptors.guard((effect) -> !effect.isAdministrative()))).containsExactly(false,
				1L, 1);
		assertThat(overviewBehind(KvInterceptors.deny(List.of("etcdserverpb.KV/Range")))).containsExactly(true, -1L, 0);
	}

	/** Whether the caller is root, and the numbers of keys and of caches that it sees. */
	private static List<Object> overviewBehind(ServerInterceptor guard) {
		try (InspectedServer server = open(guard, InspectServiceTests::addCache)) {
			server.put("b", "1", 0);
			OverviewResponse overview = server.anonymous().overview(OverviewRequest.getDefaultInstance());
			assertThat(overview.hasSettings()).isEqualTo(overview.getViewer().getRoot());
			assertThat(overview.hasResources()).isEqualTo(overview.getViewer().getRoot());
			assertThat(overview.getApplication().getInterceptorsList()).hasSize(overview.getViewer().getRoot() ? 1 : 0);
			assertThat(overview.getApplication().getBudgetsList()).hasSize(overview.getViewer().getRoot() ? 1 : 0);
			return List.of(overview.getViewer().getRoot(), overview.getKeyCount(),
					overview.getApplication().getFeatures(0).getNamesCount());
		}
	}

	/** Completes an overview as the starter does. */
	private static <Q, A> ServerCall.Listener<Q> addCache(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			@Override
			@SuppressWarnings("unchecked")
			public void sendMessage(A message) {
				OverviewResponse.Builder overview = ((OverviewResponse) message).toBuilder();
				overview.getApplicationBuilder().addFeaturesBuilder().setKind("caches").addNames("salaries");
				overview.getApplicationBuilder().addInterceptors("audit").addBudgetsBuilder().setKind("caches");
				super.sendMessage((A) overview.build());
			}

		}, headers);
	}

	@Test
	void revisionsMustBeReadable() {
		try (InspectedServer server = open()) {
			server.put("a", "", 0);
			server.put("a", "", 0);
			server.store().compact(CompactionRequest.newBuilder().setRevision(3).build()).join();
			InspectGrpc.InspectBlockingStub stub = server.anonymous();
			assertThat(List.of(outcome(() -> stub.children(ALL.toBuilder().setRevision(2).build())),
					outcome(() -> stub.difference(SINCE_START))))
				.containsOnly("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
			assertThat(List.of(outcome(() -> stub.children(ALL.toBuilder().setRevision(4).build())),
					outcome(() -> stub.difference(SINCE_START.toBuilder().setFromRevision(4).build())),
					outcome(() -> stub
						.difference(SINCE_START.toBuilder().setFromRevision(3).setToRevision(4).build()))))
				.containsOnly("OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
		}
	}

	@Test
	void skippedRevisionsAreRefusedAsByRange(@TempDir Path directory) {
		KvServerOptions.Builder options = KvServerOptions.builder().dataDirectory(directory).continueRevisions(true);
		long before;
		try (InspectedServer server = new InspectedServer(options)) {
			before = server.put("a", "", 0);
		}
		await("a gap").until(() -> EpochHistory.revisionAt(Instant.now()) > before + 10);
		try (InspectedServer server = new InspectedServer(options)) {
			long after = server.put("a", "", 0) - 1;
			InspectGrpc.InspectBlockingStub stub = server.anonymous();
			LongFunction<List<String>> outcomes = (revision) -> List.of(
					outcome(() -> stub.children(ALL.toBuilder().setRevision(revision).build())),
					outcome(() -> stub.difference(SINCE_START.toBuilder().setFromRevision(revision).build())),
					outcome(() -> stub
						.difference(SINCE_START.toBuilder().setFromRevision(before).setToRevision(revision).build())));
			assertThat(LongStream.of(before, after).mapToObj(outcomes).flatMap(List::stream)).containsOnly("OK");
			assertThat(LongStream.of(before + 1, after - 1).mapToObj(outcomes).flatMap(List::stream))
				.containsOnly("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
		}
	}

	@Test
	void invalidRequestsAreRejected() {
		try (InspectedServer server = open()) {
			InspectGrpc.InspectBlockingStub stub = server.anonymous();
			ByteString tooLong = bytes("x".repeat(257));
			List<Runnable> calls = List.of(() -> stub.children(ALL.toBuilder().setRevision(-1).build()),
					() -> stub.children(ALL.toBuilder().setSeparator(tooLong).build()),
					() -> stub.load(LoadRequest.newBuilder().setSeparator(tooLong).build()),
					() -> stub.search(SearchRequest.newBuilder().setText(tooLong).build()),
					() -> stub.search(SearchRequest.newBuilder().setAmongValue(3).build()),
					() -> stub.history(HistoryRequest.newBuilder().setExact(true).build()),
					() -> stub.history(HistoryRequest.newBuilder().setBeforeRevision(-1).build()),
					() -> stub.difference(DifferenceRequest.getDefaultInstance()),
					() -> stub.difference(SINCE_START.toBuilder().setExact(true).build()),
					() -> stub.difference(SINCE_START.toBuilder().setFromRevision(2).setToRevision(1).build()),
					() -> stub.leases(LeasesRequest.newBuilder().setLimit(-1).build()));
			assertThat(calls.stream().map(InspectedServer::outcome))
				.allMatch((text) -> text.startsWith("INVALID_ARGUMENT: kvserver: "));
		}
	}

	@Test
	void pagesEndAfterAMegabyteOfKeys() {
		try (InspectedServer server = open()) {
			String name = "x".repeat(600_000);
			server.grant(9);
			for (long lease = 1; lease <= 3; lease++) {
				server.grant(lease);
				server.put(name + lease + "/" + lease, "", lease);
			}
			InspectGrpc.InspectBlockingStub stub = server.anonymous();
			assertThat(stub.children(ALL).getChildrenCount()).isEqualTo(2);
			assertThat(stub.search(SearchRequest.getDefaultInstance()).getMatchesCount()).isBetween(1, 2);
			assertThat(stub.history(HistoryRequest.getDefaultInstance()).getTransactionsCount()).isEqualTo(2);
			assertThat(stub.difference(SINCE_START).getDifferencesCount()).isEqualTo(2);
			assertThat(stub.leases(LeasesRequest.getDefaultInstance()).getNextId()).isEqualTo(3);
			assertThat(stub.queues(QueuesRequest.getDefaultInstance()).getQueuesCount()).isOne();
			for (long lease = 1; lease <= 3; lease++) {
				server.put(name + lease + "/" + lease, "", 9);
			}
			LeaseState all = stub.leases(LeasesRequest.newBuilder().setFirstId(9).build()).getLeases(0);
			assertThat(List.of(all.getKeyCount(), (long) all.getKeysCount())).containsExactly(3L, 2L);
			await("the memory is free").until(() -> server.engine().memory().bytes() == 0);
		}
	}

	@Test
	void theListsOfJobsAreNoQueues() {
		try (InspectedServer server = open()) {
			server.grant(1);
			List.of("leaders/shop/1", "leaders/%jobs/shop/%lists/1", "eu/elected-%jobs/shop/%lists/1")
				.forEach((key) -> server.put(key, "a", 1));
			assertThat(server.anonymous().queues(QueuesRequest.getDefaultInstance()).getQueuesList())
				.extracting(Queue::getPrefix)
				.containsExactly(bytes("leaders/shop/"));
		}
	}

	@Test
	void aChangeOfOtherRolesFailsNoRead() {
		try (InspectedServer server = open()) {
			server.enableAuth(List.of(List.of("a", "b")));
			InspectGrpc.InspectBlockingStub reader = server.login("reader");
			AuthGrpc.AuthBlockingStub root = AuthGrpc.newBlockingStub(server.login("root").getChannel());
			CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> IntStream.range(0, 300)
				.forEach((i) -> root.roleAdd(AuthRoleAddRequest.newBuilder().setName("role" + i).build())));
			do {
				assertThat(outcome(() -> reader.overview(OverviewRequest.getDefaultInstance()))).isEqualTo("OK");
			}
			while (!changes.isDone());
			changes.join();
		}
	}

	@Test
	void longQueueShowsItsOldestContenders() {
		try (InspectedServer server = open()) {
			for (long lease = 120; lease > 0; lease--) {
				server.grant(lease);
				server.put(((lease % 2 == 0) ? "lock/read/" : "lock/write/") + Long.toHexString(lease), "", lease);
			}
			QueuesResponse response = server.anonymous().queues(QueuesRequest.getDefaultInstance());
			assertThat(response.getQueuesList()).extracting(Queue::getPrefix).containsExactly(bytes("lock/"));
			assertThat(response.getQueues(0).getKeyCount()).isEqualTo(120);
			assertThat(response.getQueues(0).getContendersList()).extracting(KeyState::getLease)
				.isEqualTo(LongStream.range(0, 100).mapToObj((i) -> 120 - i).toList());
			QueuesRequest part = QueuesRequest.newBuilder().setPrefix(bytes("lock/read/")).build();
			assertThat(server.anonymous().queues(part).getQueuesList()).isEmpty();
		}
	}

	@Test
	void oneUserCannotFillThePool() throws Exception {
		try (InspectedServer server = open()) {
			server.enableAuth(List.of());
			InspectGrpc.InspectBlockingStub reader = server.login("reader");
			InspectGrpc.InspectBlockingStub root = server.login("root");
			CompletableFuture<String> release = new CompletableFuture<>();
			List<Future<ChildrenResponse>> waiting = new ArrayList<>();
			try {
				server.engine().workers().inspection().execute(release::join);
				server.engine().workers().inspection().execute(release::join);
				for (int i = 0; i < 16; i++) {
					waiting.add(InspectGrpc.newFutureStub(reader.getChannel()).children(ALL));
				}
				assertThat(outcome(() -> reader.children(ALL))).endsWith("etcdserver: too many requests");
				waiting.add(InspectGrpc.newFutureStub(root.getChannel()).children(ALL));
			}
			finally {
				release.complete("");
			}
			for (Future<ChildrenResponse> call : waiting) {
				assertThat(call.get().getRevision()).isOne();
			}
			assertThat(outcomes(reader)).containsOnly("OK");
		}
	}

	@Test
	void timesSurviveARestartAndValuesAreFoundOnTheDisk(@TempDir Path directory) throws IOException {
		HistoryRequest history = HistoryRequest.getDefaultInstance();
		Period applied;
		try (InspectedServer server = new InspectedServer(KvServerOptions.builder().dataDirectory(directory))) {
			server.put("a", "A Needle", 0);
			applied = server.anonymous().history(history).getTransactions(0).getApplied();
			assertThat(applied.getFromMillis()).isPositive();
			await("the times are saved").until(() -> Files.exists(directory.resolve("revision-times")));
		}
		try (InspectedServer server = new InspectedServer(KvServerOptions.builder().dataDirectory(directory))) {
			assertThat(server.anonymous().history(history).getTransactions(0).getApplied()).isEqualTo(applied);
			SearchRequest search = SearchRequest.newBuilder().setText(bytes("nEEdle")).setInValues(true).build();
			assertThat(server.anonymous().search(search).getMatchesCount()).isOne();
		}
		Files.write(directory.resolve("revision-times"), new byte[36]);
		try (InspectedServer server = new InspectedServer(KvServerOptions.builder().dataDirectory(directory))) {
			assertThat(server.anonymous().history(history).getTransactions(0).getApplied().getFromMillis()).isZero();
		}
	}

}

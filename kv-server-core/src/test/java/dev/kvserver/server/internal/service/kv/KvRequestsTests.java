package dev.kvserver.server.internal.service.kv;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.apply.Receipts;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Reads from memory run on the calling thread, those from the disk in the pool. */
class KvRequestsTests {

	private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private Storage storage;

	private final Deque<Runnable> pool = new ArrayDeque<>();

	private final List<Completion> proposed = new ArrayList<>();

	/** Creates a key with a value that is only on the disk. */
	@BeforeEach
	void openCold() {
		try (Storage written = RocksStorage.open(this.directory, RocksOptions.DEFAULTS)) {
			MvccStore store = Fixtures.openStore(written, Fixtures.MVCC_OPTIONS);
			WriteTxn txn = store.begin();
			txn.put(bytes("k"), bytes("v"), 0);
			for (int i = 0; i < 100; i++) {
				txn.put(bytes("many/" + i), bytes("v"), 0);
			}
			txn.end();
			store.commit(1, 1);
		}
		this.storage = RocksStorage.open(this.directory, RocksOptions.DEFAULTS);
	}

	@AfterEach
	void close() {
		this.storage.close();
	}

	@Test
	void valuesOnTheDiskAreReadByThePool() throws Exception {
		KvRequests requests = requests(this.pool::add);
		Answer answer = new Answer();
		requests.range(RANGE, answer);
		assertThat(answer).isNotDone();
		this.pool.remove().run();
		assertThat(((RangeResponse) answer.get()).getKvs(0).getValue()).isEqualTo(ByteString.copyFromUtf8("v"));
		Answer again = new Answer();
		requests.range(RANGE, again);
		assertThat(again).isCompletedWithValue(answer.get());
		assertThat(this.pool).isEmpty();
	}

	@Test
	void manyValuesInTheStoragesCacheAreReadByThePool() throws Exception {
		KvRequests requests = requests(this.pool::add);
		// Loads the block that has all values.
		requests.range(RANGE, new Answer());
		this.pool.remove().run();
		RangeRequest.Builder list = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("many/"))
			.setRangeEnd(ByteString.copyFromUtf8("many0"));
		Answer few = new Answer();
		requests.range(list.setLimit(10).build(), few);
		assertThat(few).isCompleted();
		Answer many = new Answer();
		requests.range(list.setLimit(60).build(), many);
		assertThat(many).isNotDone();
		this.pool.remove().run();
		assertThat(((RangeResponse) many.get()).getKvsList()).hasSize(60)
			.startsWith(((RangeResponse) few.get()).getKvs(0))
			.allSatisfy((each) -> assertThat(each.getValue().toStringUtf8()).isEqualTo("v"));
	}

	@Test
	void readOnlyTxnsAreExecutedByThePool() throws Exception {
		TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(RANGE)).build();
		KvRequests requests = requests(this.pool::add);
		Answer answer = new Answer();
		requests.txn(txn, answer);
		assertThat(answer).isNotDone();
		this.pool.remove().run();
		assertThat(((TxnResponse) answer.get()).getResponses(0).getResponseRange().getCount()).isOne();
		Answer again = new Answer();
		requests.txn(txn, again);
		assertThat(again).isCompletedWithValue(answer.get());
	}

	@Test
	void countsAndKeysAreReadFromTheIndex() throws Exception {
		KvRequests requests = requests(this.pool::add);
		Answer counted = new Answer();
		requests.range(RANGE.toBuilder().setCountOnly(true).build(), counted);
		assertThat(((RangeResponse) counted.get()).getCount()).isOne();
		Answer keys = new Answer();
		requests.range(RANGE.toBuilder().setKeysOnly(true).build(), keys);
		assertThat(((RangeResponse) keys.get()).getKvsCount()).isOne();
		assertThat(this.pool).isEmpty();
	}

	@Test
	void comparesOfManyKeysAreEvaluatedByThePool() throws Exception {
		Answer answer = new Answer();
		requests(this.pool::add).txn(manyCompares().build(), answer);
		assertThat(answer).isNotDone();
		this.pool.remove().run();
		assertThat(((TxnResponse) answer.get()).getSucceeded()).isTrue();
	}

	@Test
	void expensiveTxnsAreProposedOneAtATimeAndOtherWritesPassThem() {
		KvRequests requests = requests(Runnable::run);
		PutRequest put = PutRequest.newBuilder().setKey(RANGE.getKey()).build();
		TxnRequest txn = manyCompares().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
		List<Answer> answers = List.of(new Answer(), new Answer(), new Answer());
		answers.forEach((answer) -> requests.txn(txn, answer));
		assertThat(this.proposed).hasSize(1);
		requests.put(put, new Answer());
		assertThat(this.proposed).hasSize(2);
		this.proposed.get(0).failed(EtcdError.TIMEOUT.exception());
		assertThat(this.proposed).hasSize(3);
		this.proposed.get(2).done(TxnResponse.getDefaultInstance());
		assertThat(this.proposed).hasSize(4);
		assertThat(answers.get(0)).isCompletedExceptionally();
		assertThat(answers.get(1)).isCompleted();
		assertThat(answers.get(2)).isNotDone();
	}

	@Test
	void writesWaitInOrderAndFailWithTheProposalBeforeThem() {
		KvRequests requests = requests(Runnable::run);
		PutRequest copy = PutRequest.newBuilder().setKey(RANGE.getKey()).setIgnoreValue(true).build();
		for (int sent = 0; this.proposed.size() == sent; sent++) {
			requests.put(copy, new Answer());
		}
		int pending = this.proposed.size();
		Answer deletion = new Answer();
		requests.deleteRange(DeleteRangeRequest.newBuilder().setKey(RANGE.getKey()).build(), deletion);
		assertThat(deletion).isNotDone();
		this.proposed.get(0).failed(EtcdError.DEADLINE_EXCEEDED.exception());
		assertThat(deletion).isCompletedExceptionally();
		assertThat(this.proposed).hasSize(pending);
	}

	@Test
	void theWorkOfBranchesThatAreNotTakenCounts() {
		RequestOp tree = RequestOp.newBuilder()
			.setRequestRange(RANGE.toBuilder().setRangeEnd(ByteString.copyFromUtf8("z")).setRevision(2))
			.build();
		for (int depth = 0; depth < 12; depth++) {
			tree = RequestOp.newBuilder()
				.setRequestTxn(TxnRequest.newBuilder().addSuccess(tree).addFailure(tree))
				.build();
		}
		Answer answer = new Answer();
		requests(Runnable::run).txn(tree.getRequestTxn(), answer);
		assertThatException().isThrownBy(() -> answer.getNow(RANGE)).withMessageContaining("too many operations");
	}

	private static TxnRequest.Builder manyCompares() {
		Compare exist = Compare.newBuilder()
			.setKey(ByteString.copyFromUtf8("many/"))
			.setRangeEnd(ByteString.copyFromUtf8("many0"))
			.setResult(Compare.CompareResult.GREATER)
			.build();
		return TxnRequest.newBuilder().addAllCompare(Collections.nCopies(128, exist));
	}

	private KvRequests requests(Executor readers) {
		MvccStore store = Fixtures.openStore(this.storage, Fixtures.MVCC_OPTIONS);
		return new KvRequests(store, new Lessor(1, false), (request, completion) -> this.proposed.add(completion),
				new ReadBarrier(ReadBarrier.Reader::ready),
				new ResponseHeaders(1, 2, () -> store.view().revision(), () -> 3), KvServerOptions.builder().build(),
				new SpaceQuota(-1, () -> 0, () -> {
				}, new HeapQuota(1 << 30), () -> false), CompactionPacer.unpaused(store), readers,
				new MemoryBudget(1 << 30),
				new Authorizer(new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false)),
				Receipts.create());
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	private static final class Answer extends CompletableFuture<Message> implements Completion {

		@Override
		public void done(Message response) {
			complete(response);
		}

		@Override
		public void failed(Throwable failure) {
			completeExceptionally(failure);
		}

	}

}

package dev.kvserver.server.internal.replication.apply;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.options.AuthOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A request is applied even if its response cannot be built. */
class ResponseBuilderTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder()
		.setPut(PutRequest.newBuilder().setKey(KEY).setValue(KEY))
		.build();

	/** Puts another key, reads the first one, and deletes it. */
	private static final InternalRaftRequest TXN = InternalRaftRequest.newBuilder()
		.setTxn(TxnRequest.newBuilder()
			.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY.concat(KEY))))
			.addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY)))
			.addSuccess(RequestOp.newBuilder()
				.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).setPrevKv(true))))
		.build();

	private final MemoryStorage storage = new MemoryStorage();

	private final MvccStore store = Fixtures.openStore(this.storage, new MvccOptions(0, 100));

	private final ApplyLoop loop = new ApplyLoop(
			ReplicatedState.load(this.storage, new FormatLevel(this.storage, Build.CURRENT), this.store,
					new Lessor(2, true), Membership.load(this.storage, 2, List.of(), "3.7.0"),
					new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false)),
			1, 2);

	@Test
	void requestIsAppliedIfItsResponseIsTooLarge() {
		assertAppliedWithoutResponse(() -> ResponseMemory.uncounted(20), "no memory for a response");
	}

	@Test
	void requestIsAppliedIfThereIsNoMemoryForItsResponse() {
		assertAppliedWithoutResponse(() -> {
			throw new OutOfMemoryError("Java heap space");
		}, "Java heap space");
	}

	private void assertAppliedWithoutResponse(Supplier<ResponseMemory> memory, String why) {
		FutureCompletion completion = new FutureCompletion(memory);
		this.loop.apply(List.of(new LogEntry(1, 1, PUT, null), new LogEntry(2, 1, TXN, completion)));
		assertThat(completion).failsWithin(0, TimeUnit.SECONDS)
			.withThrowableOfType(ExecutionException.class)
			.withMessageContaining("the request was carried out, but there is no response to it")
			.withMessageContaining(why);
		assertApplied();
	}

	private void assertApplied() {
		assertThat(this.store.view().revision()).isEqualTo(3);
		assertThat(Fixtures.getAt(this.store.view(), "key".getBytes(StandardCharsets.UTF_8), Long.MAX_VALUE)).isNull();
		assertThat(Fixtures.getAt(this.store.view(), "keykey".getBytes(StandardCharsets.UTF_8), Long.MAX_VALUE))
			.isNotNull();
	}

	@Test
	void failingCompletionDoesNotKeepOthersWaiting() {
		Completion failing = new FutureCompletion(() -> ResponseMemory.uncounted(0)) {
			@Override
			public void done(Message response) {
				throw new OutOfMemoryError("Java heap space");
			}
		};
		FutureCompletion next = new FutureCompletion(() -> ResponseMemory.uncounted(0));
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(
				() -> this.loop.apply(List.of(new LogEntry(1, 1, PUT, failing), new LogEntry(2, 1, PUT, next))));
		assertThat(next).isCompletedExceptionally();
	}

	@Test
	void nothingIsReadWithoutACaller() {
		this.loop.apply(List.of(new LogEntry(1, 1, PUT, null)));
		WriteTxn txn = this.store.begin();
		RangeRequest request = RangeRequest.newBuilder().setKey(KEY).build();
		FutureCompletion completion = new FutureCompletion(() -> ResponseMemory.uncounted(Long.MAX_VALUE));
		assertThat(new ResponseBuilder(completion, null).range(txn, request).getKvsCount()).isOne();
		assertThat(new ResponseBuilder(null, null).range(txn, request).getKvsCount()).isZero();
		txn.end();
		this.loop.apply(List.of(new LogEntry(2, 1, TXN, null)));
		assertApplied();
	}

	private static class FutureCompletion extends CompletableFuture<@Nullable Message> implements Completion {

		private final Supplier<ResponseMemory> memory;

		FutureCompletion(Supplier<ResponseMemory> memory) {
			this.memory = memory;
		}

		@Override
		public void done(Message response) {
			complete(response);
		}

		@Override
		public void failed(Throwable failure) {
			completeExceptionally(failure);
		}

		@Override
		public ResponseMemory memory() {
			return this.memory.get();
		}

	}

}

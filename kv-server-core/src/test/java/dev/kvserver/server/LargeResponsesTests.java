package dev.kvserver.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RangeStreamResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A server with 4 MB for responses, and 6 MB of data. */
@Timeout(300)
class LargeResponsesTests {

	private static final int MEMORY_BYTES = 4 << 20;

	private static final int KEYS = 24;

	private static final ByteString VALUE = ByteString.copyFrom(new byte[256 << 10]);

	private static final RangeRequest ALL = RangeRequest.newBuilder()
		.setKey(utf8("key"))
		.setRangeEnd(utf8("kez"))
		.build();

	private static final RequestOp PUT = RequestOp.newBuilder()
		.setRequestPut(PutRequest.newBuilder().setKey(utf8("written")))
		.build();

	private final KvServer server = KvServer
		.open(KvServerOptions.builder().port(Loopback.port().maxBufferedBytes(MEMORY_BYTES).build()).build());

	private final KvStore store = this.server.store();

	@BeforeEach
	void fill() {
		for (int i = 0; i < KEYS; i++) {
			get(this.store.put(PutRequest.newBuilder().setKey(utf8("key" + (char) ('a' + i))).setValue(VALUE).build()));
		}
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void readThatIsTooLargeIsRejected() {
		assertTooLarge(this.store.range(ALL));
		assertTooLarge(this.store.range(ALL.toBuilder().setRevision(KEYS + 1).build()));
		assertTooLarge(this.store.range(ALL.toBuilder().setMinModRevision(3).build()));
		assertTooLarge(this.store.range(ALL.toBuilder().setSortTarget(RangeRequest.SortTarget.VALUE).build()));
		assertTooLarge(this.store.txn(TxnRequest.newBuilder().addSuccess(range(ALL)).build()));
		ManagedChannel channel = connect();
		assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).range(ALL))
			.isInstanceOfSatisfying(StatusRuntimeException.class,
					(ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED))
			.hasMessageContaining("the request would take 6.0 MB of memory, more than the 4.0 MB")
			.hasMessageContaining("raise 'kv.server.memory'");
		channel.shutdownNow();
	}

	/** Only the size of the response counts, not that of all keys in the range. */
	@Test
	void partsOfTheRangeCanBeRead() {
		assertThat(get(this.store.range(ALL.toBuilder().setLimit(12).build())).getKvsCount()).isEqualTo(12);
		assertThat(get(this.store.range(ALL.toBuilder().setKeysOnly(true).build())).getKvsCount()).isEqualTo(KEYS);
		RangeRequest newest = ALL.toBuilder()
			.setSortTarget(RangeRequest.SortTarget.MOD)
			.setSortOrder(RangeRequest.SortOrder.DESCEND)
			.setLimit(1)
			.build();
		RangeResponse last = get(this.store.range(newest));
		assertThat(last.getKvs(0).getModRevision()).isEqualTo(KEYS + 1);
		assertThat(last.getMore()).isTrue();
		assertThat(get(this.store.range(ALL.toBuilder().setMinModRevision(20).build())).getKvsCount()).isEqualTo(6);
	}

	@Test
	void rangeStreamReadsAll() {
		ManagedChannel channel = connect();
		int keys = 0;
		for (var iterator = KVGrpc.newBlockingStub(channel).rangeStream(ALL); iterator.hasNext();) {
			keys += iterator.next().getRangeResponse().getKvsCount();
		}
		assertThat(keys).isEqualTo(KEYS);
		channel.shutdownNow();
	}

	/** The server cannot read the third chunk before the client asks for the second. */
	@Test
	void rangeStreamShowsOneRevisionWhileKeysChange() throws InterruptedException {
		RangeResponse before = get(this.store.range(ALL.toBuilder().setKeysOnly(true).build()));
		this.server.listen();
		ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", this.server.port())
			.flowControlWindow(1 << 16)
			.usePlaintext()
			.build();
		TestCall<RangeRequest, RangeStreamResponse> call = new TestCall<>(
				channel.newCall(KVGrpc.getRangeStreamMethod(), CallOptions.DEFAULT));
		call.send(ALL);
		call.halfClose();
		RangeResponse.Builder streamed = RangeResponse.newBuilder();
		int chunks = 0;
		while (!streamed.hasHeader()) {
			call.read(1);
			streamed.mergeFrom(call.next().getRangeResponse());
			chunks++;
			get(this.store.deleteRange(Requests.delete(utf8("keyw"))));
			get(this.store.put(Requests.put(utf8("keyx"), utf8("changed"), 0)));
			get(this.store.put(Requests.put(utf8("keyy"), utf8("new"), 0)));
		}
		channel.shutdownNow();
		assertThat(chunks).isGreaterThan(2);
		assertThat(streamed.getKvsList()).map((each) -> each.getValue().size()).containsOnly(VALUE.size());
		streamed.getKvsBuilderList().forEach(KeyValue.Builder::clearValue);
		assertThat(streamed.build()).isEqualTo(before);
	}

	@Test
	void writeIsNotAppliedIfItsResponseIsTooLarge() {
		assertTooLarge(this.store.txn(TxnRequest.newBuilder().addSuccess(PUT).addSuccess(range(ALL)).build()));
		DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
			.setKey(ALL.getKey())
			.setRangeEnd(ALL.getRangeEnd())
			.setPrevKv(true)
			.build();
		assertTooLarge(this.store.deleteRange(delete));
		assertThat(get(this.store.range(ALL.toBuilder().setCountOnly(true).build())).getHeader().getRevision())
			.isEqualTo(KEYS + 1);
		assertThat(get(this.store.deleteRange(delete.toBuilder().setPrevKv(false).build())).getDeleted())
			.isEqualTo(KEYS);
	}

	/** Only the size of the branch that is taken counts. */
	@Test
	void branchThatIsNotTakenCanBeLarge() {
		Compare absent = Compare.newBuilder()
			.setKey(utf8("written"))
			.setTarget(Compare.CompareTarget.VERSION)
			.setResult(Compare.CompareResult.EQUAL)
			.build();
		TxnRequest txn = TxnRequest.newBuilder().addCompare(absent).addSuccess(PUT).addFailure(range(ALL)).build();
		assertThat(get(this.store.txn(txn)).getSucceeded()).isTrue();
		assertTooLarge(this.store.txn(txn));
	}

	/** Such a transaction would fill the heap again in each replay of the log. */
	@Test
	void valuesThatPutsKeepCountInEachBranch() {
		TxnRequest.Builder txn = TxnRequest.newBuilder();
		for (String key : List.of("keya", "keyb", "keyc", "keyd")) {
			assertThat(get(this.store.txn(txn.build())).getSucceeded()).isTrue();
			txn.addSuccessBuilder().getRequestPutBuilder().setKey(utf8(key)).setIgnoreValue(true);
		}
		TxnRequest.Builder nested = TxnRequest.newBuilder()
			.addSuccess(PUT)
			.addFailure(RequestOp.newBuilder().setRequestTxn(txn));
		for (TxnRequest.Builder each : List.of(txn, nested)) {
			assertThatThrownBy(() -> get(this.store.txn(each.build())))
				.hasMessageContaining("use several transactions");
		}
		assertThat(get(this.store.range(ALL.toBuilder().setCountOnly(true).build())).getHeader().getRevision())
			.isEqualTo(KEYS + 4);
	}

	/** Each response needs most of the memory, so requests wait for each other. */
	@Test
	void concurrentLargeRequestsAllSucceed() {
		RangeRequest most = ALL.toBuilder().setLimit(14).build();
		// Encoded as a whole, so that its keys count twice.
		RangeRequest half = ALL.toBuilder().setLimit(7).build();
		TxnRequest txn = TxnRequest.newBuilder().addSuccess(PUT).addSuccess(range(half)).build();
		List<CompletableFuture<?>> answers = new ArrayList<>();
		for (int i = 0; i < 20; i++) {
			answers.add(this.store.range(most));
			answers.add(this.store.txn(txn));
		}
		answers.forEach(LargeResponsesTests::get);
		assertThat(get(this.store.range(ALL.toBuilder().setLimit(15).build())).getKvsCount()).isEqualTo(15);
	}

	private static void assertTooLarge(CompletableFuture<?> answer) {
		assertThat(answer).failsWithin(60, TimeUnit.SECONDS)
			.withThrowableOfType(ExecutionException.class)
			.withMessageContaining("more than the 4.0 MB for all requests")
			.withMessageContaining("with a limit, or use RangeStream");
	}

	private ManagedChannel connect() {
		this.server.listen();
		return NettyChannelBuilder.forAddress("127.0.0.1", this.server.port()).usePlaintext().build();
	}

	private static RequestOp range(RangeRequest request) {
		return RequestOp.newBuilder().setRequestRange(request).build();
	}

	private static <T> T get(CompletableFuture<T> answer) {
		return answer.orTimeout(60, TimeUnit.SECONDS).join();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}

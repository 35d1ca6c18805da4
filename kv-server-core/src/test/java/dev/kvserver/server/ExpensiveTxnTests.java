package dev.kvserver.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Small transactions that name many keys many times. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExpensiveTxnTests {

	private static final int KEYS = 60_000;

	private static final Compare EXIST = Compare.newBuilder()
		.setKey(text("live/"))
		.setRangeEnd(text("live0"))
		.setResult(Compare.CompareResult.GREATER)
		.build();

	private static final RangeRequest ALL = RangeRequest.newBuilder()
		.setKey(EXIST.getKey())
		.setRangeEnd(EXIST.getRangeEnd())
		.build();

	private static final RequestOp PUT = RequestOp.newBuilder()
		.setRequestPut(PutRequest.newBuilder().setKey(text("written")))
		.build();

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final KvStore store = this.server.store();

	@BeforeAll
	void fill() {
		List<CompletableFuture<?>> txns = new ArrayList<>();
		for (int first = 0; first < KEYS; first += 60) {
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			for (int i = first; i < first + 60; i++) {
				txn.addSuccessBuilder().getRequestPutBuilder().setKey(text("live/" + i));
				txn.addSuccessBuilder().getRequestPutBuilder().setKey(text("deleted/" + i));
			}
			txns.add(this.store.txn(txn.build()));
		}
		txns.forEach(CompletableFuture::join);
		this.store
			.deleteRange(DeleteRangeRequest.newBuilder().setKey(text("deleted/")).setRangeEnd(text("deleted0")).build())
			.join();
	}

	@AfterAll
	void close() {
		this.server.close();
	}

	@Test
	@Tag("integration")
	void allComparesCanNameAllKeys() {
		assertThat(this.store.txn(compares(128, EXIST).addSuccess(PUT).build()).join().getSucceeded()).isTrue();
	}

	@ParameterizedTest
	@MethodSource
	void tooMuchWorkIsRefused(TxnRequest txn) {
		long before = this.server.status().revision();
		assertThatThrownBy(this.store.txn(txn)::join)
			.hasRootCauseMessage("etcdserver: too many operations in txn request");
		assertThat(this.store.put("next", text(""), Duration.ofMinutes(1))).isEqualTo(before + 1);
	}

	static Stream<TxnRequest> tooMuchWorkIsRefused() {
		RequestOp nested = RequestOp.newBuilder().setRequestTxn(compares(64, EXIST)).build();
		RangeRequest.Builder deleted = RangeRequest.newBuilder().setKey(text("deleted/")).setRangeEnd(text("deleted0"));
		return Stream
			.of(compares(128, EXIST.toBuilder().setTarget(Compare.CompareTarget.VALUE).build()),
					TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(63, nested)),
					ranges(ALL.toBuilder().setMinModRevision(Long.MAX_VALUE)),
					ranges(ALL.toBuilder().setLimit(1).setSortOrder(RangeRequest.SortOrder.DESCEND)),
					ranges(deleted.setRevision(2).setCountOnly(true)))
			.map((txn) -> txn.addSuccess(PUT).build());
	}

	@Test
	void rangesThatVisitFewKeysAreNotLimited() {
		for (RangeRequest.Builder range : List.of(ALL.toBuilder().setLimit(1), ALL.toBuilder().setCountOnly(true))) {
			assertThat(this.store.txn(ranges(range).addSuccess(PUT).build()).join().getResponsesCount()).isEqualTo(128);
		}
	}

	private static TxnRequest.Builder compares(int count, Compare compare) {
		return TxnRequest.newBuilder().addAllCompare(Collections.nCopies(count, compare));
	}

	private static TxnRequest.Builder ranges(RangeRequest.Builder range) {
		return TxnRequest.newBuilder()
			.addAllSuccess(Collections.nCopies(127, RequestOp.newBuilder().setRequestRange(range).build()));
	}

	private static ByteString text(String text) {
		return ByteString.copyFromUtf8(text);
	}

}

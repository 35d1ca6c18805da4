package dev.kvserver.conformance.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.Compare.CompareTarget;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.Event.EventType;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Histories that are not linearizable are rejected, by the check of the build and by
 * etcd's.
 *
 * <pre>
 * revision 2: put a=1           acknowledged
 *          3: put a=2 if a is at revision 2
 *          4: put b=3           outcome unknown
 *          5: delete a, put b=4
 *          6: put lease7=5, with a lease
 *          7: the lease expires
 * </pre>
 */
class RecordedHistoryTests {

	private static final int SWAP = 2;

	private static final int READ_AFTER = 3;

	private static final int UNKNOWN = 4;

	private final List<Operation> operations = new ArrayList<>();

	private final List<Event> events = new ArrayList<>();

	@BeforeEach
	void record() {
		add(read("a"), found(1));
		add(txn(put("a", "1")).build(), written(2, 1));
		add(txn(put("a", "2")).addCompare(isAt("a", 2)).addFailure(get("a")).build(), written(3, 1));
		add(read("a"), found(3, kv("a", "2", 2, 3, 2)));
		add(txn(put("b", "3")).build(), null);
		add(txn(delete("a")).addSuccess(put("b", "4")).build(), written(5, 2));
		add(read("a"), found(5));
		add(txn(put("lease7", "5")).build(), written(6, 1));
		this.events.add(event(kv("a", "1", 2, 2, 1)));
		this.events.add(event(kv("a", "2", 2, 3, 2)));
		this.events.add(event(kv("b", "3", 4, 4, 1)));
		this.events.add(deletion("a", 5));
		this.events.add(event(kv("b", "4", 4, 5, 2)));
		this.events.add(event(kv("lease7", "5", 6, 6, 1)));
		this.events.add(deletion("lease7", 7));
	}

	@Test
	void linearizableHistoryIsAccepted() {
		assertThatCode(() -> history().verify()).doesNotThrowAnyException();
	}

	@Test
	void fenceOfALostWriteIsAccepted() {
		this.events.add(event(kv("fences/74905c60e49cd985", "", 8, 8, 1)));
		assertThatCode(() -> history().verify()).doesNotThrowAnyException();
	}

	@Test
	void staleReadIsRejected() {
		replace(READ_AFTER, found(2, kv("a", "1", 2, 2, 1)));
		assertRejected("Revision 3 was seen before");
	}

	@Test
	void wrongValueIsRejected() {
		replace(READ_AFTER, found(3, kv("a", "1", 2, 2, 1)));
		assertRejected("Read header");
	}

	@Test
	void swapOfAnOutdatedRevisionIsRejected() {
		Operation swap = this.operations.get(SWAP);
		TxnRequest request = txn(put("a", "2")).addCompare(isAt("a", 1)).addFailure(get("a")).build();
		this.operations.set(SWAP,
				new Operation(swap.client(), swap.calledNanos(), swap.returnedNanos(), request, swap.response()));
		assertRejected("Compared with");
	}

	@Test
	void lostWritesAreRejected() {
		this.events.subList(3, 7).clear();
		assertRejected("Revision 5 is lost");
	}

	@Test
	void writeThatHappenedTwiceIsRejected() {
		this.events.add(event(kv("b", "4", 4, 8, 3)));
		assertRejected("At revision 8");
	}

	@Test
	void halfATransactionIsRejected() {
		this.events.remove(3);
		replace(6, found(5, kv("a", "2", 2, 3, 2)));
		assertRejected("At revision 5");
	}

	@Test
	void gapIsRejected() {
		this.events.remove(2);
		assertRejected("Revision 5 comes after 3");
	}

	/** etcd's checker must reject them as well. */
	@Test
	@Tag("real-etcd")
	void etcdsCheckerAgrees(@TempDir Path directory) {
		assumeTrue(EtcdChecker.isBuilt());
		assertThatCode(() -> EtcdChecker.verify(directory, history())).doesNotThrowAnyException();
		Operation unknown = this.operations.get(UNKNOWN);
		replace(UNKNOWN, written(4, 1));
		assertThatCode(() -> EtcdChecker.verify(directory, history())).doesNotThrowAnyException();
		this.operations.set(UNKNOWN, unknown);
		replace(READ_AFTER, found(2, kv("a", "1", 2, 2, 1)));
		assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> EtcdChecker.verify(directory, history()))
			.withMessageContaining("linearization: Failure: illegal");
	}

	private void assertRejected(String message) {
		assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> history().verify())
			.withMessageContaining(message);
	}

	private RecordedHistory history() {
		return new RecordedHistory(this.operations, this.events);
	}

	/** Adds an operation of a new client after the others. */
	private void add(Message request, @Nullable Message response) {
		int number = this.operations.size() + 1;
		this.operations.add(new Operation(number, 10L * number, 10L * number + 5, request, response));
	}

	private void replace(int index, Message response) {
		Operation old = this.operations.get(index);
		this.operations.set(index,
				new Operation(old.client(), old.calledNanos(), old.returnedNanos(), old.request(), response));
	}

	private static ByteString bytes(String text) {
		return ByteString.copyFromUtf8(text);
	}

	private static RangeRequest read(String key) {
		return RangeRequest.newBuilder().setKey(bytes(key)).build();
	}

	private static RangeResponse found(long revision, KeyValue... found) {
		return RangeResponse.newBuilder()
			.setHeader(ResponseHeader.newBuilder().setRevision(revision))
			.addAllKvs(List.of(found))
			.setCount(found.length)
			.build();
	}

	private static TxnRequest.Builder txn(RequestOp operation) {
		return TxnRequest.newBuilder().addSuccess(operation);
	}

	private static RequestOp put(String key, String value) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
			.build();
	}

	private static RequestOp get(String key) {
		return RequestOp.newBuilder().setRequestRange(read(key)).build();
	}

	private static RequestOp delete(String key) {
		return RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key))).build();
	}

	private static Compare isAt(String key, long revision) {
		return Compare.newBuilder().setKey(bytes(key)).setTarget(CompareTarget.MOD).setModRevision(revision).build();
	}

	/**
	 * The response of a transaction that deletes a key, if it has two steps, and puts
	 * one.
	 */
	private static TxnResponse written(long revision, int steps) {
		TxnResponse.Builder response = TxnResponse.newBuilder()
			.setHeader(ResponseHeader.newBuilder().setRevision(revision))
			.setSucceeded(true);
		if (steps > 1) {
			response.addResponses(
					ResponseOp.newBuilder().setResponseDeleteRange(DeleteRangeResponse.newBuilder().setDeleted(1)));
		}
		return response.addResponses(ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance())).build();
	}

	private static KeyValue kv(String key, String value, long created, long revision, long version) {
		return KeyValue.newBuilder()
			.setKey(bytes(key))
			.setValue(bytes(value))
			.setCreateRevision(created)
			.setModRevision(revision)
			.setVersion(version)
			.build();
	}

	private static Event event(KeyValue found) {
		return Event.newBuilder().setKv(found).build();
	}

	private static Event deletion(String key, long revision) {
		return Event.newBuilder()
			.setType(EventType.DELETE)
			.setKv(KeyValue.newBuilder().setKey(bytes(key)).setModRevision(revision))
			.build();
	}

}

package dev.kvserver.server.internal.service.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The duplicate check of section 2.7. */
class TxnKeysTests {

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4 })
	void putsConflictWithEachDeletedRange(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		for (int i = 0; i < 5_000; i++) {
			List<RequestOp> ops = new ArrayList<>();
			List<KeyRange> deleted = new ArrayList<>();
			for (int deletes = random.nextInt(8); deletes > 0; deletes--) {
				String key = key(random);
				String end = (random.nextInt(3) == 0) ? "" : key(random);
				ops.add(delete(key, end));
				deleted.add(KeyRange.of(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end)));
			}
			String key = key(random);
			ops.add(put(key));
			boolean conflict = deleted.stream()
				.anyMatch((range) -> range.contains(ByteString.copyFromUtf8(key).toByteArray()));
			assertThat(isDuplicate(ops)).as("%s in %s", key, deleted).isEqualTo(conflict);
		}
	}

	@Test
	void onlyDeletesOfEarlierNestedTxnsConflict() {
		RequestOp put = nested(List.of(put("a")), List.of());
		RequestOp delete = nested(List.of(), List.of(delete("a", "c")));
		assertThat(isDuplicate(List.of(delete, put))).isTrue();
		assertThat(isDuplicate(List.of(put, delete))).isFalse();
		assertThat(isDuplicate(List.of(put, delete("a", "c")))).isTrue();
	}

	@Test
	void bothBranchesOfANestedTxnMayPutAKey() {
		RequestOp both = nested(List.of(put("a")), List.of(put("a")));
		assertThat(isDuplicate(List.of(both))).isFalse();
		assertThat(isDuplicate(List.of(both, put("a")))).isTrue();
		assertThat(isDuplicate(List.of(both, delete("a", "")))).isTrue();
	}

	@Test
	void aDeleteWithoutEndDoesNotConflict() {
		assertThat(isDuplicate(List.of(delete("a", "\0"), put("b")))).isFalse();
	}

	/** Nested txns allow this many keys, and a quadratic search would take minutes. */
	@Test
	void manyKeysWithTheSameHashCodeAreDistinguished() {
		List<RequestOp> ops = new ArrayList<>();
		for (int i = 1 << 16; i < 1 << 17; i++) {
			ops.add(put(Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB")));
		}
		assertThat(isDuplicate(ops)).isFalse();
		ops.add(ops.getFirst());
		assertThat(isDuplicate(ops)).isTrue();
	}

	private static boolean isDuplicate(List<RequestOp> ops) {
		try {
			TxnKeys.check(TxnRequest.newBuilder().addAllSuccess(ops).build());
			return false;
		}
		catch (EtcdException ex) {
			assertThat(ex.error()).isEqualTo(EtcdError.DUPLICATE_KEY);
			return true;
		}
	}

	private static String key(SplittableRandom random) {
		String key = "" + (char) ('a' + random.nextInt(8));
		return random.nextBoolean() ? key : key + (char) ('a' + random.nextInt(3));
	}

	private static RequestOp put(String key) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
			.build();
	}

	private static RequestOp delete(String key, String end) {
		return RequestOp.newBuilder()
			.setRequestDeleteRange(DeleteRangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8(key))
				.setRangeEnd(ByteString.copyFromUtf8(end)))
			.build();
	}

	private static RequestOp nested(List<RequestOp> success, List<RequestOp> failure) {
		return RequestOp.newBuilder()
			.setRequestTxn(TxnRequest.newBuilder().addAllSuccess(success).addAllFailure(failure))
			.build();
	}

}

package dev.kvserver.server.internal.transport.port;

import java.util.HexFormat;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class MessageSizeEstimatorTests {

	private final MessageSizeEstimator txn = requireNonNull(
			MessageSizeEstimator.of(KVGrpc.getTxnMethod().getRequestMarshaller()));

	@Test
	void aLargeValueIsOneObject() {
		PutRequest put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[100_000])).build();
		byte[] message = TxnRequest.newBuilder()
			.addSuccess(RequestOp.newBuilder().setRequestPut(put))
			.build()
			.toByteArray();
		assertThat(this.txn.objectBytes(message, 0, message.length)).isLessThan(500);
	}

	/** Empty compares, unknown numbers, a known field of another type, and groups. */
	@ParameterizedTest
	@ValueSource(strings = { "0a00", "7801", "0801", "7b7c", "12022200" })
	void everySmallFieldCounts(String field) {
		byte[] message = HexFormat.of().parseHex(field.repeat(1_000));
		assertThat(this.txn.objectBytes(message, 0, message.length)).isGreaterThan(100_000);
	}

	/** Groups that are nested too deeply, and the end of a group that has not begun. */
	@ParameterizedTest
	@CsvSource({ "101, 101", "0, 1" })
	void theEstimateEndsWhereProtobufGivesUp(int starts, int ends) {
		byte[] message = HexFormat.of().parseHex("7b".repeat(starts) + "7c".repeat(ends) + "7801".repeat(1_000));
		assertThatExceptionOfType(InvalidProtocolBufferException.class).isThrownBy(() -> TxnRequest.parseFrom(message));
		assertThat(this.txn.objectBytes(message, 0, message.length)).isLessThan(50_000);
	}

	@Test
	void malformedMessagesAreOnlyReadWithinTheirBounds() {
		SplittableRandom random = new SplittableRandom(1);
		for (int i = 0; i < 20_000; i++) {
			byte[] message = new byte[random.nextInt(40)];
			random.nextBytes(message);
			assertThat(this.txn.objectBytes(message, 0, message.length)).isPositive();
		}
	}

}

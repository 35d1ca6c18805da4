package dev.kvserver.server.internal.transport.gateway;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RpcProto;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.v3electionpb.ElectionProto;
import dev.kvserver.proto.v3lockpb.LockProto;
import dev.kvserver.server.internal.support.proto.ExtensionFields;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

class JsonRequestTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			"limit":1.50e1|15
			"limit":"-12e0"|-12
			"limit":1200e-2|12
			"limit":9223372036854775807|9223372036854775807
			"limit":"9007199254740993"|9007199254740993
			"limit":0e99|0
			"limit":null,"key":null|0
			"other":[{"a":"\\ud83d\\ude00"},[null,1]],"other":2,"limit":3|3
			""")
	void numbersCanHaveAnyNotation(String fields, long limit) {
		assertThat(range('{' + fields + '}').getLimit()).isEqualTo(limit);
	}

	@ParameterizedTest
	@CsvSource({ "YWI=, ab", "YWI, ab", "Y\\u0057I\\u003d, ab", "Pz8-Pz8_, ??>???", "Pz8+Pz8/, ??>???", "'', ''" })
	void bytesAreBase64OfBothAlphabets(String text, String key) {
		assertThat(range("{\"key\":\"" + text + "\"}").getKey()).isEqualTo(ByteString.copyFromUtf8(key));
	}

	@ParameterizedTest
	@CsvSource({ "'\"DESCEND\"', 2", "2, 2", "17, 17", "'\"SIDEWAYS\"', 0", "null, 0" })
	void enumsAreNamesOrNumbers(String value, int order) {
		for (String name : List.of("sort_order", "sortOrder")) {
			assertThat(range("{\"" + name + "\":" + value + '}').getSortOrderValue()).isEqualTo(order);
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			{"a":tru}|` at $.a`
			{'a':1}|` at $.`
			{"a":"\\x"}|` at $.a`
			{"a":[1,]}|` at $.a[1]`
			{"a":"	"}|` at $.a`
			{"a":1]|` at $.a`
			{"keysOnly":"true"}|` at $.keysOnly`
			{"keys_only":1}|` at $.keys_only`
			{"limit":true}|` at $.limit`
			{"limit":{}}|` at $.limit`
			{"limit":1.5}|: Not an int64 value: 1.5
			{"limit":9223372036854775808}|: Not an int64 value: 9223372036854775808
			{"limit":1e999999999}|: Not an int64 value: 1e999999999
			{"limit":" 1"}|` at $.limit`
			{"limit":"+1"}|` at $.limit`
			{"limit":"٧"}|` at $.limit`
			{"limit":"01"}|` at $.limit`
			{"key":1234}|` at $.key`
			{"key":["YWI="]}|` at $.key`
			{"key":"%%%%"}|: Illegal base64 character 25
			{"key":"YWJj="}|: Input byte array has wrong 4-byte ending unit
			{"sort_order":1.5}|` at $.sort_order`
			{"key":"YQ","key":"YQ"}|` at $.key`
			{"sort_order":1,"sortOrder":null}|` at $.sortOrder`
			""")
	void invalidRequestsAreRejected(String json, String why) {
		assertThatThrownBy(() -> range(json)).isInstanceOf(StatusRuntimeException.class)
			.hasMessage("INVALID_ARGUMENT: invalid request" + why);
	}

	@Test
	void invalidUnicodeIsRejected() {
		assertThatThrownBy(() -> JsonRequest.read(ByteString.copyFromUtf8("{\"name\":\"\\ud83d\"}"),
				AuthUserAddRequest.getDefaultInstance()))
			.hasMessage("INVALID_ARGUMENT: invalid request at $.name");
		assertThatThrownBy(() -> JsonRequest.read(ByteString.copyFrom("{\"name\":\"é\"}", ISO_8859_1),
				AuthUserAddRequest.getDefaultInstance()))
			.hasMessage("INVALID_ARGUMENT: invalid request at $");
	}

	/**
	 * {@link com.google.protobuf.util.JsonFormat} parses them as decimals of any length.
	 */
	@Test
	void longNumbersAreRejected() {
		for (String number : List.of("9".repeat(1_000_000), "1e999999999", "1e-999999999")) {
			assertThatThrownBy(() -> JsonRequest.read(ByteString.copyFromUtf8("{\"ID\":\"" + number + "\"}"),
					MemberRemoveRequest.getDefaultInstance()))
				.hasMessageStartingWith("INVALID_ARGUMENT: invalid request");
		}
	}

	/** The limit is 255 levels for unknown fields, and 100 for requests. */
	@ParameterizedTest
	@CsvSource({ "[, ], '', 254", "'{\"success\":[{\"request_txn\":', }]}, {}, 50" })
	void nestingIsLimited(String open, String close, String inner, int max) {
		for (int depth = max; depth <= max + 1; depth++) {
			String nested = open.repeat(depth) + inner + close.repeat(depth);
			ByteString json = ByteString
				.copyFromUtf8(inner.isEmpty() ? "{\"other\":" + nested + ",\"compare\":[]}" : nested);
			assertThat(catchThrowable(() -> JsonRequest.read(json, TxnRequest.getDefaultInstance())) == null)
				.isEqualTo(depth == max);
		}
	}

	@ParameterizedTest
	@CsvSource({ "50", "90", "10000" })
	void transactionThatIsNestedTooDeeplyIsToldTheLimit(int depth) {
		String nested = "{\"success\":[{\"request_txn\":".repeat(depth) + "{\"success\":[{}]}" + "}]}".repeat(depth);
		assertThat(catchThrowable(
				() -> JsonRequest.read(ByteString.copyFromUtf8(nested), TxnRequest.getDefaultInstance())))
			.hasMessageContainingAll("INVALID_ARGUMENT", "at most 49 nested transactions");
	}

	/** An array of arrays is invalid for fields of all types. */
	@Test
	void allFieldsAreChecked() {
		List<Descriptor> types = Stream
			.of(RpcProto.getDescriptor(), LockProto.getDescriptor(), ElectionProto.getDescriptor())
			.flatMap((file) -> file.getMessageTypes().stream())
			.filter((type) -> type.getName().endsWith("Request"))
			.toList();
		assertThat(types).hasSizeGreaterThan(40);
		for (Descriptor type : types) {
			for (FieldDescriptor field : type.getFields()) {
				ByteString json = ByteString
					.copyFromUtf8("{\"" + field.getName() + "\":" + (field.isRepeated() ? "[[]]}" : "[]}"));
				Message empty = DynamicMessage.getDefaultInstance(type);
				if (ExtensionFields.contains(field)) {
					assertThat(JsonRequest.read(json, empty)).isEqualTo(empty);
				}
				else {
					assertThatThrownBy(() -> JsonRequest.read(json, empty)).isInstanceOf(StatusRuntimeException.class);
				}
			}
		}
	}

	@Test
	void extensionsAreIgnoredAtAnyDepth() {
		ByteString txn = ByteString.copyFromUtf8("""
				{"receiptId": 7, "receipt_id": "x", "wants_reserve": true, "failure": null,
				"success": [{"request_range": {"limit": 9007199254740993, "report_space": true}}]}""");
		assertThat(JsonRequest.read(txn, TxnRequest.getDefaultInstance())).isEqualTo(TxnRequest.newBuilder()
			.addSuccess(Requests.op(RangeRequest.newBuilder().setLimit(9007199254740993L).build()))
			.build());
		ByteString watch = ByteString.copyFromUtf8("{\"create_request\": {\"unused_values\": \"ALL\"}}");
		assertThat(JsonRequest.read(watch, WatchRequest.getDefaultInstance()))
			.isEqualTo(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.getDefaultInstance()).build());
	}

	private static RangeRequest range(String json) {
		return (RangeRequest) JsonRequest.read(ByteString.copyFromUtf8(json), RangeRequest.getDefaultInstance());
	}

}

package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Unusual HTTP/2, compared with etcd.
 */
@ExtendWith(PortLeakCheck.class)
class GrpcProtocolTests {

	private static final String ECHO = "/test.Service/Echo";

	private static final String WATCH = "/test.Service/Watch";

	private static final String RANGE = "/etcdserverpb.KV/Range";

	private static final byte[] EMPTY = {};

	private OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	private void restart(UnaryOperator<PortOptions.Builder> options) {
		this.server.close();
		this.server = new OpenPort(options);
	}

	private RawHttp2 connect() throws IOException {
		return new RawHttp2(this.server.port.port());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			GET||415|application/grpc|3 invalid gRPC request content-type ""
			HEAD||415|application/grpc|3 invalid gRPC request content-type ""
			POST|text/%|415|application/grpc|3 invalid gRPC request content-type "text/%25"
			POST|x"\\|415|application/grpc|3 invalid gRPC request content-type "x\\"\\\\"
			PUT|application/grpcs|415|application/grpc|3 invalid gRPC request content-type "application/grpcs"
			POST|Application/grpc|415|application/grpc|3 invalid gRPC request content-type "Application/grpc"
			GET|application/grpc|405|application/grpc|13 Received a HEADERS frame with :method "GET" \
			which should be POST
			PUT|application/grpc;x|405|application/grpc+x|13 Received a HEADERS frame with :method "PUT" \
			which should be POST
			""")
	void requestsThatAreNotCallsAreRefused(String method, @Nullable String type, String httpStatus, String answerType,
			String status) throws IOException {
		byte[] head = (type != null)
				? RawHttp2.headers(":method", method, ":scheme", "http", ":path", ECHO, ":authority", "x",
						"content-type", type)
				: RawHttp2.headers(":method", method, ":scheme", "http", ":path", ECHO, ":authority", "x");
		try (RawHttp2 client = connect()) {
			client.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, head);
			assertThat(client.outcome(1).headers()).containsEntry(":status", httpStatus)
				.containsEntry("content-type", answerType);
			assertThat(client.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 3, head).outcome(3).status())
				.isEqualTo(status);
			assertThat(this.server.services.remotes).isEmpty();
			client.message(3, EMPTY, true);
			assertThat(client.call(5, ECHO).message(5, EMPTY, true).outcome(5).status()).isEqualTo("0 ");
		}
	}

	@Test
	void fourthPingOfAnIdleConnectionIsOneTooMany() throws IOException {
		try (RawHttp2 client = connect()) {
			client.ping(1).ping(2).ping(3);
			client.await(RawHttp2.PING);
			client.await(RawHttp2.PING);
			client.await(RawHttp2.PING);
			client.ping(4);
			assertTooManyPings(client);
		}
	}

	@Test
	void fourthPingWithinMinTimeIsOneTooManyDuringACall() throws IOException {
		try (RawHttp2 client = connect()) {
			client.call(1, WATCH).ping(1).ping(2).ping(3).ping(4);
			assertTooManyPings(client);
			await("the call is over").until(() -> this.server.services.openWatches.get() == 0);
		}
	}

	@Test
	void idleConnectionsMayBeForbiddenToPing() throws IOException {
		restart((options) -> options.keepalive(pings(false, Duration.ofHours(2), Duration.ofSeconds(20))));
		try (RawHttp2 client = connect()) {
			client.ping(1).ping(2).ping(3).ping(4);
			assertTooManyPings(client);
		}
	}

	@Test
	void idleConnectionsMayPingAsOftenAsOthers() throws IOException {
		restart((options) -> options.keepalive(pings(true, Duration.ofHours(2), Duration.ofSeconds(20))));
		try (RawHttp2 client = connect()) {
			for (int i = 0; i < 50; i++) {
				client.ping(i);
				assertThat(client.await(RawHttp2.PING).flags()).isEqualTo(RawHttp2.ACK);
			}
		}
	}

	/** The server does not limit pings. */
	private static KeepaliveOptions pings(boolean withoutStream, Duration interval, Duration timeout) {
		return KeepaliveOptions.builder()
			.permitTime(Duration.ZERO)
			.permitWithoutCalls(withoutStream)
			.time(interval)
			.timeout(timeout)
			.build();
	}

	private static void assertTooManyPings(RawHttp2 client) throws IOException {
		RawHttp2.Frame goAway = client.await(RawHttp2.GOAWAY);
		assertThat(goAway.goAwayCode()).isEqualTo(11);
		assertThat(goAway.goAwayText()).isEqualTo("too_many_pings");
		assertThat(client.connection().readToEnd()).isEmpty();
	}

	@Test
	void aClientThatAcknowledgesNoPingIsDisconnected() throws IOException {
		restart((options) -> options.keepalive(pings(true, Duration.ofSeconds(1), Duration.ofSeconds(1))));
		try (RawHttp2 client = connect()) {
			client.call(1, WATCH);
			client.await(RawHttp2.PING);
			client.connection().readToEnd();
			await("the call is over").until(() -> this.server.services.openWatches.get() == 0);
		}
	}

	@Test
	void unknownMethodsFailBeforeTheirMessage() throws IOException {
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, "/test.Service/Nix").outcome(1).status())
				.isEqualTo("12 unknown method Nix for service test.Service");
			assertThat(client.call(3, "/test.Nix/Echo").outcome(3).status()).isEqualTo("12 unknown service test.Nix");
			assertThat(client.call(5, "/Echo").outcome(5).status()).isEqualTo("12 malformed method name: \"/Echo\"");
			assertThat(client.call(7, "//test.Service/Echo").outcome(7).status())
				.isEqualTo("12 unknown service /test.Service");
		}
	}

	/** Row 8: CVE-2026-33186. */
	@Test
	void aPathWithoutSlashReachesNoMethod() throws IOException {
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, "test.Service/Echo").message(1, EMPTY, true).outcome(1).status())
				.startsWith("12 ");
			assertThat(this.server.services.remotes).isEmpty();
		}
	}

	@Test
	void aMessageOfTheLargestSizeIsRead() throws IOException {
		restart((options) -> options.maxRequestBytes(1000));
		try (RawHttp2 client = connect()) {
			client.call(1, ECHO);
			sendInFrames(client, 1, RawHttp2.delimited(new byte[1000 + PortOptions.MESSAGE_OVERHEAD_BYTES]));
			assertThat(client.outcome(1).status()).startsWith("0");
		}
	}

	private static void sendInFrames(RawHttp2 client, int stream, byte[] bytes) throws IOException {
		int max = 16_384;
		for (int from = 0; from < bytes.length; from += max) {
			int to = Math.min(bytes.length, from + max);
			client.frame(RawHttp2.DATA, (to == bytes.length) ? RawHttp2.END_STREAM : 0, stream,
					Arrays.copyOfRange(bytes, from, to));
		}
	}

	@Test
	void aMessageOneByteLargerIsRefusedLikeByGrpcGo() throws IOException {
		try (RawHttp2 client = connect()) {
			client.call(1, ECHO).frame(RawHttp2.DATA, 0, 1, RawHttp2.delimitedHead(2_097_153));
			RawHttp2.Outcome outcome = client.outcome(1);
			assertThat(outcome.status()).isEqualTo("8 grpc: received message larger than max (2097153 vs. 2097152)");
			assertThat(outcome.headers()).containsEntry(":status", "200")
				.containsEntry("content-type", "application/grpc");
			assertThat(client.call(3, ECHO).message(3, EMPTY, true).outcome(3).status()).startsWith("0");
		}
	}

	@Test
	void aMessageOfFourGigabytesIsRefused() throws IOException {
		try (RawHttp2 client = connect()) {
			client.call(1, ECHO).frame(RawHttp2.DATA, 0, 1, RawHttp2.delimitedHead(-1));
			assertThat(client.outcome(1).status())
				.isEqualTo("8 grpc: received message larger than max (4294967295 vs. 2097152)");
		}
	}

	@Test
	void theRestOfARefusedMessageIsDiscarded() throws IOException {
		restart((options) -> options.maxRequestBytes(1000).windowBytes(65_535));
		try (RawHttp2 client = connect()) {
			client.call(1, ECHO).frame(RawHttp2.DATA, 0, 1, RawHttp2.delimitedHead(100_000_000));
			assertThat(client.outcome(1).status()).startsWith("8 ");
			for (int i = 0; i < 50; i++) {
				client.frame(RawHttp2.DATA, 0, 1, new byte[1000]);
			}
			assertThat(client.call(3, ECHO).message(3, EMPTY, true).outcome(3).status()).startsWith("0");
		}
	}

	@Test
	void aTooLargeMessageEndsAStreamThatHasSentResponses() throws Exception {
		try (RawHttp2 client = connect()) {
			client.call(1, WATCH).message(1, new byte[] { 7 }, false);
			assertThat(client.await(RawHttp2.DATA).payload().byteAt(5)).isEqualTo((byte) 7);
			client.frame(RawHttp2.DATA, 0, 1, RawHttp2.delimitedHead(2_097_153));
			assertThat(client.outcome(1).status())
				.isEqualTo("8 grpc: received message larger than max (2097153 vs. 2097152)");
			await("the service knows").until(() -> this.server.services.openWatches.get() == 0);
			StreamObserver<byte[]> owner = this.server.services.watches.poll(60, TimeUnit.SECONDS);
			assertThat(owner).isNotNull();
		}
	}

	@Test
	void aMessageThatWaitsForItsServiceIsOnlyCountedUntilItsDelivery() throws Exception {
		try (OpenPort small = new OpenPort(UnaryOperator.identity(), 1 << 20);
				RawHttp2 client = new RawHttp2(small.port.port())) {
			client.call(1, "/test.Service/Pause");
			for (int i = 0; i < 3; i++) {
				client.message(1, new byte[16_000], false);
			}
			await("counted").until(() -> small.memoryLimiter.bytes() > 48_000);
			Objects.requireNonNull(small.services.paused.poll(60, TimeUnit.SECONDS)).request(3);
			await("released").until(() -> small.memoryLimiter.bytes() < 30_000);
		}
	}

	@Test
	void messagesMayBeSplitIntoFramesAnywhere() throws IOException {
		byte[] first = RawHttp2.delimited(new byte[] { 1, 2, 3 });
		byte[] second = RawHttp2.delimited(new byte[] { 4, 5 });
		byte[] both = Bytes.concat(first, second);
		try (RawHttp2 client = connect()) {
			int stream = 1;
			for (int cut = 0; cut <= both.length; cut++) {
				sendSplit(client, stream, both, cut);
				assertThat(echoes(client, both.length)).isEqualTo(both);
				client.frame(RawHttp2.RST_STREAM, 0, stream, (byte) 0, (byte) 0, (byte) 0, (byte) 8);
				stream += 2;
			}
		}
	}

	private static void sendSplit(RawHttp2 client, int stream, byte[] bytes, int cut) throws IOException {
		client.call(stream, WATCH)
			.frame(RawHttp2.DATA, 0, stream, Arrays.copyOfRange(bytes, 0, cut))
			.frame(RawHttp2.DATA, 0, stream, Arrays.copyOfRange(bytes, cut, bytes.length));
	}

	private static byte[] echoes(RawHttp2 client, int length) throws IOException {
		ByteString echoes = ByteString.EMPTY;
		while (echoes.size() < length) {
			echoes = echoes.concat(client.await(RawHttp2.DATA).payload());
		}
		return echoes.toByteArray();
	}

	@Test
	void aTooLargeMessageIsRefusedHoweverItIsSplit() throws IOException {
		byte[] small = RawHttp2.delimited(new byte[] { 1, 2, 3 });
		byte[] head = RawHttp2.delimitedHead(2_097_153);
		byte[] both = Bytes.concat(small, head);
		try (RawHttp2 client = connect()) {
			int stream = 1;
			for (int cut = 0; cut <= both.length; cut++) {
				sendSplit(client, stream, both, cut);
				assertThat(client.outcome(stream).status()).startsWith("8 ");
				stream += 2;
			}
		}
	}

	@Test
	void aTransactionThatIsNestedTooDeeplyIsToldTheLimit() throws IOException {
		TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.getDefaultInstance()).build();
		for (int depth = 0; depth < 50; depth++) {
			txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
		}
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, "/etcdserverpb.KV/Txn").message(1, txn.toByteArray(), true).outcome(1).status())
				.startsWith("3 ")
				.contains("at most 49 nested transactions");
		}
	}

	@Test
	void aMalformedMessageIsAnInternalError() throws IOException {
		byte[] garbage = { 0x0a, -1 };
		String cause = "proto: cannot parse invalid wire-format data";
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, RANGE).message(1, garbage, true).outcome(1).status())
				.isEqualTo("13 grpc: error unmarshalling request: " + cause);
			assertThat(client.call(3, "/etcdserverpb.Watch/Watch").message(3, garbage, false).outcome(3).status())
				.isEqualTo("13 grpc: failed to unmarshal the received message: " + cause);
			assertThat(client.call(5, ECHO).message(5, EMPTY, true).outcome(5).status()).startsWith("0");
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			`` |transport: timeout string is too short: ""
			1S0|transport: timeout unit is not recognized: "1S0"
			123456789S|transport: timeout string is too long: "123456789S"
			-1S|strconv.ParseUint: parsing "-1": invalid syntax
			""")
	void anInvalidTimeoutIsRefusedLikeByGrpcGo(String timeout, String reason) throws IOException {
		try (RawHttp2 client = connect()) {
			RawHttp2.Outcome refused = client.call(1, ECHO, "grpc-timeout", timeout).outcome(1);
			assertThat(refused.status()).isEqualTo("13 malformed grpc-timeout: " + reason);
			assertThat(refused.headers()).containsEntry(":status", "400");
			assertThat(client.call(3, ECHO, "grpc-timeout", "10S").message(3, EMPTY, true).outcome(3).status())
				.startsWith("0");
		}
	}

	@Test
	void anExceededDeadlineIsReported() throws IOException {
		String late = "4 context deadline exceeded";
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, ECHO, "grpc-timeout", "0S").outcome(1).status()).isEqualTo(late);
			assertThat(client.call(3, ECHO, "grpc-timeout", "50m").outcome(3).status()).isEqualTo(late);
			assertThat(client.call(5, WATCH, "grpc-timeout", "50m").outcome(5).resetCode()).isEqualTo(8);
			await("the service knows").until(() -> this.server.services.openWatches.get() == 0);
			assertThat(client.call(7, ECHO, "grpc-timeout", "1H").message(7, EMPTY, true).outcome(7).status())
				.isEqualTo("0 ");
		}
	}

	@Test
	void invalidBinaryMetadataIsRefusedLikeByGrpcGo() throws IOException {
		try (RawHttp2 client = connect()) {
			RawHttp2.Outcome refused = client.call(1, ECHO, "x-bin", "AAA=A").outcome(1);
			assertThat(refused.status()).isEqualTo("13 malformed binary metadata \"AAA=A\" in header \"x-bin\": "
					+ "illegal base64 data at input byte 3");
			assertThat(refused.headers()).containsEntry(":status", "400");
			assertThat(client.call(3, ECHO, "x-bin", "AAA").message(3, EMPTY, true).outcome(3).status())
				.isEqualTo("0 ");
		}
	}

	@Test
	void aUnaryCallIsProcessedWithItsFirstMessage() throws IOException {
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, ECHO).message(1, EMPTY, false).outcome(1).status()).isEqualTo("0 ");
			client.message(1, EMPTY, true);
			assertThat(client.call(3, ECHO).message(3, EMPTY, false).message(3, EMPTY, true).outcome(3).status())
				.isEqualTo("0 ");
			assertThat(client.call(5, ECHO).frame(RawHttp2.DATA, 1, 5).outcome(5).status()).isEqualTo("2 EOF");
			assertThat(client.call(7, ECHO).frame(RawHttp2.DATA, 1, 7, RawHttp2.delimitedHead(1)).outcome(7).status())
				.isEqualTo("2 unexpected EOF");
		}
	}

	/** The second call gets the field from the header table. */
	@Test
	void trailersOfSuccessfulCallsHaveAnEmptyMessage() throws IOException {
		try (RawHttp2 client = connect()) {
			for (int stream : new int[] { 1, 3 }) {
				assertThat(client.call(stream, ECHO).message(stream, EMPTY, true).outcome(stream).headers())
					.containsEntry("grpc-status", "0")
					.containsEntry("grpc-message", "");
			}
		}
	}

	@Test
	void invalidUtf8IsAnInternalError() throws IOException {
		byte[] service = { 0x0a, 1, -1 };
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, "/grpc.health.v1.Health/Check").message(1, service, true).outcome(1).status())
				.isEqualTo("13 grpc: error unmarshalling request: string field contains invalid UTF-8");
		}
	}

	@Test
	void brokenMessagePrefixesAndEncodingsAreRefusedWithEtcdsCodes() throws IOException {
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, RANGE).frame(0, 1, 1, new byte[] { 2, 0, 0, 0, 0 }).outcome(1).status())
				.startsWith("13 ");
			assertThat(client.call(3, RANGE).frame(0, 1, 3, new byte[] { 1, 0, 0, 0, 0 }).outcome(3).status())
				.startsWith("13 ");
			assertThat(client.call(5, RANGE, "grpc-encoding", "snappy")
				.frame(0, 1, 5, new byte[] { 1, 0, 0, 0, 1, 0 })
				.outcome(5)
				.status()).startsWith("12 ");
			assertThat(client.call(7, RANGE, "grpc-encoding", "gzip")
				.frame(0, 1, 7, new byte[] { 1, 0, 0, 0, 2, 0, 0 })
				.outcome(7)
				.status()).startsWith("13 ");
		}
	}

	@Test
	void anExceptionOfAServiceOnlyEndsItsOwnCall() throws IOException {
		byte[] message = { 7 };
		try (RawHttp2 client = connect()) {
			client.call(1, WATCH);
			int stream = 3;
			for (String where : List.of("startCall", "onReady", "onMessage", "encode", "onHalfClose")) {
				client.call(stream, "/test.Service/Fail", TestServices.FAIL_AT.name(), where);
				assertThat(client.message(stream, message, true).outcome(stream).status()).as(where)
					.isEqualTo("2 unexpected error, see the log of the server");
				stream += 2;
			}
			client.message(1, message, false);
			assertThat(client.await(RawHttp2.DATA).payload())
				.isEqualTo(ByteString.copyFrom(RawHttp2.delimited(message)));
		}
	}

	@Test
	void clientApiVersionMustBeUtf8() throws IOException {
		String invalid = "3 etcdserver: invalid client api version";
		try (RawHttp2 client = connect()) {
			assertThat(callWithVersions(client, 1, "\u00ff\u00fe")).isEqualTo(invalid);
			assertThat(callWithVersions(client, 3, "\u00c3\u00a9")).startsWith("0");
			assertThat(callWithVersions(client, 5, "3.7")).startsWith("0");
			assertThat(callWithVersions(client, 7, "\u00ff", "3.7")).isEqualTo(invalid);
			assertThat(callWithVersions(client, 9, "3.7", "\u00ff")).startsWith("0");
			assertThat(client.call(11, WATCH, "client-api-version", "\u00ff").outcome(11).status()).isEqualTo(invalid);
			assertThat(client.call(13, "/test.Service/Nix", "client-api-version", "\u00ff").outcome(13).status())
				.startsWith("12 ");
		}
	}

	private static String callWithVersions(RawHttp2 client, int stream, String... versions) throws IOException {
		String[] metadata = new String[versions.length * 2];
		for (int i = 0; i < versions.length; i++) {
			metadata[2 * i] = "client-api-version";
			metadata[2 * i + 1] = versions[i];
		}
		return client.call(stream, ECHO, metadata).message(stream, EMPTY, true).outcome(stream).status();
	}

	@Test
	void connectionHeadersAndUpperCaseResetTheStreamOnly() throws IOException {
		try (RawHttp2 client = connect()) {
			assertThat(client.call(1, ECHO, "connection", "close").outcome(1).resetCode()).isEqualTo(1);
			assertThat(client.call(3, ECHO, "Foo", "x").outcome(3).resetCode()).isEqualTo(1);
			assertThat(client.call(5, ECHO).message(5, EMPTY, true).outcome(5).status()).startsWith("0");
		}
	}

	@Test
	void framesThatBreakTheProtocolCloseTheConnection() throws IOException {
		try (RawHttp2 onStreamZero = connect(); RawHttp2 oversize = connect(); RawHttp2 evenStream = connect()) {
			onStreamZero.frame(RawHttp2.DATA, 0, 0, (byte) 1).await(RawHttp2.GOAWAY);
			oversize.frame(RawHttp2.DATA, 0, 1, new byte[20_000]).await(RawHttp2.GOAWAY);
			evenStream.call(2, ECHO).await(RawHttp2.GOAWAY);
			onStreamZero.connection().readToEnd();
			oversize.connection().readToEnd();
			evenStream.connection().readToEnd();
		}
	}

	@Test
	void aFrameOfAnUnknownTypeIsIgnored() throws IOException {
		try (RawHttp2 client = connect()) {
			assertThat(client.frame(0x77, 0, 0, (byte) 1).call(1, ECHO).message(1, EMPTY, true).outcome(1).status())
				.startsWith("0");
		}
	}

	@Test
	void moreStreamsThanAllowedAreRefused() throws IOException {
		restart((options) -> options.maxConcurrentStreams(2));
		try (RawHttp2 client = connect()) {
			client.call(1, WATCH).call(3, WATCH).call(5, WATCH);
			assertThat(client.await(RawHttp2.RST_STREAM).stream()).isEqualTo(5);
			client.frame(RawHttp2.RST_STREAM, 0, 1, (byte) 0, (byte) 0, (byte) 0, (byte) 8).call(7, ECHO);
			assertThat(client.message(7, EMPTY, true).outcome(7).status()).startsWith("0");
		}
	}

}

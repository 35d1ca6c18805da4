package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.testing.LeakCheck;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Streams and connections that each need little memory, but together more than the server
 * has. Its JVM exits if the heap is full.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("more-integration")
class ManyStreamsTests {

	private static final int MEGABYTE = 1 << 20;

	private final OursProcess server = new OursProcess(true, Duration.ofMinutes(10), "simple").withHeap("160m");

	@SuppressWarnings("NullAway.Init")
	private LeakCheck leaks;

	@BeforeAll
	void start() {
		this.server.start();
		this.leaks = this.server.leakCheck();
	}

	@AfterAll
	void close() {
		try (this.server) {
			this.leaks.assertNothingIsLeft();
		}
	}

	@Test
	void oneEventForManyStreamsNeverFillsTheHeap() {
		List<WatchConnection> streams = new ArrayList<>();
		try (Connection connection = new Connection(this.server.port())) {
			ByteString key = ByteString.copyFromUtf8("popular");
			for (int i = 0; i < 200; i++) {
				WatchConnection watch = new WatchConnection(connection.channel());
				streams.add(watch);
				watch.create(WatchCreateRequest.newBuilder().setKey(key).build());
				assertThat(watch.await((response) -> response.getCreated(), 1, Duration.ofSeconds(60))).isNotNull();
			}
			PutRequest put = SmallHeapTests.put("popular", ByteString.copyFrom(new byte[MEGABYTE])).getRequestPut();
			assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
			assertThat(streams).allSatisfy((watch) -> assertThat(
					watch.await((response) -> response.getEventsCount() > 0, 1, Duration.ofSeconds(60)))
				.isNotNull());
		}
		finally {
			streams.forEach(WatchConnection::close);
		}
	}

	@Test
	void oneLeaderForManyObserversNeverFillsTheHeap() throws Exception {
		PutRequest leader = SmallHeapTests.put("election/1", ByteString.EMPTY).getRequestPut();
		LeaderRequest election = LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build();
		try (Connection connection = new Connection(this.server.port());
				Connection other = new Connection(this.server.port())) {
			assertThat(other.run(Call.of(KVGrpc.getPutMethod(), leader)).isOk()).isTrue();
			for (int i = 0; i < 300; i++) {
				openWithoutReading(connection, ElectionGrpc.getObserveMethod(), election);
			}
			PutRequest put = leader.toBuilder().setValue(ByteString.copyFrom(new byte[MEGABYTE])).build();
			assertThat(other.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
			for (int i = 0; i < 100; i++) {
				assertThat(SmallHeapTests.count(other)).isNotNegative();
			}
		}
	}

	@Test
	void waitingWatchRequestsNeverFillTheHeap() throws Exception {
		ByteString large = ByteString.copyFrom(new byte[MEGABYTE]);
		try (Connection attacker = new Connection(this.server.port());
				Connection other = new Connection(this.server.port())) {
			for (int i = 0; i < 5; i++) {
				flood(attacker, other, large);
			}
			assertThat(SmallHeapTests.count(other)).isNotNegative();
		}
	}

	@Test
	void metadataOfOpenStreamsNeverFillsTheHeap() throws Exception {
		String large = "x".repeat(50_000);
		try (Connection connection = new Connection(this.server.port());
				Connection other = new Connection(this.server.port())) {
			CompletableFuture<Status> refused = new CompletableFuture<>();
			List<ClientCall<WatchRequest, WatchResponse>> calls = new ArrayList<>();
			for (int i = 0; i < 3_500; i++) {
				Metadata headers = new Metadata();
				headers.put(Metadata.Key.of("large", Metadata.ASCII_STRING_MARSHALLER), large);
				ClientCall<WatchRequest, WatchResponse> call = connection.channel()
					.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
				call.start(new ClientCall.Listener<>() {

					@Override
					public void onClose(Status status, Metadata trailers) {
						refused.complete(status);
					}

				}, headers);
				calls.add(call);
			}
			assertThat(refused.get(60, TimeUnit.SECONDS).isOk()).isFalse();
			assertThatWatchesWork(other);
			calls.forEach((call) -> call.cancel("The end of the test", null));
		}
	}

	/** The clients leave the end of an event unread. */
	@Test
	void eventsThatAreAlmostReadNeverFillTheHeap() throws Exception {
		List<Connection> readers = new ArrayList<>();
		try (Connection other = new Connection(this.server.port())) {
			for (int i = 0; i < 300; i++) {
				Connection reader = new Connection(this.server.port());
				readers.add(reader);
				watchWithoutReading(reader);
			}
			// A client accepts 1 MB without reading it.
			PutRequest put = SmallHeapTests.put("unread", ByteString.copyFrom(new byte[MEGABYTE])).getRequestPut();
			assertThat(other.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
			for (int i = 0; i < 100; i++) {
				assertThat(other.run(Call.of(KVGrpc.getPutMethod(), put.toBuilder().clearValue().build())).isOk())
					.isTrue();
			}
		}
		finally {
			readers.forEach(Connection::close);
		}
	}

	/** Sends large requests on a stream that is blocked by events that are not read. */
	private static void flood(Connection attacker, Connection other, ByteString large) throws Exception {
		ClientCall<WatchRequest, WatchResponse> call = watchWithoutReading(attacker);
		for (int i = 0; i < 4; i++) {
			PutRequest put = SmallHeapTests.put("unread", large).getRequestPut();
			assertThat(other.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
		}
		for (int i = 0; i < 60; i++) {
			call.sendMessage(create(large));
		}
	}

	private static ClientCall<WatchRequest, WatchResponse> watchWithoutReading(Connection connection) throws Exception {
		return openWithoutReading(connection, WatchGrpc.getWatchMethod(), create(ByteString.copyFromUtf8("unread")));
	}

	/** Only reads the first response. */
	private static <Q, A> ClientCall<Q, A> openWithoutReading(Connection connection, MethodDescriptor<Q, A> method,
			Q request) throws Exception {
		ClientCall<Q, A> call = connection.channel().newCall(method, CallOptions.DEFAULT);
		CompletableFuture<A> first = new CompletableFuture<>();
		call.start(new ClientCall.Listener<>() {

			@Override
			public void onMessage(A response) {
				first.complete(response);
			}

		}, new Metadata());
		call.request(1);
		call.sendMessage(request);
		if (method.getType().clientSendsOneMessage()) {
			call.halfClose();
		}
		assertThat(first.get(60, TimeUnit.SECONDS)).isNotNull();
		return call;
	}

	private static void assertThatWatchesWork(Connection connection) {
		try (WatchConnection watch = new WatchConnection(connection.channel())) {
			PutRequest put = SmallHeapTests.put("watched", ByteString.EMPTY).getRequestPut();
			watch.create(WatchCreateRequest.newBuilder().setKey(put.getKey()).build());
			assertThat(watch.await((response) -> response.getCreated(), 1, Duration.ofSeconds(60))).isNotNull();
			assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
			assertThat(watch.await((response) -> response.getEventsCount() > 0, 1, Duration.ofSeconds(60))).isNotNull();
		}
	}

	private static WatchRequest create(ByteString key) {
		return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key)).build();
	}

}

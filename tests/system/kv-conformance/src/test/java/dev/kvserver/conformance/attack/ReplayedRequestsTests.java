package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.api.AnnotationsProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleListRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kvserver.proto.etcdserverpb.LeaseStatus;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Requests through every interface, also unusual ones, must have the same effect after a
 * kill and after a restart. Set {@code -Dkv.seed} to repeat a run; failures contain the
 * seed.
 */
@Timeout(180)
@Tag("more-integration")
class ReplayedRequestsTests {

	private static final int REQUESTS = 1_000;

	/**
	 * Protobuf parses up to 100 levels of messages. A transaction in a transaction adds
	 * two.
	 */
	private static final int MAX_NESTED = 49;

	private static final RequestOp PUT = RequestOp.newBuilder().setRequestPut(put("nested")).build();

	/** The last change before a comparison, so that its revision is not compacted. */
	private static final PutRequest END = put("end");

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@Test
	void theDeepestRequestsAreReadFromTheLog() throws Exception {
		TxnRequest txn = StrangeMessages.nested(MAX_NESTED, PUT);
		PutRequest put = put("grouped").toBuilder().setUnknownFields(StrangeMessages.groups(100)).build();
		try (Served served = new Served("data")) {
			KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(served.channel);
			kv.put(put);
			// The response has one more level, which a client in Java cannot parse.
			assertThatThrownBy(() -> kv.txn(txn)).hasStackTraceContaining("too many levels of nesting");
			assertThat(served.server.store().get("nested", Duration.ofSeconds(60))).isNotNull();
			assertThat(post(served.server, "/v3/kv/txn", JsonFormat.printer().print(txn)).statusCode()).isEqualTo(200);
			served.server.store().txn(txn).get(60, TimeUnit.SECONDS);
			served.server.store().put(put).get(60, TimeUnit.SECONDS);
			assertSameAfterKill(served, "the deepest requests");
		}
	}

	/** The server could not read such requests from its log. */
	@Test
	void whatIsNestedDeeperIsRefused() throws Exception {
		try (Served served = new Served("data")) {
			KvStore store = served.server.store();
			TxnRequest txn = StrangeMessages.nested(MAX_NESTED + 1, PUT);
			assertRefused(store.txn(txn));
			assertRefused(store.txn(StrangeMessages.nested(100_000, PUT)));
			assertRefused(store.put(put("a").toBuilder().setUnknownFields(StrangeMessages.groups(101)).build()));
			assertRefused(store.deleteRange(DeleteRangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("a"))
				.setUnknownFields(StrangeMessages.groups(100_000))
				.build()));
			assertThatThrownBy(() -> KVGrpc.newBlockingStub(served.channel).txn(txn))
				.isInstanceOf(StatusRuntimeException.class);
			assertThat(served.server.health().reason()).isEmpty();
			assertSameAfterKill(served, "nothing");
		}
	}

	private static void assertRefused(CompletableFuture<?> answer) {
		assertThat(answer).failsWithin(20, TimeUnit.SECONDS)
			.withThrowableOfType(ExecutionException.class)
			.withMessageContaining(EtcdError.NESTED_TOO_DEEP.text());
	}

	@Test
	void dataIsTheSameAfterAKillAndARestart() throws Exception {
		long seed = Long.getLong("kv.seed", System.nanoTime());
		String what = "-Dkv.seed=" + seed;
		String last;
		try (Served served = new Served("data")) {
			Player player = new Player(served, seed);
			for (int i = 1; i <= REQUESTS; i++) {
				player.play();
				assertThat(served.server.health().reason()).as(what).isEmpty();
				if (i % (REQUESTS / 2) == 0) {
					served.server.store().put(END).get(60, TimeUnit.SECONDS);
					assertSameAfterKill(served, what);
				}
			}
			last = served.dump();
		}
		try (Served restarted = new Served("data")) {
			assertThat(restarted.dump()).as(what).isEqualTo(last);
		}
	}

	/**
	 * Compares the data with that of a server on a copy of the files. Without running
	 * requests, these are the files that remain after a kill.
	 */
	private void assertSameAfterKill(Served served, String what) throws Exception {
		String expected = served.dump();
		String copy = "copy-" + System.nanoTime();
		try (Stream<Path> files = Files.walk(this.directory.resolve("data"))) {
			for (Path file : files.toList()) {
				Path target = this.directory.resolve(copy)
					.resolve(this.directory.resolve("data").relativize(file).toString());
				if (Files.isDirectory(file)) {
					Files.createDirectories(target);
				}
				else if (!file.getFileName().toString().equalsIgnoreCase("lock")) {
					Files.copy(file, target);
				}
			}
		}
		try (Served killed = new Served(copy)) {
			assertThat(killed.dump()).as(what).isEqualTo(expected);
		}
	}

	private HttpResponse<String> post(KvServer server, String path, String json) {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
			.POST(HttpRequest.BodyPublishers.ofString(json))
			.build();
		return this.http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
	}

	private static PutRequest put(String key) {
		return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
	}

	/** Sends random requests through the embedded store, gRPC and the gateway. */
	private final class Player {

		private final Served served;

		private final SplittableRandom random;

		private final StrangeMessages messages;

		Player(Served served, long seed) {
			this.served = served;
			this.random = new SplittableRandom(seed);
			this.messages = new StrangeMessages(seed);
		}

		/** Sends a request and waits for the response or the error. */
		void play() throws Exception {
			switch (this.random.nextInt(4)) {
				case 0 -> embedded();
				case 1 -> nested();
				default -> any();
			}
		}

		private void any() throws IOException {
			MethodDescriptor method = this.messages.method();
			// Elections and locks leave keys that are deleted later.
			if (method.isServerStreaming() || method.getFile().getPackage().startsWith("v3")) {
				return;
			}
			DynamicMessage request = this.messages.message(method.getInputType());
			if (this.random.nextBoolean()) {
				post(this.served.server, method.getOptions().getExtension(AnnotationsProto.http).getPost(),
						JsonFormat.printer().print(request));
				return;
			}
			try {
				this.served.call(method, this.messages.withGroups(request, 102));
			}
			catch (StatusRuntimeException ex) {
				// Errors are valid responses.
			}
		}

		private void nested() throws Exception {
			TxnRequest txn = StrangeMessages.nested(this.random.nextInt(MAX_NESTED + 3), PUT);
			this.served.server.store().txn(txn).handle((response, failure) -> "").get(60, TimeUnit.SECONDS);
		}

		private void embedded() throws Exception {
			KvStore store = this.served.server.store();
			CompletableFuture<? extends Message> answer = switch (this.random.nextInt(5)) {
				case 0 -> store.put((PutRequest) any(PutRequest.getDefaultInstance()));
				case 1 -> store.deleteRange((DeleteRangeRequest) any(DeleteRangeRequest.getDefaultInstance()));
				case 2 -> store.txn((TxnRequest) any(TxnRequest.getDefaultInstance()));
				case 3 -> store.leaseGrant((LeaseGrantRequest) any(LeaseGrantRequest.getDefaultInstance()));
				default -> store.compact((CompactionRequest) any(CompactionRequest.getDefaultInstance()));
			};
			answer.handle((response, failure) -> "").get(60, TimeUnit.SECONDS);
		}

		private Message any(Message prototype) throws IOException {
			Message request = prototype.getParserForType()
				.parseFrom(this.messages.message(prototype.getDescriptorForType()).toByteString());
			return this.messages.withGroups(request, 102);
		}

	}

	/**
	 * A server on a directory, with a clock that is stopped, so that no lease expires.
	 */
	private final class Served implements AutoCloseable {

		private final KvServer server;

		private final ManagedChannel channel;

		Served(String name) {
			this.server = LocalServer.start(KvServerOptions.builder()
				.dataDirectory(ReplayedRequestsTests.this.directory.resolve(name))
				.clock(() -> 0));
			this.channel = NettyChannelBuilder.forAddress("127.0.0.1", this.server.port()).usePlaintext().build();
		}

		void call(MethodDescriptor method, Message request) {
			ClientCalls.blockingUnaryCall(this.channel, io.grpc.MethodDescriptor.<Message, Message>newBuilder()
				.setType(io.grpc.MethodDescriptor.MethodType.UNARY)
				.setFullMethodName(method.getService().getFullName() + "/" + method.getName())
				.setRequestMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())))
				.setResponseMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
				.build(), CallOptions.DEFAULT, request);
		}

		/** Returns the data that clients can read, without what a restart may change. */
		String dump() {
			// For revision 0, the response could have the cached hash of a compaction.
			long revision = KVGrpc.newBlockingStub(this.channel)
				.range(RangeRequest.newBuilder().setKey(END.getKey()).build())
				.getHeader()
				.getRevision();
			HashKVResponse hash = MaintenanceGrpc.newBlockingStub(this.channel)
				.hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
			List<String> dump = new ArrayList<>();
			dump.add("revision " + revision + ", compacted " + hash.getCompactRevision() + ", hash "
					+ Integer.toHexString(hash.getHash()));
			LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(this.channel);
			leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance())
				.getLeasesList()
				.stream()
				.map(LeaseStatus::getID)
				.sorted()
				.map((id) -> leases
					.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()))
				.forEach((lease) -> dump.add(lease.getID() + ": " + lease.getGrantedTTL() + " s, "
						+ lease.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList()));
			for (Member member : ClusterGrpc.newBlockingStub(this.channel)
				.memberList(MemberListRequest.getDefaultInstance())
				.getMembersList()) {
				dump.add(member.toBuilder().clearClientURLs().toString());
			}
			AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(this.channel);
			for (String user : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
				dump.add(user + ": "
						+ auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build()).getRolesList());
			}
			for (String role : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
				dump.add(role + ": "
						+ auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build()).getPermList());
			}
			return String.join("\n", dump);
		}

		@Override
		public void close() {
			this.channel.shutdownNow();
			this.server.close();
		}

	}

}

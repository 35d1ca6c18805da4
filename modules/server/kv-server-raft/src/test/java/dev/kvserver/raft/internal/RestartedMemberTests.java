package dev.kvserver.raft.internal;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthGrpc.AuthBlockingStub;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.BlockingClientCall;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A member that was killed starts with a store that lacks its last writes. */
@Tag("more-integration")
class RestartedMemberTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void create() {
		this.cluster = new ServerCluster(this.directory, 3).startAll();
		for (int i = 0; i < 20; i++) {
			this.cluster.get(0).store().put("key", ByteString.EMPTY, TIMEOUT);
		}
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void callsWaitUntilTheMemberHasWhatItHasAcknowledged() throws Exception {
		this.cluster.kill(0, 1, 2);
		// The timeout of its calls grows with that of elections.
		this.cluster.launch(0, (peers) -> peers.electionTimeout(Duration.ofSeconds(4)));
		KvServer server = this.cluster.get(0);
		assertThat(server.status().revision()).as("the stored revision").isEqualTo(1);
		assertThat(server.status().committedIndex()).isGreaterThan(20);
		ManagedChannel channel = this.cluster.channel(0);
		try {
			Future<RangeResponse> remote = KVGrpc.newFutureStub(channel).range(READ);
			BlockingClientCall<WatchRequest, WatchResponse> remoteWatch = WatchGrpc.newBlockingV2Stub(channel).watch();
			remoteWatch
				.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
			CompletableFuture<RangeResponse> embedded = server.store().range(READ);
			List<WatchResponse> watched = new CopyOnWriteArrayList<>();
			KvStore.Watch watch = server.store()
				.watch(WatchCreateRequest.newBuilder().setKey(KEY).build(), watched::add);
			CompletableFuture<?> put = server.store().put(PutRequest.newBuilder().setKey(KEY).build());
			assertThat(
					MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()).getErrorsList())
				.containsExactly("etcdserver: no leader");
			assertThat(http(HttpRequest.newBuilder(uri("/livez"))).join().statusCode()).isEqualTo(200);
			this.cluster.launch(1, 2);
			assertThat(remote.get().getKvs(0).getVersion()).isGreaterThanOrEqualTo(20);
			assertThat(embedded.join().getKvs(0).getVersion()).isEqualTo(20);
			assertThat(remoteWatch.read().getHeader().getRevision()).as("the start of the watch").isGreaterThan(20);
			put.join();
			await("an event").until(() -> watched.size() > 1);
			watch.close();
			assertThat(watched.get(1).getEventsList()).singleElement()
				.satisfies((event) -> assertThat(event.getKv().getVersion()).isEqualTo(21));
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void nothingIsServedWithoutTheLoginThatWasRequiredBefore() throws IOException {
		enableAuth();
		this.cluster.kill(0, 1, 2);
		this.cluster.launch(0, (peers) -> peers.electionTimeout(Duration.ofMillis(250)));
		ManagedChannel channel = this.cluster.channel(0);
		try {
			CompletableFuture<HttpResponse<String>> gateway = http(HttpRequest.newBuilder(uri("/v3/kv/range"))
				.POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"a2V5\",\"serializable\":true}")));
			CompletableFuture<?> saved = CompletableFuture.runAsync(
					() -> assertThatThrownBy(() -> this.cluster.get(0).saveSnapshot(this.directory.resolve("saved")))
						.hasMessageContaining("has not caught up"));
			assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(channel)
				.snapshot(SnapshotRequest.getDefaultInstance())
				.next())
				.satisfies((ex) -> assertThat(Status.fromThrowable(ex).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
			assertThat(gateway.join().statusCode()).isEqualTo(503);
			saved.join();
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void callThatHasWaitedNeedsTheLoginThatWasRequiredBefore() throws IOException {
		enableAuth();
		this.cluster.kill(0, 1, 2);
		this.cluster.launch(0, (peers) -> peers.electionTimeout(Duration.ofSeconds(4)));
		ManagedChannel channel = this.cluster.channel(0);
		try {
			Future<RangeResponse> read = KVGrpc.newFutureStub(channel).range(READ);
			MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
			this.cluster.launch(1, 2);
			assertThatThrownBy(read::get).hasMessageContaining("user name is empty");
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void memberThatHasCaughtUpServesWithoutAMajority() {
		this.cluster.restart(0);
		this.cluster.stop(1, 2);
		assertThat(this.cluster.get(0).store().range(READ).join().getKvs(0).getVersion()).isEqualTo(20);
		this.cluster.stop(0);
		this.cluster.launch(0);
		CompletableFuture<RangeResponse> waiting = this.cluster.get(0).store().range(READ);
		CompletableFuture<Throwable> ended = new CompletableFuture<>();
		this.cluster.get(0)
			.store()
			.watch(WatchCreateRequest.newBuilder().setKey(KEY).build(), new KvStore.WatchListener() {

				@Override
				public void onResponse(WatchResponse response) {
					ended.completeExceptionally(new AssertionError(response));
				}

				@Override
				public void onEnded(RuntimeException reason) {
					ended.complete(reason);
				}

			});
		this.cluster.stop(0);
		assertThatThrownBy(waiting::join).hasMessageContaining("server stopped");
		assertThat(ended.join()).hasMessageContaining("server stopped");
	}

	private void enableAuth() {
		ManagedChannel channel = this.cluster.channel(0);
		AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		channel.shutdownNow();
	}

	private URI uri(String path) {
		return URI.create("http://127.0.0.1:" + this.cluster.get(0).port() + path);
	}

	private static CompletableFuture<HttpResponse<String>> http(HttpRequest.Builder request) {
		return HttpClient.newHttpClient()
			.sendAsync(request.version(HttpClient.Version.HTTP_1_1).build(), HttpResponse.BodyHandlers.ofString());
	}

}

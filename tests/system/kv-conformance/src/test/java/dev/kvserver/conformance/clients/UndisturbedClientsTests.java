package dev.kvserver.conformance.clients;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.ChildProcess;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Stock clients lose nothing when other users change, or when connections grow old. */
@Timeout(180)
@Tag("more-clients")
@SuppressWarnings("NullAway.Init")
class UndisturbedClientsTests {

	private static final String KEY = "acme/config";

	private final PortOptions.Builder port = PortOptions.builder()
		.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));

	private final BlockingQueue<String> values = new LinkedBlockingQueue<>();

	private final AtomicInteger renewals = new AtomicInteger();

	private final List<Throwable> failedRenewals = new CopyOnWriteArrayList<>();

	private final AtomicInteger watchStreams = new AtomicInteger();

	@AutoClose
	private KvServer server;

	@Test
	void jetcdWithAJwtLosesNothingWhileOtherUsersChange(@TempDir Path directory) throws Exception {
		open(AuthOptions.builder()
			.token("jwt,sign-method=HS256,priv-key=" + Files.writeString(directory.resolve("key"), "key"))
			.bcryptCost(4)
			.declaration(AuthDeclaration.ENABLED)
			.build());
		this.server.admin().putUser("acme", "acme", "acme/");
		try (Client jetcd = Client.builder().endpoints(url()).user(bytes("acme")).password(bytes("acme")).build()) {
			long lease = startAgent(jetcd);
			CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> IntStream.range(0, 100).forEach((i) -> {
				this.server.admin().putUser("other", null, "other/");
				this.server.admin().deleteUser("other");
			}), DaemonThreads.ASYNC);
			while (!changes.isDone()) {
				coordinate(jetcd, lease);
			}
			changes.join();
			awaitRenewal();
			assertThat(this.failedRenewals).isEmpty();
			put("news");
			assertThat(this.values.take()).isEqualTo("news");
			assertThat(this.watchStreams).hasValue(1);
		}
	}

	private static void coordinate(Client jetcd, long lease) throws Exception {
		jetcd.getLockClient().unlock(jetcd.getLockClient().lock(bytes("acme/lock"), lease).get().getKey()).get();
		jetcd.getElectionClient()
			.resign(jetcd.getElectionClient().campaign(bytes("acme/election"), lease, bytes("me")).get().getLeader())
			.get();
		jetcd.getKVClient().put(bytes("acme/agent"), bytes("up"), PutOption.builder().withLeaseId(lease).build()).get();
	}

	@Test
	void jetcdAndGoResumeAfterTheMaximumAge() throws Exception {
		this.port.keepalive(KeepaliveOptions.builder()
			.connectionMaxAge(Duration.ofSeconds(2))
			.connectionGracePeriod(Duration.ofSeconds(1))
			.build());
		open(AuthOptions.DEFAULTS);
		String etcdctl = EtcdBinary.newestEtcdctl().orElseGet(EtcdBinary::etcdctl).path().toString();
		try (Client jetcd = Client.builder().endpoints(url()).build();
				ChildProcess go = CommandLine
					.start(List.of(etcdctl, "--endpoints=" + url(), "watch", "--rev=1", KEY))) {
			ByteSequence held = jetcd.getLockClient().lock(bytes("acme/lock"), startAgent(jetcd)).get().getKey();
			AtomicInteger version = new AtomicInteger();
			await("several new streams").until(() -> {
				String value = "version " + version.incrementAndGet();
				put(value);
				assertThat(this.values.take()).isEqualTo(value);
				assertThat(go.readUntil(value)).containsExactly("PUT", KEY, value);
				return this.watchStreams.get() >= 6;
			});
			awaitRenewal();
			assertThat(jetcd.getKVClient().get(held).get().getCount()).isOne();
		}
	}

	private void open(AuthOptions auth) {
		this.server = KvServer.open(KvServerOptions.builder()
			.port(this.port.build())
			.auth(auth)
			.lockService(true)
			.electionService(true)
			.build());
		this.server
			.listen(KvServerExtensions.builder().interceptors(List.<ServerInterceptor>of(this::countWatches)).build());
	}

	private <Q, A> ServerCall.Listener<Q> countWatches(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (WatchGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
			this.watchStreams.incrementAndGet();
		}
		return next.startCall(call, headers);
	}

	/** Watches the key, and returns a lease that is being renewed. */
	private long startAgent(Client jetcd) throws Exception {
		jetcd.getWatchClient()
			.watch(bytes(KEY), WatchOption.builder().withRevision(1).build(), (response) -> response.getEvents()
				.forEach((event) -> this.values.add(event.getKeyValue().getValue().toString(UTF_8))));
		long lease = jetcd.getLeaseClient().grant(15).get().getID();
		jetcd.getLeaseClient()
			.keepAlive(lease,
					Observers.<LeaseKeepAliveResponse>builder()
						.onNext((response) -> this.renewals.incrementAndGet())
						.onError(this.failedRenewals::add)
						.build());
		awaitRenewal();
		return lease;
	}

	private void awaitRenewal() {
		int before = this.renewals.get();
		await("a renewal").until(() -> this.renewals.get() > before);
	}

	private void put(String value) {
		this.server.store().put(Requests.put(Keys.of(KEY), Keys.of(value), 0)).join();
	}

	private String url() {
		return "http://127.0.0.1:" + this.server.port();
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

}

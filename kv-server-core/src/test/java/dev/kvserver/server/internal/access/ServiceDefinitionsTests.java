package dev.kvserver.server.internal.access;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.BlockingClientCall;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** etcd's services on a gRPC server of the application. */
@Timeout(300)
class ServiceDefinitionsTests {

	private static final String NAME = ServiceDefinitionsTests.class.getName();

	private static final ByteString KEY = ByteString.copyFromUtf8("k");

	private final KvServer server = KvServer
		.open(KvServerOptions.builder().advertisedUrls(List.of("http://example.org:2379")).build());

	private final ServiceDefinitions services = ServerInternals.of(this.server).grpcServices(List.of(), null, false);

	@SuppressWarnings("NullAway.Init")
	private Server other;

	private final ManagedChannel channel = InProcessChannelBuilder.forName(NAME).build();

	@BeforeEach
	void start() throws IOException {
		this.other = InProcessServerBuilder.forName(NAME).addServices(this.services.definitions()).build().start();
		this.services.resume();
	}

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.other.shutdownNow();
		this.server.close();
	}

	@Test
	void callsWorkOnTheSameDataAndAreCounted() {
		KVGrpc.newBlockingStub(this.channel).put(PutRequest.newBuilder().setKey(KEY).build());
		assertThat(this.server.status().revision()).isEqualTo(2);
		assertThat(KVGrpc.newBlockingStub(this.channel).range(RangeRequest.newBuilder().setKey(KEY).build()).getCount())
			.isOne();
		MetricFamily started = requireNonNull(ServerInternals.of(this.server).metric("grpc_server_started_total"));
		assertThat(started.samples())
			.anySatisfy((sample) -> assertThat(sample.labels()).contains("Put", "etcdserverpb.KV"));
		assertThat(ClusterGrpc.newBlockingStub(this.channel)
			.memberList(MemberListRequest.getDefaultInstance())
			.getMembers(0)
			.getClientURLsList()).containsExactly("http://example.org:2379");
	}

	@Test
	void watchGetsEveryEventOneByOne() throws Exception {
		BlockingClientCall<WatchRequest, WatchResponse> watch = watch();
		List<Long> revisions = new ArrayList<>();
		for (int i = 0; i < 100; i++) {
			this.server.store().put("k", KEY, Duration.ofMinutes(1));
		}
		while (revisions.size() < 100) {
			read(watch).getEventsList().forEach((event) -> revisions.add(event.getKv().getModRevision()));
		}
		assertThat(revisions).isSorted().hasSize(100).startsWith(2L).endsWith(101L);
		watch.cancel("done", null);
	}

	@Test
	void drainEndsStreamsUntilResume() throws Exception {
		BlockingClientCall<WatchRequest, WatchResponse> watch = watch();
		this.services.drain();
		assertEnds(watch);
		BlockingClientCall<WatchRequest, WatchResponse> late = WatchGrpc.newBlockingV2Stub(this.channel).watch();
		assertEnds(late);
		this.services.resume();
		watch().cancel("done", null);
	}

	private static void assertEnds(BlockingClientCall<WatchRequest, WatchResponse> watch) {
		assertThatExceptionOfType(StatusException.class).isThrownBy(watch::read)
			.withMessage("UNAVAILABLE: etcdserver: server stopped");
	}

	private BlockingClientCall<WatchRequest, WatchResponse> watch() throws Exception {
		BlockingClientCall<WatchRequest, WatchResponse> watch = WatchGrpc.newBlockingV2Stub(this.channel).watch();
		watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
		assertThat(read(watch).getCreated()).isTrue();
		return watch;
	}

	private static WatchResponse read(BlockingClientCall<WatchRequest, WatchResponse> watch) throws Exception {
		return requireNonNull(watch.read(60, TimeUnit.SECONDS));
	}

}

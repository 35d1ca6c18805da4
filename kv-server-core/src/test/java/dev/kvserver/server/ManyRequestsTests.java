package dev.kvserver.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.ClientPort;
import dev.kvserver.server.internal.engine.serving.EngineBackend;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress.Serves;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A client that reads its responses can send many requests at once. They wait for the
 * disk, and none is rejected.
 */
@Timeout(300)
@Tag("integration")
class ManyRequestsTests {

	private static final int READS = 5_000;

	private static final int LARGE_PUTS = 200;

	private static final int MEGABYTE = 1 << 20;

	private final CountDownLatch arrived = new CountDownLatch(1);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	/** Values are not in memory after a restart. */
	@Test
	void readsAfterARestart() throws Exception {
		try (KvServer server = KvServer.open(options().build())) {
			List<CompletableFuture<PutResponse>> puts = new ArrayList<>();
			for (int i = 0; i < READS; i++) {
				puts.add(server.store().put(PutRequest.newBuilder().setKey(key(i)).setValue(key(i)).build()));
			}
			puts.forEach(CompletableFuture::join);
		}
		run((engine, channel) -> {
			ThreadPoolExecutor readers = (ThreadPoolExecutor) engine.workers().readers();
			for (int i = 0; i < readers.getMaximumPoolSize(); i++) {
				readers.execute(this::awaitArrival);
			}
			List<Future<RangeResponse>> reads = new ArrayList<>();
			for (int i = 0; i < READS; i++) {
				reads.add(KVGrpc.newFutureStub(channel).range(RangeRequest.newBuilder().setKey(key(i)).build()));
			}
			awaitWaiting(() -> readers.getQueue().size() == READS, reads);
			for (int i = 0; i < READS; i++) {
				assertThat(reads.get(i).get(60, TimeUnit.SECONDS).getKvs(0).getValue()).isEqualTo(key(i));
			}
		});
	}

	@Test
	void largePuts() throws Exception {
		run((engine, channel) -> {
			PutRequest put = PutRequest.newBuilder()
				.setKey(key(0))
				.setValue(ByteString.copyFrom(new byte[MEGABYTE]))
				.build();
			// Blocks the thread that applies the request.
			Completion blocking = Completion.of((response) -> awaitArrival(), (failure) -> {
				throw new AssertionError(failure);
			});
			engine.proposer().propose(InternalRaftRequest.newBuilder().setPut(put).build(), blocking);
			List<Future<PutResponse>> puts = new ArrayList<>();
			for (int i = 0; i < LARGE_PUTS; i++) {
				puts.add(KVGrpc.newFutureStub(channel).put(put));
			}
			awaitWaiting(() -> engine.consensus().metrics().proposals().pending().value() == LARGE_PUTS, puts);
			for (Future<PutResponse> each : puts) {
				assertThat(each.get(60, TimeUnit.SECONDS).getHeader().getRevision()).isPositive();
			}
		});
	}

	private void run(Requests requests) throws Exception {
		// The shares for requests and for reads have room for all of them.
		KvServerOptions options = options().memoryBytes(16L << 30).build();
		try (Engine engine = Engine.open(options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE, () -> {
		});
				ClientPort listener = new ClientPort(options, options.port(), KvServerExtensions.NONE, HttpModules.NONE,
						(urls) -> new EngineBackend(options, engine, KvServerExtensions.NONE, urls))) {
			listener.open();
			int port = listener.addresses(Serves.ALL).get(0).getPort();
			ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
			try {
				requests.send(engine, channel);
			}
			finally {
				this.arrived.countDown();
				channel.shutdownNow();
			}
		}
	}

	/** Blocks a thread of the server until all requests have arrived. */
	private void awaitArrival() {
		try {
			this.arrived.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Waits until all requests are waiting in the server, and lets it process them. */
	private void awaitWaiting(BooleanSupplier allAreWaiting, List<? extends Future<?>> requests) {
		await().until(() -> {
			for (Future<?> request : requests) {
				if (request.isDone()) {
					throw new AssertionError("A request did not wait: " + request.get());
				}
			}
			return allAreWaiting.getAsBoolean();
		});

		this.arrived.countDown();
	}

	private KvServerOptions.Builder options() {
		return KvServerOptions.builder().dataDirectory(this.directory).port(Loopback.PORT);
	}

	private static ByteString key(int number) {
		return ByteString.copyFromUtf8("key" + number);
	}

	/** Sends requests to a server. */
	@FunctionalInterface
	private interface Requests {

		void send(Engine engine, ManagedChannel channel) throws Exception;

	}

}

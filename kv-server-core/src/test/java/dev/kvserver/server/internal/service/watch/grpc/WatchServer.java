package dev.kvserver.server.internal.service.watch.grpc;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.port.InProcessPort;
import dev.kvserver.server.internal.transport.port.KvPort;
import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** A server with only the Watch service. The test's thread writes to the store. */
final class WatchServer implements AutoCloseable {

	final WatchLoop loop;

	final WatchService service;

	private final MvccStore store = Fixtures.openStore(new MemoryStorage(), new MvccOptions(1 << 20, 100));

	private final LoopThread thread;

	private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

	private final @Nullable KvPort port;

	private final @Nullable InProcessPort inProcess;

	private ManagedChannel channel;

	private long index;

	private WatchServer(@Nullable ServerInterceptor interceptor, boolean tcp) {
		this.loop = new WatchLoop(this.store::view, ResponseHeader::getDefaultInstance, Fixtures.WATCH_OPTIONS,
				Clock.system(), System::nanoTime, 1);
		this.thread = new LoopThread("test-watch", this.loop, this.failure::set);
		this.loop.onWork(this.thread::wakeUp);
		this.thread.start();
		this.service = new WatchService(this.loop, () -> WatchAuthorizer.ALLOW_ALL);
		this.port = tcp ? port(this.service, interceptor) : null;
		this.inProcess = tcp ? null : new InProcessPort("watch", List.of(this.service.bindService()));
		if (this.inProcess != null) {
			this.inProcess.start();
		}
		this.channel = channel();
	}

	private static KvPort port(WatchService service, @Nullable ServerInterceptor interceptor) {
		KvPort port = Fixtures.port(Loopback.PORT, List.of(service.bindService()),
				new HttpRoutes(List.of(), List.of(), () -> false, null),
				(interceptor != null) ? List.of(interceptor) : List.of());
		port.start();
		return port;
	}

	static WatchServer overTcp(ServerInterceptor interceptor) {
		return new WatchServer(interceptor, true);
	}

	static WatchServer overTcp() {
		return new WatchServer(null, true);
	}

	static WatchServer inProcess() {
		return new WatchServer(null, false);
	}

	private ManagedChannel channel() {
		if (this.port == null) {
			return InProcessChannelBuilder.forName("watch").build();
		}
		return NettyChannelBuilder.forAddress("127.0.0.1", port()).usePlaintext().build();
	}

	int port() {
		return requireNonNull(this.port).port();
	}

	WatchClient client() {
		return new WatchClient(this.channel, Integer.MAX_VALUE);
	}

	/** A client that reads one response, and further ones on request. */
	WatchClient slowClient() {
		return new WatchClient(this.channel, 1);
	}

	/** Ends the loop, as after a failure. */
	void stopLoop() {
		this.thread.close();
	}

	/** Puts each value with its own revision. */
	void put(String key, String... values) {
		for (String value : values) {
			WriteTxn txn = this.store.begin();
			txn.put(bytes(key), bytes(value), 0);
			txn.end();
		}
		this.index++;
		this.loop.published(this.store.commit(this.index, 1), this.store.takeEvents());
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	/** Closes the connection and opens a new one. */
	void reconnect() {
		this.channel.shutdownNow();
		this.channel = channel();
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
		if (this.port != null) {
			this.port.close();
		}
		if (this.inProcess != null) {
			this.inProcess.close();
		}
		this.thread.close();
		if (this.failure.get() != null) {
			throw new IllegalStateException("The loop has failed", this.failure.get());
		}
	}

}

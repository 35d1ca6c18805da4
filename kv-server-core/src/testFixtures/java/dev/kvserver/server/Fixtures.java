package dev.kvserver.server;

import java.util.List;

import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;

import dev.kvserver.server.internal.service.watch.WatchOptions;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;
import dev.kvserver.server.options.MemoryShare;
import dev.kvserver.server.options.PortOptions;

/** Parts of a server with default limits, for tests that assemble only some of them. */
public final class Fixtures {

	private static final MemoryPlan PLAN = MemoryPlan.of(KvServerOptions.builder().build());

	/** The limits of the watch loop of a server in an application. */
	public static final WatchOptions WATCH_OPTIONS = WatchOptions.of(PLAN);

	/** The limits of a store that caches all values. */
	public static final MvccOptions MVCC_OPTIONS = new MvccOptions(Long.MAX_VALUE, 1_000);

	private Fixtures() {
	}

	/** Opens a store without checkpoints, whose jobs run on the calling thread. */
	public static MvccStore openStore(Storage storage, MvccOptions options) {
		return MvccStore.open(storage, options, Runnable::run, null);
	}

	/** Creates a client port without opening it. */
	public static KvPort port(PortOptions options, List<ServerServiceDefinition> services, HttpRoutes routes,
			List<ServerInterceptor> interceptors) {
		return new KvPort(options, routes, KvPort.intercept(services, interceptors), new CallMetrics(false),
				Http2Memory.ofClients(PLAN, new MemoryBudget(PLAN.bytes(MemoryShare.RESPONSES))),
				new ClientMemoryLimiter(PLAN.bytes(MemoryShare.OPEN), options.maxConnections(), () -> false));
	}

}

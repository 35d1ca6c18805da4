package dev.kvserver.server.internal.engine;

import java.util.List;
import java.util.concurrent.Executor;

import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.service.interceptor.StreamRechecks;
import dev.kvserver.server.internal.service.maintenance.SnapshotStreams;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.loop.WorkerPool;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.gateway.GatewayJobs;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The thread pools of an engine, for work that must not block an event loop. A pool has
 * no threads until it is used.
 */
public final class Workers implements AutoCloseable {

	static final int MAX_JOBS_WAITING = 16;

	private static final int THREADS = 2;

	/** Reader threads mostly wait for the disk if the data does not fit in memory. */
	private static final int READERS = 8;

	/** The estimated memory of a queued read and its gRPC call. */
	private static final int READ_BYTES = 1_536;

	private static final int MAX_SCRAPES_WAITING = 64;

	private static final int MAX_INSPECTIONS_WAITING = 256;

	private final WorkerPool readers;

	private final WorkerPool gateway = new WorkerPool("kv-gateway", THREADS, GatewayJobs.MAX_WAITING);

	private final WorkerPool maintenance = new WorkerPool("kv-maintenance", 1, MAX_JOBS_WAITING);

	private final WorkerPool snapshots = new WorkerPool("kv-snapshot", 1, SnapshotStreams.MAX_CALLS);

	private final WorkerPool inspection = new WorkerPool("kv-inspect", THREADS, MAX_INSPECTIONS_WAITING);

	private final WorkerPool overviews = new WorkerPool("kv-overview", 1, MAX_INSPECTIONS_WAITING);

	private final WorkerPool scrapes = new WorkerPool("kv-scrape", 1, MAX_SCRAPES_WAITING);

	private final ExtensionThreads extensions = new ExtensionThreads();

	private final StreamRechecks rechecks;

	private final GatewayJobs gatewayJobs;

	/** Creates the pools. Their large jobs count against the response budget. */
	public Workers(KvServerOptions options, MemoryBudget memory) {
		MemoryPlan plan = MemoryPlan.of(options);
		this.rechecks = new StreamRechecks(options.auth().recheckInterval(), options.clock());
		this.readers = new WorkerPool("kv-reader", READERS, (int) (plan.bytes(MemoryShare.READS) / READ_BYTES))
			.slowingCallers();
		this.gatewayJobs = new GatewayJobs(this.gateway.executor(), memory, plan.bytes(MemoryShare.OPEN),
				plan.bytes(MemoryShare.ABANDONED));
	}

	/** Runs large reads, and reads that load values from the disk. */
	public Executor readers() {
		return this.readers.executor();
	}

	/** Converts streams and large messages of the gateway from and to JSON. */
	public GatewayJobs gateway() {
		return this.gatewayJobs;
	}

	/** Runs metrics scrapes, which are unauthenticated and must not delay reads. */
	public Executor scrapes() {
		return this.scrapes.executor();
	}

	/** Runs the calls of the Inspect service, which must not delay other reads. */
	public Executor inspection() {
		return this.inspection.executor();
	}

	/** Runs Inspect/Overview, which must not queue behind other Inspect calls. */
	public Executor overviews() {
		return this.overviews.executor();
	}

	/** Runs jobs that can take minutes, one at a time. */
	public Executor maintenance() {
		return this.maintenance.executor();
	}

	/**
	 * Writes one snapshot at a time, since each reads as fast as disk and client allow.
	 */
	public Executor snapshots() {
		return this.snapshots.executor();
	}

	/** Runs the extensions that the application has added to the client port. */
	public ExtensionThreads extensions() {
		return this.extensions;
	}

	/** Checks whether the callers of open streams are still allowed. */
	public StreamRechecks rechecks() {
		return this.rechecks;
	}

	@Override
	public void close() {
		this.rechecks.close();
		List.of(this.inspection, this.overviews, this.scrapes, this.snapshots, this.maintenance, this.gateway,
				this.readers)
			.forEach(WorkerPool::close);
		this.extensions.close();
	}

}

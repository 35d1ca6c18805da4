package dev.kvserver.server.internal.engine;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The resources that all parts of an engine share: threads, memory, the failure state,
 * and the list of resources to close.
 */
final class EngineResources {

	private final Clock clock;

	private final EngineFailure failure;

	private final MemoryBudget memory;

	private final HeapQuota heap;

	private final Workers workers;

	private final Closer closer;

	private final Closer lastReaders;

	private final Scheduler scheduler;

	EngineResources(KvServerOptions options, EngineFailure failure) {
		MemoryPlan plan = MemoryPlan.of(options);
		this.clock = options.clock();
		this.failure = failure;
		this.memory = new MemoryBudget(plan.bytes(MemoryShare.RESPONSES));
		this.heap = new HeapQuota(plan.bytes(MemoryShare.DATA));
		this.workers = new Workers(options, this.memory);
		this.closer = new Closer();
		this.lastReaders = new Closer();
		this.scheduler = new Scheduler(this.clock, this.closer, failure::report);
	}

	/** Returns the server's clock. */
	Clock clock() {
		return this.clock;
	}

	/** Returns the failure state, to which threads report their failures. */
	EngineFailure failure() {
		return this.failure;
	}

	/** Returns the budget for requests and responses in transit. */
	MemoryBudget memory() {
		return this.memory;
	}

	/** Returns the limit for keys, leases and watchers. */
	HeapQuota heap() {
		return this.heap;
	}

	/** Returns the pools for jobs. */
	Workers workers() {
		return this.workers;
	}

	/** Returns the closer for all other parts. */
	Closer closer() {
		return this.closer;
	}

	/**
	 * Returns the closer for components that are closed after the last entry has been
	 * applied, but before the store.
	 */
	Closer lastReaders() {
		return this.lastReaders;
	}

	/** Returns the scheduler that runs the agents. */
	Scheduler scheduler() {
		return this.scheduler;
	}

	/** Ends the jobs of the workers first, since they use all other parts. */
	void close() {
		this.workers.close();
		this.closer.close();
	}

}

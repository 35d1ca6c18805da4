package dev.kvserver.server.internal.engine;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.Scheduler;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;
import dev.kvserver.server.options.MemoryShare;

/**
 * What all parts of an engine share: its threads, its memory, its failure, and the list
 * of what has to be closed.
 */
final class EngineResources {

	private final Clock clock;

	private final EngineFailure failure;

	private final MemoryBudget memory;

	private final Workers workers;

	private final HeapQuota heap;

	private final Closer closer = new Closer();

	private final Scheduler scheduler;

	EngineResources(KvServerOptions options, EngineFailure failure) {
		this.clock = options.clock();
		this.failure = failure;
		MemoryPlan plan = MemoryPlan.of(options);
		this.heap = new HeapQuota(plan.bytes(MemoryShare.DATA));
		this.memory = new MemoryBudget(plan.bytes(MemoryShare.RESPONSES));
		this.workers = new Workers(plan, this.memory);
		this.scheduler = new Scheduler(this.clock, this.closer, failure::report);
	}

	Scheduler scheduler() {
		return this.scheduler;
	}

	Clock clock() {
		return this.clock;
	}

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

	Workers workers() {
		return this.workers;
	}

	Closer closer() {
		return this.closer;
	}

	/** Ends the jobs of the workers first, since they use all other parts. */
	void close() {
		this.workers.close();
		this.closer.close();
	}

}

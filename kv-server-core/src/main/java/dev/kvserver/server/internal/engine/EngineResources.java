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
 * What all parts of an engine share: its threads, its memory, its failure, and the list
 * of what has to be closed.
 *
 * @param clock the time of the server
 * @param failure receives the failures of threads
 * @param memory the budget for requests and responses in transit
 * @param heap the limit for keys, leases and watchers
 * @param workers the pools for jobs
 * @param closer closes all other parts
 * @param scheduler runs the agents
 */
record EngineResources(Clock clock, EngineFailure failure, MemoryBudget memory, HeapQuota heap, Workers workers,
		Closer closer, Scheduler scheduler) {

	static EngineResources of(KvServerOptions options, EngineFailure failure) {
		MemoryPlan plan = MemoryPlan.of(options);
		MemoryBudget memory = new MemoryBudget(plan.bytes(MemoryShare.RESPONSES));
		Closer closer = new Closer();
		return new EngineResources(options.clock(), failure, memory, new HeapQuota(plan.bytes(MemoryShare.DATA)),
				new Workers(plan, memory), closer, new Scheduler(options.clock(), closer, failure::report));
	}

	/** Ends the jobs of the workers first, since they use all other parts. */
	void close() {
		this.workers.close();
		this.closer.close();
	}

}

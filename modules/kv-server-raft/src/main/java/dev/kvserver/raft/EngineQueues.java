package dev.kvserver.raft;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.EventPoller;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.dsl.Disruptor;

/**
 * The engine passes each entry through three queues with a thread each: to append it, to
 * write it to the disk, and to apply it. This forms batches if there are many entries,
 * but a single one waits for each of these threads to wake up. The queues are therefore
 * replaced by {@link EngineQueue}s with the same handlers. This needs access to private
 * fields of the engine.
 *
 * @param appending gives proposals their indexes, and sends them to the other members
 * @param writing writes entries to the disk
 * @param applying applies committed entries
 */
record EngineQueues(EngineQueue appending, EngineQueue writing, EngineQueue applying) implements AutoCloseable {

	/**
	 * Replaces the queues of an engine, and starts their threads.
	 * @param engine an engine that has created its queues, and has not used them yet
	 * @param applier decides whether threads poll for the next entry, and receives
	 * failures that the engine cannot handle
	 */
	static EngineQueues replace(NodeImpl engine, Applier applier) {
		Consumer<Throwable> onFailure = applier::fail;
		Original append = new Original(engine, "applyDisruptor", "applyQueue", onFailure);
		Original write = new Original(EngineFields.get(engine, "logManager"), "disruptor", "diskQueue", onFailure);
		Original apply = new Original(EngineFields.get(engine, "fsmCaller"), "disruptor", "taskQueue", onFailure);
		return new EngineQueues(
				append.replace("kv-raft-append", EngineThreads.withoutPool(append.handler()), () -> false),
				write.replace("kv-raft-log", write.handler(), () -> applier.expectsEntry() && engine.isLeader(false)),
				apply.replace("kv-raft-apply", apply.handler(), applier::expectsEntry));
	}

	/** Ends the threads, after the engine has stopped. */
	@Override
	public void close() {
		this.appending.close();
		this.writing.close();
		this.applying.close();
	}

	/** A queue of the engine, by the names of two fields of its owner. */
	@SuppressWarnings("unchecked") // the types of the events are private
	private record Original(Object owner, String disruptorField, String queueField, Consumer<Throwable> onFailure) {

		/** As in the original queue, an exception only ends the current event. */
		EventPoller.Handler<Object> handler() {
			Object consumers = EngineFields.get(disruptor(), "consumerRepository");
			Map<?, ?> byHandler = (Map<?, ?>) EngineFields.get(consumers, "eventProcessorInfoByEventHandler");
			EventHandler<Object> handler = (EventHandler<Object>) byHandler.keySet().iterator().next();
			ExceptionHandler<Object> failures = (ExceptionHandler<Object>) EngineFields.get(disruptor(),
					"exceptionHandler");
			return (event, sequence, endOfBatch) -> {
				try {
					handler.onEvent(event, sequence, endOfBatch);
				}
				catch (Throwable ex) {
					failures.handleEventException(ex, sequence, event);
				}
				return true;
			};
		}

		/** The new queue takes over the objects for events. */
		EngineQueue replace(String name, EventPoller.Handler<Object> handler, BooleanSupplier polls) {
			Disruptor<Object> original = disruptor();
			original.halt();
			AtomicLong next = new AtomicLong();
			EngineQueue queue = new EngineQueue(name, () -> original.get(next.getAndIncrement()),
					(int) original.getBufferSize(), handler, polls, this.onFailure);
			EngineFields.set(this.owner, this.queueField, queue.events());
			return queue;
		}

		private Disruptor<Object> disruptor() {
			return (Disruptor<Object>) EngineFields.get(this.owner, this.disruptorField);
		}

	}

}

package dev.kvserver.raft.internal.autopilot;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.replicapb.DescribeRequest;
import dev.kvserver.proto.replicapb.ReplicaGrpc;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.RequestMemory;

/**
 * Keeps clients from starting and cancelling forwarded calls faster than a member
 * processes them. Cancelled calls stay in the connection's unbounded queues, which do not
 * report when they drain. So a probe request is sent after them, and new calls wait while
 * too many probes are unanswered. Thread-safe.
 */
public final class CancellationLimiter {

	private static final int CALLS_PER_PROBE = 64;

	private static final int MAX_PROBES = 4;

	private static final int TIMEOUT_SECONDS = 10;

	private final AtomicInteger calls = new AtomicInteger();

	/**
	 * Counts probes, not bytes. The budget's queue alternates between the oldest and the
	 * newest waiter, so a burst does not delay later calls.
	 */
	private final MemoryBudget probes = new MemoryBudget(MAX_PROBES);

	CancellationLimiter() {
	}

	/**
	 * Records a call that was just cancelled.
	 * @param link the link of the call
	 * @param requests the memory of the call's requests, which is released once they have
	 * left the connection's queues
	 */
	public void add(ReplicaLink link, @Nullable RequestMemory requests) {
		boolean large = requests != null && requests.requestBytes() > CallMemory.SMALL_BYTES;
		if (!large && this.calls.incrementAndGet() % CALLS_PER_PROBE != 0) {
			return;
		}
		this.probes.take(1);
		CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
		Context.ROOT.run(
				() -> ClientCalls
					.futureUnaryCall(link.channel().newCall(ReplicaGrpc.getDescribeMethod(), options),
							DescribeRequest.getDefaultInstance())
					.addListener(() -> {
						if (requests != null) {
							requests.release();
						}
						this.probes.release(1);
					}, Runnable::run));
	}

	/**
	 * Starts a call, at once or when the member has caught up.
	 * @param start called on any thread; must not block
	 * @return the waiter, {@code null} if the call was started
	 */
	public MemoryBudget.@Nullable Waiter admit(Runnable start) {
		if (!this.probes.isUsedUp()) {
			start.run();
			return null;
		}
		return this.probes.whenFree(1, () -> {
			this.probes.release(1);
			start.run();
		});
	}

}

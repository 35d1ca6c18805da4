package dev.kvserver.server.internal.replication.log;

import java.util.function.Consumer;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpoint;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.kvserver.server.internal.store.lease.LeaseCheckpointer;
import org.jspecify.annotations.Nullable;

/**
 * Logs the remaining time of leases, with many leases per entry.
 */
public final class ProposingLeaseCheckpointer implements LeaseCheckpointer {

	private final Proposer proposer;

	public ProposingLeaseCheckpointer(Proposer proposer) {
		this.proposer = proposer;
	}

	@Override
	public void checkpoint(long[] ids, long[] remainingSeconds, Consumer<@Nullable Throwable> outcome) {
		LeaseCheckpointRequest.Builder request = LeaseCheckpointRequest.newBuilder();
		for (int i = 0; i < ids.length; i++) {
			request.addCheckpoints(LeaseCheckpoint.newBuilder().setID(ids[i]).setRemainingTTL(remainingSeconds[i]));
		}
		this.proposer.propose(InternalRaftRequest.newBuilder().setLeaseCheckpoint(request).build(),
				Completion.of((response) -> outcome.accept(null), outcome));
	}

}

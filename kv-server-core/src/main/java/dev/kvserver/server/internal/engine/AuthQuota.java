package dev.kvserver.server.internal.engine;

import java.util.concurrent.atomic.AtomicLong;

import org.slf4j.Logger;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/**
 * Rejects new users, roles and permissions if the heap quota is exhausted. Users, roles
 * and permissions can always use a sixteenth of the quota, so that an administrator can
 * work while keys fill the rest. Thread-safe; no method blocks.
 */
final class AuthQuota {

	private static final Logger logger = LimitedLogger.getLogger(AuthQuota.class);

	/** The length of a bcrypt hash in Base64. Clients can send anything in its place. */
	private static final int HASH_LENGTH = 80;

	private final AuthStore store;

	/** The memory for requests that are proposed and not yet applied. */
	private final AtomicLong pendingBytes = new AtomicLong();

	AuthQuota(AuthStore store) {
		this.store = store;
	}

	/** Proposes a request of the Auth service, or fails it with {@code NO_SPACE}. */
	void propose(Proposer proposer, HeapQuota heap, InternalRaftRequest request, Completion completion) {
		if (!addsData(request)) {
			proposer.propose(request, completion);
			return;
		}
		AtomicLong reserved = new AtomicLong(AuthState.heapBytes(1, request.getSerializedSize()));
		long pending = this.pendingBytes.addAndGet(reserved.get());
		Completion releasing = Completion.of((response) -> {
			this.pendingBytes.addAndGet(-reserved.getAndSet(0));
			completion.done(response);
		}, (failure) -> {
			this.pendingBytes.addAndGet(-reserved.getAndSet(0));
			completion.failed(failure);
		});
		if (pending <= Math.max(heap.free(), heap.maxBytes() / 16 - this.store.heapBytes())) {
			proposer.propose(request, releasing);
		}
		else {
			logger.warn("The heap has no room for a further user, role or permission. Delete some of them");
			releasing.failed(EtcdError.NO_SPACE.exception());
		}
	}

	private static boolean addsData(InternalRaftRequest request) {
		return request.hasAuthUserAdd() || request.hasAuthRoleAdd() || request.hasAuthUserGrantRole()
				|| request.hasAuthRoleGrantPermission()
				|| request.getAuthUserChangePassword().getHashedPassword().length() > HASH_LENGTH;
	}

}

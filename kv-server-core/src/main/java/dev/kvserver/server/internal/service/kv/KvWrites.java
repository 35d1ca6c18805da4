package dev.kvserver.server.internal.service.kv;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.replication.apply.RequestCost;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.quota.PrefixAdmission;
import dev.kvserver.server.internal.service.quota.PrefixQuotas;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * Admits puts, deletions and transactions to the log, based on their {@link Effect}.
 * Every write to a key, including writes by locks, elections and the embedded store,
 * takes these steps:
 * <ol>
 * <li>check the quota, validate the request and check the permissions, in the same order
 * as etcd;</li>
 * <li>check the quotas of prefixes ({@link PrefixAdmission}), unless the application
 * itself writes;</li>
 * <li>wait for a turn in {@link ExpensiveTxns} if the write visits many keys;</li>
 * <li>wait for memory for the response ({@link LargeResponses});</li>
 * <li>wait for room in the {@link WriteWindow}, and check the quota again, this time
 * including any copied values.</li>
 * </ol>
 * Any thread; no method blocks.
 */
final class KvWrites {

	/**
	 * A copied value is in memory several times: as the value itself, in its stored form,
	 * and in the buffers of its write batch.
	 */
	private static final int MEMORY_PER_COPIED_BYTE = 5;

	private final MvccStore store;

	private final Proposer proposer;

	private final ReadBarrier barrier;

	private final Authorizer authorizer;

	private final SpaceQuota quota;

	private final PrefixAdmission prefixes;

	private final Executor readers;

	private final RequestChecks checks;

	private final LargeResponses large;

	private final ExpensiveTxns expensive;

	private final WriteWindow window;

	private final long maxValueBytes;

	private final long copyMemoryBytes;

	KvWrites(MvccStore store, Proposer proposer, ReadBarrier barrier, KvServerOptions options, SpaceQuota quota,
			CompactionPacer pacer, Executor readers, MemoryBudget memory, Authorizer authorizer) {
		this.store = store;
		this.proposer = proposer;
		this.barrier = barrier;
		this.authorizer = authorizer;
		this.quota = quota;
		this.prefixes = new PrefixAdmission(new PrefixQuotas(options.store().prefixQuotaBytes()), store, barrier,
				readers);
		this.readers = readers;
		this.checks = new RequestChecks(options.maxTxnOps());
		this.large = new LargeResponses(memory, readers);
		this.expensive = new ExpensiveTxns(readers, options.maxTxnOps());
		this.window = new WriteWindow(quota, pacer, MemoryPlan.of(options).bytes(MemoryShare.PROPOSALS));
		this.maxValueBytes = options.port().maxRequestBytes();
		this.copyMemoryBytes = memory.maxBytes() / MEMORY_PER_COPIED_BYTE;
	}

	PrefixAdmission prefixes() {
		return this.prefixes;
	}

	/**
	 * Admits a write, or throws the error that the client should receive.
	 * @param request a put, a deletion, or a transaction whose nesting was checked
	 */
	void admit(InternalRaftRequest.Builder request, Credentials caller, Completion completion) {
		Effect effect = Effect.of(request);
		boolean usesReserve = request.hasTxn() && request.getTxn().getWantsReserve()
				&& this.authorizer.mayUseReserve(caller) && effect.putsOnlyWithLeases() && effect.cost().copies() == 0
				&& this.quota.hasReserveFor(effect.cost().storedBytes());
		this.quota.require(usesReserve ? 0 : effect.cost().storedBytes());
		this.checks.check(request);
		// Authorize first: reading the index takes time and reveals data sizes.
		RequestStep.ifPermitted(this.barrier, completion, () -> this.authorizer.checkWrite(caller, effect), (user) -> {
			RequestCost cost = effect.cost();
			if (request.hasTxn() || cost.copies() > 0 || cost.responseKeys() > 0) {
				cost = effect(this.store, request, ExpensiveTxns.MAX_CHEAP_STEPS).cost();
			}
			cost.checkCopies(maxCopiedBytes());
			if (!user.isAnonymous()) {
				request.setHeader(user.header());
			}
			if (usesReserve) {
				request.getHeaderBuilder().setUsesReserve(true);
			}
			if (cost.copies() > 1) {
				request.getHeaderBuilder().setMaxCopiedBytes(maxCopiedBytes());
			}
			checkPrefixes(request.build(), caller, cost, this.authorizer.repeatingIfOvertaken(caller, user, completion,
					() -> admit(request.clearHeader(), caller, completion)));
		});
	}

	private void checkPrefixes(InternalRaftRequest request, Credentials caller, RequestCost cost,
			Completion completion) {
		if (caller.isEmbedded() || this.prefixes.quotas().isEmpty()) {
			awaitTurn(request, cost, completion);
		}
		else {
			this.prefixes.admit(request, completion, (counted) -> awaitTurn(request, cost, counted));
		}
	}

	/**
	 * The maximum number of bytes that one request may copy. This limit also depends on
	 * the heap quota. That quota may be set by a smaller server, which has to apply the
	 * same request.
	 */
	private long maxCopiedBytes() {
		return Math.min(this.copyMemoryBytes, Math.max(this.maxValueBytes, this.quota.heap().maxBytes() / 4));
	}

	private void awaitTurn(InternalRaftRequest request, RequestCost cost, Completion completion) {
		if (cost.steps() <= ExpensiveTxns.MAX_CHEAP_STEPS) {
			awaitMemory(request, cost, completion);
			return;
		}
		this.expensive.add(completion, (inTurn) -> {
			RequestCost whole = effect(this.store, request, this.expensive.maxSteps()).cost();
			if (whole.steps() > this.expensive.maxSteps()) {
				// If the response is also too large, report that more helpful error.
				this.large.requireFit(whole.responseBytes());
				throw EtcdError.TOO_MANY_OPS.exception();
			}
			awaitMemory(request, whole, inTurn);
		});
	}

	private void awaitMemory(InternalRaftRequest request, RequestCost cost, Completion completion) {
		if (cost.responseKeys() == 0) {
			awaitRoom(request, cost, completion);
			return;
		}
		Consumer<Completion> next = (counted) -> awaitRoom(request, cost, counted);
		if (cost.responseBytes() <= ResponseMemory.FREE_BYTES || !request.hasTxn()) {
			this.large.whenFree(cost.responseBytes(), completion, next);
		}
		else {
			RequestStep.on(this.readers, completion,
					() -> this.large.whenFree(responseBytes(this.store, request.getTxn()), completion, next));
		}
	}

	/**
	 * Reserves room in the write window for the worst case, since a value can grow before
	 * it is copied.
	 */
	private void awaitRoom(InternalRaftRequest request, RequestCost cost, Completion completion) {
		long copiedAtMost = Math.min(cost.copies() * this.maxValueBytes,
				Math.max(maxCopiedBytes(), this.maxValueBytes));
		this.window.add(request, cost.storedBytes() + Math.max(cost.copiedBytes(), copiedAtMost), completion,
				(pending) -> {
					long copied = (cost.copies() > 0) ? effect(this.store, request, 0).cost().copiedBytes() : 0;
					if (!request.getHeader().getUsesReserve() || !this.quota.hasReserveFor(cost.storedBytes())) {
						this.quota.require(cost.storedBytes() + copied);
					}
					this.proposer.propose(request, pending);
				});
	}

	/** Returns the effect of a request on the latest view. */
	static Effect effect(MvccStore store, InternalRaftRequestOrBuilder request, long maxSteps) {
		return requireNonNull(store.readInMemory((state) -> Effect.of(request, state, maxSteps)));
	}

	/**
	 * Returns the size that the response would have if the transaction's branches were
	 * chosen now. Can block.
	 */
	static long responseBytes(MvccStore store, TxnRequest request) {
		TxnRequest taken = store.read((state) -> TxnReader.takenBranches(state, request));
		return effect(store, InternalRaftRequest.newBuilder().setTxn(taken), 0).cost().responseBytes();
	}

}

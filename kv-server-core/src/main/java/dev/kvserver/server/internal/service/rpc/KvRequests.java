package dev.kvserver.server.internal.service.rpc;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.apply.SpaceCost;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.apply.TxnCost;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.ReadCost;
import dev.kvserver.server.internal.store.mvcc.TxnRead;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.MemoryShortageException;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.StoreMetrics;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * Executes the KV requests of the gRPC service and of the embedded store: validates a
 * request, then reads it from the latest view or proposes it to the log.
 * <p>
 * Any thread. Small reads from memory are executed on the calling thread, large reads and
 * those from the disk by the reader pool. If that has too many tasks, the calling thread
 * reads and blocks; otherwise no method does.
 */
public final class KvRequests {

	/** Reads with more keys or larger responses are not executed on an event loop. */
	private static final long KEYS_INLINE_MAX = 5_000;

	private static final long BYTES_INLINE_MAX = 1 << 20;

	private final MvccStore store;

	private final Proposer proposer;

	private final ReadBarrier barrier;

	private final ResponseHeaders headers;

	private final RequestChecks checks;

	private final SpaceQuota quota;

	private final Executor readers;

	private final LargeResponses large;

	private final ExpensiveTxns expensive;

	private final Access access;

	private final Traffic traffic;

	private final Credentials credentials;

	/**
	 * Creates an instance for callers without credentials; see {@link #as}.
	 * @param store the store to read
	 * @param proposer adds requests to the log
	 * @param barrier makes reads linearizable
	 * @param headers creates response headers
	 * @param options the limits for requests
	 * @param quota the limit for the size of the store
	 * @param readers executes large reads and those from the disk
	 * @param memory the limit for the size of responses
	 * @param access checks permissions
	 */
	public KvRequests(MvccStore store, Proposer proposer, ReadBarrier barrier, ResponseHeaders headers,
			KvServerOptions options, SpaceQuota quota, Executor readers, MemoryBudget memory, Access access) {
		this(store, proposer, barrier, headers, new RequestChecks(options), quota, readers,
				new LargeResponses(memory, readers),
				new ExpensiveTxns(store, readers, new LargeResponses(memory, readers), options.maxTxnOps()), access,
				new Traffic(options.clock()), Credentials.NONE);
	}

	private KvRequests(MvccStore store, Proposer proposer, ReadBarrier barrier, ResponseHeaders headers,
			RequestChecks checks, SpaceQuota quota, Executor readers, LargeResponses large, ExpensiveTxns expensive,
			Access access, Traffic traffic, Credentials credentials) {
		this.store = store;
		this.proposer = proposer;
		this.barrier = barrier;
		this.headers = headers;
		this.checks = checks;
		this.quota = quota;
		this.readers = readers;
		this.large = large;
		this.expensive = expensive;
		this.access = access;
		this.traffic = traffic;
		this.credentials = credentials;
	}

	/**
	 * Returns an instance for another caller.
	 * @param caller the caller's credentials
	 * @return an instance that uses these credentials
	 */
	public KvRequests as(Credentials caller) {
		return (caller == this.credentials) ? this
				: new KvRequests(this.store, this.proposer, this.barrier, this.headers, this.checks, this.quota,
						this.readers, this.large, this.expensive, this.access, this.traffic, caller);
	}

	/**
	 * Returns an instance for the caller of the current gRPC call.
	 * @return an instance that uses its credentials
	 */
	public KvRequests ofCall() {
		return as(this.access.ofCall());
	}

	/**
	 * The samples of the requests of all callers.
	 * @return the same object for each caller
	 */
	public Traffic traffic() {
		return this.traffic;
	}

	/**
	 * Reads a range.
	 * @param request the request
	 * @param caller receives a {@link RangeResponse}
	 */
	public void range(RangeRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		Attempt.now(completion, () -> {
			RequestChecks.check(request);
			long begin = Histogram.begin();
			if (request.getSerializable()) {
				read(request, begin, completion);
			}
			else {
				this.barrier.await(Attempt.afterBarrier(completion, () -> read(request, begin, completion)));
			}
		});
	}

	private void read(RangeRequest request, long begin, Completion completion) {
		RangeResponse.Builder found;
		AuthInfo info;
		ReadCost cost;
		try {
			this.barrier.requireOpen();
			info = this.access.checkRead(this.credentials, request);
			cost = request.getRangeEnd().isEmpty() ? ReadCost.NONE : this.store.view().cost(request);
			found = isSmall(cost) ? readInMemory(request) : null;
		}
		catch (RuntimeException ex) {
			this.store.metrics().read(StoreMetrics.RANGE, false, begin);
			throw ex;
		}
		if (found != null) {
			completeRange(found, info, begin, completion);
		}
		else {
			// A single value can be large, too. Thousands of such reads must wait for
			// memory, and not in front of the small ones.
			long bytes = (request.getRangeEnd().isEmpty() ? this.store.view().cost(request) : cost).bytes();
			this.large.read(bytes, completion, (counted) -> readFromDisk(request, info, begin, counted));
		}
	}

	private static boolean isSmall(ReadCost cost) {
		return cost.keys() <= KEYS_INLINE_MAX && cost.bytes() <= BYTES_INLINE_MAX;
	}

	private RangeResponse.@Nullable Builder readInMemory(RangeRequest request) {
		long begin = Histogram.begin();
		try {
			RangeResponse.Builder found = inMemory((txn) -> txn.range(request, inline()));
			if (found != null) {
				this.store.metrics().ranges().of(0, true).end(begin);
			}
			return found;
		}
		catch (EtcdException ex) {
			this.store.metrics().ranges().of(0, false).end(begin);
			throw ex;
		}
	}

	/**
	 * Reads from memory; returns {@code null} if the response is too large or a value is
	 * not in memory.
	 */
	private <T> @Nullable T inMemory(Function<TxnRead, T> reader) {
		try {
			return this.store.readInMemory(reader);
		}
		catch (MemoryShortageException ex) {
			return null;
		}
	}

	private ResponseMemory inline() {
		return ResponseMemory.uncounted(this.large.isShort() ? ResponseMemory.FREE_BYTES : BYTES_INLINE_MAX);
	}

	private void readFromDisk(RangeRequest request, AuthInfo info, long begin, Completion completion) {
		long readBegin = Histogram.begin();
		RangeResponse.Builder found;
		try {
			found = this.store.read((txn) -> {
				completion.memory().restart();
				return txn.range(request, completion.memory());
			});
			this.store.metrics().ranges().of(0, true).end(readBegin);
		}
		catch (EtcdException | StorageException ex) {
			this.store.metrics().ranges().of(0, false).end(readBegin);
			this.store.metrics().read(StoreMetrics.RANGE, false, begin);
			throw ex;
		}
		completeRange(found, info, begin, completion);
	}

	private void completeRange(RangeResponse.Builder response, AuthInfo info, long begin, Completion completion) {
		this.access.checkUnchanged(info);
		this.store.metrics().read(StoreMetrics.RANGE, true, begin);
		this.headers.complete(response.getHeaderBuilder());
		completion.done(response.build());
	}

	/**
	 * Puts a key.
	 * @param request the request
	 * @param caller receives a {@code PutResponse}
	 */
	public void put(PutRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		Attempt.now(completion, () -> {
			this.quota.require(SpaceCost.of(request));
			RequestChecks.check(request);
			propose(InternalRaftRequest.newBuilder().setPut(request), completion);
		});
	}

	/**
	 * Deletes a range.
	 * @param request the request
	 * @param caller receives a {@code DeleteRangeResponse}
	 */
	public void deleteRange(DeleteRangeRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		Attempt.now(completion, () -> {
			RequestChecks.check(request);
			InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder().setDeleteRange(request);
			if (request.getPrevKv() || !request.getRangeEnd().isEmpty()) {
				RequestOp.Builder only = RequestOp.newBuilder().setRequestDeleteRange(request);
				proposeWithin(entry, TxnRequest.newBuilder().addSuccess(only).build(), completion);
			}
			else {
				propose(entry, completion);
			}
		});
	}

	/**
	 * Executes a txn. A read-only one is not logged.
	 * @param request the request
	 * @param caller receives a {@link TxnResponse}
	 */
	public void txn(TxnRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		Attempt.now(completion, () -> {
			RequestChecks.checkNesting(request);
			this.quota.require(SpaceCost.of(request));
			this.checks.check(request);
			if (!TxnReader.isReadOnly(request)) {
				write(request, completion);
			}
			else if (TxnReader.isSerializable(request)) {
				read(request, Histogram.begin(), completion);
			}
			else {
				this.barrier
					.await(Attempt.afterBarrier(completion, () -> read(request, Histogram.begin(), completion)));
			}
		});
	}

	private void write(TxnRequest request, Completion completion) {
		InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder().setTxn(request);
		if (this.expensive.isExpensive(request)) {
			// Checked before, since the size of the data must not be revealed.
			this.access.checkWrite(this.credentials, request);
			this.expensive.add(request, completion, (inTurn) -> proposeWithin(entry, request, inTurn));
		}
		else {
			proposeWithin(entry, request, completion);
		}
	}

	/**
	 * As in etcd, the metrics do not count an error that occurs before the store is read.
	 */
	private void read(TxnRequest request, long begin, Completion completion) {
		this.barrier.requireOpen();
		AuthInfo info = this.access.checkRead(this.credentials, request);
		ReadCost cost = costAtMost(request);
		TxnResponse.Builder found = (isSmall(cost) && !this.expensive.isExpensive(request))
				? noted(begin, () -> inMemory((txn) -> TxnReader.read(txn, request, inline()))) : null;
		if (found != null) {
			completeTxn(found, info, begin, completion);
			return;
		}
		Consumer<Completion> read = (counted) -> completeTxn(
				noted(begin, () -> this.store.read((txn) -> TxnReader.read(txn, request, counted.memory()))), info,
				begin, counted);
		if (isSmall(cost)) {
			this.large.read(cost.bytes(), completion, read);
		}
		else {
			Attempt.on(this.readers, completion, () -> this.large.read(bytes(request), completion, read));
		}
	}

	/** The maximum cost of the txn, without evaluating its compares. */
	private ReadCost costAtMost(TxnRequest request) {
		return requireNonNull(this.store.readInMemory((txn) -> TxnCost.atMost(txn, request)));
	}

	/** The cost of the branch that would be executed now. */
	private long bytes(TxnRequest request) {
		return this.store.read((txn) -> TxnCost.of(txn, request)).bytes();
	}

	/**
	 * Proposes a request when there is enough memory for the keys that it deletes or
	 * copies, and for its response.
	 */
	private void proposeWithin(InternalRaftRequest.Builder entry, TxnRequest txn, Completion completion) {
		ReadCost cost = costAtMost(txn);
		if (cost.equals(ReadCost.NONE)) {
			propose(entry, completion);
		}
		else if (cost.bytes() <= ResponseMemory.FREE_BYTES) {
			this.large.whenFree(cost.bytes(), completion, (counted) -> proposeIfFits(entry, txn, counted));
		}
		else {
			// Checked before, since the size of the data must not be revealed.
			this.access.checkWrite(this.credentials, txn);
			Attempt.on(this.readers, completion,
					() -> this.large.whenFree(bytes(txn), completion, (counted) -> proposeIfFits(entry, txn, counted)));
		}
	}

	/** Values can have grown while the request has waited, or this member was behind. */
	private void proposeIfFits(InternalRaftRequest.Builder entry, TxnRequest txn, Completion completion) {
		if (copiedBytes(txn) == 0) {
			propose(entry, completion);
			return;
		}
		this.barrier.await(Attempt.afterBarrier(completion, () -> {
			long bytes = copiedBytes(txn);
			if (bytes > ResponseMemory.FREE_BYTES) {
				this.access.checkWrite(this.credentials, txn);
				this.large.requireFit(bytes);
			}
			propose(entry, completion);
		}));
	}

	private long copiedBytes(TxnRequest request) {
		return requireNonNull(this.store.readInMemory((txn) -> TxnCost.copiedBytes(txn, request)));
	}

	private <T extends @Nullable Object> T noted(long begin, Supplier<T> read) {
		try {
			return read.get();
		}
		catch (EtcdException | StorageException ex) {
			this.store.metrics().read(StoreMetrics.READONLY_TXN, false, begin);
			throw ex;
		}
	}

	private void completeTxn(TxnResponse.Builder response, AuthInfo info, long begin, Completion completion) {
		this.access.checkUnchanged(info);
		this.store.metrics().read(StoreMetrics.READONLY_TXN, true, begin);
		this.headers.complete(response.getHeaderBuilder());
		completion.done(response.build());
	}

	/**
	 * Compacts the history.
	 * @param request the request
	 * @param completion receives a {@code CompactionResponse}
	 */
	public void compact(CompactionRequest request, Completion completion) {
		Attempt.now(completion, () -> {
			this.access.checkAdmin(this.credentials);
			propose(InternalRaftRequest.newBuilder().setCompaction(request), completion);
		});
	}

	private void propose(InternalRaftRequest.Builder request, Completion completion) {
		this.access.propose(this.proposer, this.credentials, request, completion);
	}

}

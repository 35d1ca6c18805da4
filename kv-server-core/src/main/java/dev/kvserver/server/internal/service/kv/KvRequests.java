package dev.kvserver.server.internal.service.kv;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.replication.apply.Receipts;
import dev.kvserver.server.internal.replication.apply.RequestCost;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.quota.PrefixAdmission;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.view.RangeSize;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.MemoryShortageException;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.StoreMetrics;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Executes the KV requests of the gRPC service and of the embedded store: each request is
 * validated first. Reads are then served from the latest view, and writes are passed to
 * {@link KvWrites}.
 * <p>
 * Any thread. Small reads from memory run on the calling thread. Large reads and disk
 * reads run on the reader pool. If the pool has too many tasks, the calling thread
 * performs the read itself and blocks. No method blocks otherwise.
 */
public final class KvRequests {

	/**
	 * Reads that exceed this key limit or the byte limit below are not executed on an
	 * event loop.
	 */
	private static final long MAX_KEYS_INLINE = 5_000;

	private static final long MAX_BYTES_INLINE = 1 << 20;

	private final MvccStore store;

	private final Proposer proposer;

	private final ReadBarrier barrier;

	private final ResponseHeaders headers;

	private final RequestChecks checks;

	private final Executor readers;

	private final LargeResponses large;

	private final KvWrites writes;

	private final SpaceReporter space;

	private final Receipts receipts;

	private final Authorizer authorizer;

	private final TrafficSampler traffic;

	private final AtomicLong requestedCompactRevision;

	private final Credentials credentials;

	/**
	 * Creates an instance for callers without credentials; see {@link #as}.
	 * @param store the store to read
	 * @param lessor the leases of the store
	 * @param proposer adds requests to the log
	 * @param barrier makes reads linearizable
	 * @param headers creates response headers
	 * @param options the limits for requests
	 * @param quota the limit for the size of the store
	 * @param pacer lets writes wait for a compaction
	 * @param readers executes large reads and disk reads
	 * @param memory the limit for the size of responses
	 * @param authorizer checks permissions
	 * @param receipts knows the outcomes of recent transactions
	 */
	public KvRequests(MvccStore store, Lessor lessor, Proposer proposer, ReadBarrier barrier, ResponseHeaders headers,
			KvServerOptions options, SpaceQuota quota, CompactionPacer pacer, Executor readers, MemoryBudget memory,
			Authorizer authorizer, Receipts receipts) {
		this.store = store;
		this.requestedCompactRevision = new AtomicLong();
		this.receipts = receipts;
		this.proposer = proposer;
		this.barrier = barrier;
		this.headers = headers;
		this.checks = new RequestChecks(options.maxTxnOps());
		this.readers = readers;
		this.large = new LargeResponses(memory, readers);
		this.writes = new KvWrites(store, proposer, barrier, options, quota, pacer, readers, memory, authorizer);
		this.space = new SpaceReporter(store, lessor, quota, options, readers);
		quota.onShortage(this.space::warn);
		this.authorizer = authorizer;
		this.traffic = new TrafficSampler(options.clock());
		this.credentials = Credentials.NONE;
	}

	private KvRequests(KvRequests other, Credentials credentials) {
		this.store = other.store;
		this.proposer = other.proposer;
		this.barrier = other.barrier;
		this.headers = other.headers;
		this.checks = other.checks;
		this.readers = other.readers;
		this.large = other.large;
		this.writes = other.writes;
		this.space = other.space;
		this.receipts = other.receipts;
		this.authorizer = other.authorizer;
		this.traffic = other.traffic;
		this.requestedCompactRevision = other.requestedCompactRevision;
		this.credentials = credentials;
	}

	/**
	 * Returns an instance for another caller.
	 * @param caller the caller's credentials
	 * @return an instance that uses these credentials
	 */
	public KvRequests as(Credentials caller) {
		return (caller == this.credentials) ? this : new KvRequests(this, caller);
	}

	/**
	 * Returns an instance for the caller of the current gRPC call.
	 * @return an instance that uses its credentials
	 */
	public KvRequests ofCall() {
		// The quotas of prefixes have to recognize the application of a forwarding
		// instance even while auth is disabled.
		boolean exempt = !prefixes().quotas().isEmpty() && AuthInterceptor.credentials().isEmbedded();
		return as(exempt ? Credentials.EMBEDDER : this.authorizer.ofCall());
	}

	/**
	 * Returns the sampler for the requests from all callers.
	 * @return the same object for each caller
	 */
	public TrafficSampler traffic() {
		return this.traffic;
	}

	/**
	 * Returns the check of the quotas of prefixes.
	 * @return the same object for each caller
	 */
	public PrefixAdmission prefixes() {
		return this.writes.prefixes();
	}

	/**
	 * Reads a range.
	 * @param request the request
	 * @param caller receives a {@link RangeResponse}
	 */
	public void range(RangeRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		RequestStep.now(completion, () -> {
			RequestChecks.check(request);
			long begin = Histogram.begin();
			if (asksForReceipt(request)) {
				// Check the permission first, since this barrier can write to the log.
				RequestStep.ifPermitted(this.barrier, completion,
						() -> this.authorizer.checkRead(this.credentials, request), (user) -> this.barrier.awaitDurable(
								RequestStep.afterBarrier(completion, () -> read(request, begin, completion))));
			}
			else if (request.getSerializable() && hasReached(request.getRevision())) {
				read(request, begin, completion);
			}
			else {
				this.barrier.await(RequestStep.afterBarrier(completion, () -> read(request, begin, completion)));
			}
		});
	}

	/**
	 * Whether this member has applied a revision. If not, a client may still have got it
	 * from another member, so only the read barrier can tell that it is in the future.
	 */
	private boolean hasReached(long revision) {
		return revision <= this.store.view().revision();
	}

	private void read(RangeRequest request, long begin, Completion completion) {
		RangeResponse.Builder found;
		AuthInfo info;
		RangeSize size;
		try {
			this.barrier.requireOpen();
			info = this.authorizer.checkRead(this.credentials, request);
			size = request.getRangeEnd().isEmpty() ? RangeSize.NONE : this.store.view().size(request);
			found = isSmall(size.keys(), size.bytes()) ? readInMemory(request) : null;
		}
		catch (RuntimeException ex) {
			this.store.metrics().read(StoreMetrics.RANGE, false, begin);
			throw ex;
		}
		if (found != null) {
			if (request.getCountOnly() && request.getReportSpace()) {
				found.setSpaceReport(this.space.report(request));
			}
			if (asksForReceipt(request)) {
				found.setReceipt(this.receipts.find(request.getReceiptOf()));
			}
			completeRange(found, info, begin, completion);
		}
		else {
			// A single value can also be large. Large reads wait for memory first, so
			// that they do not fill the reader queue ahead of small reads.
			long bytes = (request.getRangeEnd().isEmpty() ? this.store.view().size(request) : size).bytes();
			this.large.read(bytes, completion, (counted) -> readFromDisk(request, info, begin, counted));
		}
	}

	private static boolean asksForReceipt(RangeRequest request) {
		return request.getCountOnly() && request.getReceiptOf() != 0;
	}

	private static boolean isSmall(long keys, long bytes) {
		return keys <= MAX_KEYS_INLINE && bytes <= MAX_BYTES_INLINE;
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
		return ResponseMemory.uncounted(this.large.isMemoryShort() ? ResponseMemory.FREE_BYTES : MAX_BYTES_INLINE);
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
		this.authorizer.checkUnchanged(info);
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
		RequestStep.now(completion, () -> this.writes.admit(InternalRaftRequest.newBuilder().setPut(request),
				this.credentials, completion));
	}

	/**
	 * Deletes a range.
	 * @param request the request
	 * @param caller receives a {@code DeleteRangeResponse}
	 */
	public void deleteRange(DeleteRangeRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		RequestStep.now(completion, () -> this.writes.admit(InternalRaftRequest.newBuilder().setDeleteRange(request),
				this.credentials, completion));
	}

	/**
	 * Executes a txn. A read-only one is not logged.
	 * @param request the request
	 * @param caller receives a {@link TxnResponse}
	 */
	public void txn(TxnRequest request, Completion caller) {
		Completion completion = this.traffic.sample(request, caller);
		RequestStep.now(completion, () -> {
			RequestChecks.checkNesting(request);
			InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder().setTxn(request);
			if (!TxnReader.isReadOnly(request)) {
				this.writes.admit(entry, this.credentials, completion);
				return;
			}
			this.checks.check(entry);
			if (TxnReader.isSerializable(request) && hasReached(TxnReader.highestRevision(request))) {
				read(request, Histogram.begin(), completion);
			}
			else {
				this.barrier
					.await(RequestStep.afterBarrier(completion, () -> read(request, Histogram.begin(), completion)));
			}
		});
	}

	/**
	 * As in etcd, the metrics do not count an error that occurs before the store is read.
	 */
	private void read(TxnRequest request, long begin, Completion completion) {
		this.barrier.requireOpen();
		Effect effect = KvWrites.effect(this.store, InternalRaftRequest.newBuilder().setTxn(request),
				ExpensiveTxns.MAX_CHEAP_STEPS);
		AuthInfo info = this.authorizer.check(this.credentials, effect);
		RequestCost cost = effect.cost();
		boolean small = isSmall(cost.responseKeys(), cost.responseBytes());
		TxnResponse.Builder found = (small && cost.steps() <= ExpensiveTxns.MAX_CHEAP_STEPS)
				? timed(begin, () -> inMemory((txn) -> TxnReader.read(txn, request, inline()))) : null;
		if (found != null) {
			completeTxn(found, info, begin, completion);
			return;
		}
		Consumer<Completion> read = (counted) -> completeTxn(readStored(request, begin, counted), info, begin, counted);
		if (small) {
			this.large.read(cost.responseBytes(), completion, read);
		}
		else {
			RequestStep.on(this.readers, completion,
					() -> this.large.read(KvWrites.responseBytes(this.store, request), completion, read));
		}
	}

	private TxnResponse.Builder readStored(TxnRequest request, long begin, Completion counted) {
		return timed(begin, () -> this.store.read((txn) -> TxnReader.read(txn, request, counted.memory())));
	}

	private <T extends @Nullable Object> T timed(long begin, Supplier<T> read) {
		try {
			return read.get();
		}
		catch (EtcdException | StorageException ex) {
			this.store.metrics().read(StoreMetrics.READONLY_TXN, false, begin);
			throw ex;
		}
	}

	private void completeTxn(TxnResponse.Builder response, AuthInfo info, long begin, Completion completion) {
		this.authorizer.checkUnchanged(info);
		this.store.metrics().read(StoreMetrics.READONLY_TXN, true, begin);
		this.headers.complete(response.getHeaderBuilder());
		completion.done(response.build());
	}

	/**
	 * Compacts the history. A revision that was skipped counts back from the end of its
	 * skip, since maintenance scripts subtract from the current revision.
	 * @param request the request
	 * @param completion receives a {@code CompactionResponse}
	 */
	public void compact(CompactionRequest request, Completion completion) {
		RequestStep.now(completion, () -> {
			this.authorizer.checkAdmin(this.credentials);
			if (hasReached(request.getRevision())) {
				proposeCompaction(request, completion);
			}
			else {
				this.barrier
					.await(RequestStep.afterLoggedRead(completion, () -> proposeCompaction(request, completion)));
			}
		});
	}

	/**
	 * Takes skipped revisions into account here, since applying the entry has to give the
	 * same result in each release.
	 */
	private void proposeCompaction(CompactionRequest request, Completion completion) {
		StoreView view = this.store.view();
		long revision = view.skipped().countedBack(request.getRevision());
		if (view.skipped().beganEmpty() && request.getRevision() >= 0 && revision <= view.compactRevision()) {
			// There is nothing to remove, and to clients, this store was never compacted.
			this.barrier.requireOpen();
			completion.done(CompactionResponse.newBuilder().setHeader(this.headers.current()).build());
			return;
		}
		// Record the revision before proposing, since watchers can be canceled before the
		// completion is called.
		this.requestedCompactRevision.set(revision);
		this.authorizer.propose(this.proposer, this.credentials,
				InternalRaftRequest.newBuilder().setCompaction(request.toBuilder().setRevision(revision)), completion);
	}

	/**
	 * Returns the revision of the last compaction that a client has requested on this
	 * member. Returns 0 if there has been no such request since startup.
	 */
	public long requestedCompactRevision() {
		return this.requestedCompactRevision.get();
	}

}

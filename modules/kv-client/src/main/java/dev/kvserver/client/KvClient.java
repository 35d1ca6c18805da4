package dev.kvserver.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client for applications on top of a {@link KvStore}, either that of an embedded
 * server or a {@link GrpcKvStore}. It offers typed values, transactions, watches that
 * reconnect, leases that are renewed, a namespace, and a timeout for all requests.
 * <p>
 * Thread-safe. Methods that end in {@code Async} do not block. Dependent stages of their
 * futures never run on a thread of the server, so they may block. The other methods
 * block, at most for the request timeout. Both fail with a {@link KvException}: an
 * {@link dev.kvserver.api.EtcdException} for each error that etcd returns, a
 * {@link dev.kvserver.api.KvTimeoutException} if there is no response in time, and a
 * {@link KvUnavailableException} if no server can be reached. Keys are UTF-8;
 * {@link #store()} supports other bytes.
 */
public final class KvClient implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(KvClient.class);

	private final Parts parts;

	private final KvStore store;

	private final RequestTimeout responses;

	private final List<Runnable> onClose;

	private final Set<ResumingWatch> watches;

	private final Set<KeepAliveLease> leases;

	/** Run when the client is closed, before its leases are revoked. */
	private final Set<Supplier<CompletableFuture<?>>> closeActions;

	private final AtomicBoolean closed;

	/** {@code null} without a tracer. */
	private final @Nullable ClientTracing tracing;

	KvClient(Parts parts, @Nullable ClientTracing tracing, List<Runnable> onClose) {
		this.parts = parts;
		this.store = (tracing != null) ? new TracedKvStore(tracing) : parts.store();
		this.responses = parts.responses();
		this.onClose = onClose;
		this.watches = ConcurrentHashMap.newKeySet();
		this.leases = ConcurrentHashMap.newKeySet();
		this.closeActions = ConcurrentHashMap.newKeySet();
		this.closed = new AtomicBoolean();
		this.tracing = tracing;
	}

	/** Creates a view of a client that only differs in its spans. */
	private KvClient(KvClient client, ClientTracing tracing) {
		this.parts = client.parts;
		this.store = new TracedKvStore(tracing);
		this.responses = client.responses;
		this.onClose = client.onClose;
		this.watches = client.watches;
		this.leases = client.leases;
		this.closeActions = client.closeActions;
		this.closed = client.closed;
		this.tracing = tracing;
	}

	/**
	 * The parts of a client.
	 *
	 * @param store the store for background work, within the namespace
	 * @param responses applies the request timeout
	 * @param timer the timer
	 * @param listeners the executor of listeners
	 * @param initialBackoff the delay before the first reconnect
	 * @param maxBackoff the maximum delay
	 * @param expiring the leases of values with a time to live
	 * @param updates the updates that wait for others of the same key
	 */
	record Parts(KvStore store, RequestTimeout responses, KvTimer timer, Executor listeners, Duration initialBackoff,
			Duration maxBackoff, ExpiringLeases expiring, UpdateQueues updates) {

		Parts(KvStore store, RequestTimeout responses, KvTimer timer, Executor listeners, Duration initialBackoff,
				Duration maxBackoff) {
			this(store, responses, timer, listeners, initialBackoff, maxBackoff,
					new ExpiringLeases(store, responses, timer), new UpdateQueues());
		}

	}

	/**
	 * Creates a builder for a client of a store.
	 * @param store the store; it is not closed with the client
	 * @return a builder
	 */
	public static KvClientBuilder builder(KvStore store) {
		return new KvClientBuilder(store);
	}

	/**
	 * The underlying store, restricted to the namespace. It supports etcd's own requests,
	 * and any bytes as keys. The store of an embedded server has no timeout.
	 * @return the store
	 */
	public KvStore store() {
		return this.store;
	}

	/**
	 * This client for background work, such as polling and health checks, which should
	 * not start traces. Its requests and locks only have spans if the calling thread is
	 * in a trace, and its listeners have none. Closing it closes this client.
	 * @return a view of this client; this client itself if it has no tracer
	 */
	public KvClient background() {
		return (this.tracing != null) ? new KvClient(this, this.tracing.background()) : this;
	}

	/**
	 * The tracer, for locks and listeners that are built on this client.
	 * @return the tracer, or {@code null} if there is none
	 */
	public @Nullable KvTracer tracer() {
		return (this.tracing != null) ? this.tracing.tracer() : null;
	}

	/**
	 * The timeout of a request.
	 * @return the request timeout
	 */
	public Duration requestTimeout() {
		return this.responses.timeout();
	}

	/**
	 * The source of all times of this client, which test fixtures can move.
	 * @return the timer
	 */
	public KvTimer timer() {
		return this.parts.timer();
	}

	/**
	 * The keys with a prefix, as values of one type. There is no request.
	 * @param <T> the type of the values
	 * @param prefix the prefix, such as {@code orders/}; empty for all keys
	 * @param codec converts the values
	 * @return the view
	 */
	public <T> KvValues<T> values(String prefix, KvCodec<T> codec) {
		return new KvValues<>(this, prefix, codec);
	}

	/**
	 * Begins a transaction with conditions and two branches.
	 * @return the transaction
	 */
	public KvTxn txn() {
		return new KvTxn(this);
	}

	/**
	 * Runs a function over several keys as one serializable transaction. If another
	 * client changes a key that it has read, the function is called again, for up to 30
	 * seconds. So it should have no other effects. If it throws, nothing is written.
	 * Nothing else is retried: after a timeout, the outcome is
	 * {@link KvException#isOutcomeUnknown() unknown}.
	 * @param <R> the type of the result
	 * @param function reads and writes through its argument, on the calling thread
	 * @return the result of its last call, when the writes are durable
	 * @throws KvConflictException if there were only conflicts
	 */
	public <R extends @Nullable Object> R atomically(Function<KvStm, R> function) {
		return atomically(KvStm.DEFAULT_TIMEOUT, function);
	}

	/**
	 * Runs a function like {@link #atomically(Function)}, with another limit.
	 * @param <R> the type of the result
	 * @param timeout how long conflicts are retried; 0 for a single attempt
	 * @param function reads and writes through its argument, on the calling thread
	 * @return the result of its last call, when the writes are durable
	 * @throws KvConflictException if there were only conflicts
	 */
	public <R extends @Nullable Object> R atomically(Duration timeout, Function<KvStm, R> function) {
		return KvStm.run(this, timeout, function);
	}

	/**
	 * Reads one key.
	 * @param key the key, not empty
	 * @return its value and revisions, or {@code null} if it does not exist
	 */
	public @Nullable KvEntry get(String key) {
		return Futures.await(getAsync(key));
	}

	/**
	 * Reads one key.
	 * @param key the key, not empty
	 * @return its value and revisions, or {@code null} if it does not exist
	 */
	public CompletableFuture<@Nullable KvEntry> getAsync(String key) {
		RangeRequest request = Requests.range(Keys.of(key));
		return this.responses.withTimeout(this.store.range(request))
			.thenApply((response) -> (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null);
	}

	/**
	 * Reads all keys with a prefix as of one revision, in pages. The request timeout is
	 * that of each page.
	 * @param prefix the prefix; empty for all keys
	 * @return the keys in their order
	 */
	public List<KvEntry> getAll(String prefix) {
		return Futures.await(getAllAsync(prefix));
	}

	/**
	 * Reads all keys with a prefix as of one revision, in pages. The request timeout is
	 * that of each page.
	 * @param prefix the prefix; empty for all keys
	 * @return the keys in their order
	 */
	public CompletableFuture<List<KvEntry>> getAllAsync(String prefix) {
		ByteString bytes = Keys.of(prefix);
		return PagedRead.of(this.store, this.responses, Keys.prefixStart(bytes), Keys.prefixEnd(bytes))
			.thenApply(PagedRead.Result::entries);
	}

	/**
	 * Sets a key.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write
	 */
	public long put(String key, ByteString value) {
		return Futures.await(putAsync(key, value));
	}

	/**
	 * Sets a key to a string.
	 * @param key the key, not empty
	 * @param value the value, stored as UTF-8
	 * @return the revision of the write
	 */
	public long put(String key, String value) {
		return put(key, ByteString.copyFromUtf8(value));
	}

	/**
	 * Sets a key with a lease.
	 * @param key the key, not empty
	 * @param value the value
	 * @param lease the lease
	 * @return the revision of the write
	 */
	public long put(String key, ByteString value, KvLease lease) {
		return Futures.await(putAsync(key, value, lease));
	}

	/**
	 * Sets a key.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write
	 */
	public CompletableFuture<Long> putAsync(String key, ByteString value) {
		return put(Requests.put(Keys.of(key), value, 0));
	}

	/**
	 * Sets a key with a lease.
	 * @param key the key, not empty
	 * @param value the value
	 * @param lease the lease
	 * @return the revision of the write
	 */
	public CompletableFuture<Long> putAsync(String key, ByteString value, KvLease lease) {
		return put(Requests.put(Keys.of(key), value, lease.id()));
	}

	CompletableFuture<Long> put(PutRequest request) {
		return this.responses.withTimeout(this.store.put(request))
			.thenApply((response) -> response.getHeader().getRevision());
	}

	/**
	 * Sets a key unless it exists.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write, or 0 if the key exists
	 */
	public long putIfAbsent(String key, ByteString value) {
		return Futures.await(putIfAbsentAsync(key, value));
	}

	/**
	 * Sets a key unless it exists.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write, or 0 if the key exists
	 */
	public CompletableFuture<Long> putIfAbsentAsync(String key, ByteString value) {
		return putIf(Requests.createdAt(Keys.of(key), 0), Requests.put(Keys.of(key), value, 0));
	}

	/**
	 * Sets a key with a lease, unless it exists.
	 * @param key the key, not empty
	 * @param value the value
	 * @param lease the lease
	 * @return the revision of the write, or 0 if the key exists
	 */
	public CompletableFuture<Long> putIfAbsentAsync(String key, ByteString value, KvLease lease) {
		return putIf(Requests.createdAt(Keys.of(key), 0), Requests.put(Keys.of(key), value, lease.id()));
	}

	/**
	 * Sets a key if it has not changed since a revision. It keeps its lease.
	 * @param key the key, not empty
	 * @param modRevision the {@link KvEntry#modRevision()} it must have; 0 for a key that
	 * must not exist
	 * @param value the new value
	 * @return the revision of the write, or 0 if the key has another revision
	 */
	public long compareAndSet(String key, long modRevision, ByteString value) {
		return Futures.await(compareAndSetAsync(key, modRevision, value));
	}

	/**
	 * Sets a key if it has not changed since a revision. It keeps its lease.
	 * @param key the key, not empty
	 * @param modRevision the {@link KvEntry#modRevision()} it must have; 0 for a key that
	 * must not exist
	 * @param value the new value
	 * @return the revision of the write, or 0 if the key has another revision
	 */
	public CompletableFuture<Long> compareAndSetAsync(String key, long modRevision, ByteString value) {
		return putIf(Requests.modifiedAt(Keys.of(key), modRevision),
				Requests.put(Keys.of(key), value, 0).toBuilder().setIgnoreLease(modRevision != 0).build());
	}

	private CompletableFuture<Long> putIf(Compare condition, PutRequest put) {
		return txnAsync(Requests.txnIf(condition, Requests.op(put)))
			.thenApply((response) -> response.getSucceeded() ? response.getHeader().getRevision() : 0L);
	}

	/**
	 * Deletes a key.
	 * @param key the key, not empty
	 * @return whether it existed
	 */
	public boolean delete(String key) {
		return Futures.await(deleteAsync(key));
	}

	/**
	 * Deletes a key.
	 * @param key the key, not empty
	 * @return whether it existed
	 */
	public CompletableFuture<Boolean> deleteAsync(String key) {
		return delete(Requests.delete(Keys.of(key))).thenApply((count) -> count > 0);
	}

	/**
	 * Deletes all keys with a prefix, in one revision.
	 * @param prefix the prefix; empty for all keys
	 * @return the number of deleted keys
	 */
	public long deleteAll(String prefix) {
		return Futures.await(deleteAllAsync(prefix));
	}

	/**
	 * Deletes all keys with a prefix, in one revision.
	 * @param prefix the prefix; empty for all keys
	 * @return the number of deleted keys
	 */
	public CompletableFuture<Long> deleteAllAsync(String prefix) {
		return delete(Requests.deletePrefix(Keys.of(prefix)));
	}

	private CompletableFuture<Long> delete(DeleteRangeRequest request) {
		return this.responses.withTimeout(this.store.deleteRange(request))
			.thenApply((response) -> response.getDeleted());
	}

	/**
	 * Runs a transaction.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	public TxnResponse txn(TxnRequest request) {
		return Futures.await(txnAsync(request));
	}

	/**
	 * Runs a transaction.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	public CompletableFuture<TxnResponse> txnAsync(TxnRequest request) {
		return this.responses.withTimeout(this.store.txn(request));
	}

	/**
	 * Runs a transaction that sets a key with a time to live, as {@link KvValues} does.
	 * {@link dev.kvserver.api.internal.DeadlineLeases#deadline} tells readers when it
	 * expires.
	 * @param timeToLive above 0, up to 100 years
	 * @param request gets the id of a lease that other keys share, and returns etcd's
	 * request. It must not block, and is called again if the lease was revoked
	 * @return etcd's response
	 */
	public CompletableFuture<TxnResponse> txnAsync(Duration timeToLive, LongFunction<TxnRequest> request) {
		return txnAsync(timer().now().plus(ExpiringLeases.check(timeToLive)), request);
	}

	/**
	 * Runs a transaction like {@link #txnAsync(Duration, LongFunction)}, whose key
	 * expires at a given time.
	 * @param deadline by {@link #timer()}; rounded up to seconds, before the year 2240
	 * @param request gets the id of the lease, and returns etcd's request
	 * @return etcd's response
	 */
	public CompletableFuture<TxnResponse> txnAsync(Instant deadline, LongFunction<TxnRequest> request) {
		return this.parts.expiring().writeAsync(deadline, (lease) -> txnAsync(request.apply(lease)));
	}

	/**
	 * Ends a lease of any client, and so deletes all its keys.
	 * @param lease the id, as in {@link KvEntry#lease()}
	 * @return whether the lease existed
	 */
	public CompletableFuture<Boolean> revokeAsync(long lease) {
		return this.responses.withTimeout(this.store.leaseRevoke(Requests.leaseRevoke(lease)))
			.handle((response, failure) -> {
				if (failure != null && !Futures.failedWith(failure, EtcdError.LEASE_NOT_FOUND)) {
					throw Futures.unwrap(failure);
				}
				return failure == null;
			});
	}

	/**
	 * Watches keys until the watch or the client is closed, or the server rejects it. The
	 * watch reconnects after lost connections and server restarts. Does not block.
	 * Changes are certainly delivered if they are made after {@link KvWatch#started()}
	 * has completed.
	 * @param request what to watch
	 * @param listener receives the events
	 * @return the watch
	 * @throws IllegalStateException if the client is closed
	 */
	public KvWatch watch(KvWatchRequest request, KvWatchListener listener) {
		checkOpen();
		ResumingWatch watch = new ResumingWatch(this.parts, request, traced(listener), this.watches::remove);
		this.watches.add(watch);
		watch.open();
		if (isClosed()) {
			watch.close();
		}
		return watch;
	}

	/**
	 * Creates a lease and renews it until the lease or the client is closed.
	 * @param timeToLive how long the lease remains valid without a renewal; rounded up to
	 * seconds. The server may extend it
	 * @param listener notified if the lease is lost
	 * @return the lease
	 */
	public KvLease lease(Duration timeToLive, KvLeaseListener listener) {
		return Futures.await(leaseAsync(timeToLive, listener));
	}

	/**
	 * Creates a lease and renews it until the lease or the client is closed.
	 * @param timeToLive how long the lease remains valid without a renewal; rounded up to
	 * seconds. The server may extend it
	 * @param listener notified if the lease is lost
	 * @return the lease
	 * @throws IllegalStateException if the client is closed
	 */
	public CompletableFuture<KvLease> leaseAsync(Duration timeToLive, KvLeaseListener listener) {
		checkOpen();
		LeaseGrantRequest request = Requests.leaseGrant(timeToLive);
		if (!this.responses.start().isDone()) {
			// Wait for the start first, or the delay would count against the lease's TTL.
			return this.responses.start().thenCompose((started) -> leaseAsync(timeToLive, listener));
		}
		long sent = this.parts.timer().nanoTime();
		return this.responses.withTimeout(this.store.leaseGrant(request))
			.thenApply((granted) -> keep(granted, sent, listener));
	}

	private KvLease keep(LeaseGrantResponse granted, long sent, KvLeaseListener listener) {
		KeepAliveLease lease = new KeepAliveLease(this.parts, listener, granted, sent, this.leases::remove);
		this.leases.add(lease);
		lease.start();
		if (isClosed()) {
			lease.close();
		}
		return lease;
	}

	/** Gives the calls of a listener spans, unless this client is for background work. */
	KvWatchListener traced(KvWatchListener listener) {
		return (this.tracing != null && this.tracing.startsTraces())
				? new TracedListener(this.tracing.tracer(), listener) : listener;
	}

	/** Begins to wait for a lock or a leadership. The future ends the span, if any. */
	CompletableFuture<KvOwnership> beginWait(String name, boolean leadership) {
		TracedFuture<KvOwnership> traced = (this.tracing != null)
				? this.tracing.start((tracer) -> tracer.lock(name, leadership)) : null;
		return (traced != null) ? traced : new CompletableFuture<>();
	}

	/** Returns a view of this client whose requests belong to the span of a future. */
	KvClient within(CompletableFuture<?> outcome) {
		return (this.tracing != null && outcome instanceof TracedFuture<?> traced)
				? new KvClient(this, this.tracing.within(traced.span())) : background();
	}

	RangeResponse range(RangeRequest request) {
		return Futures.await(this.responses.withTimeout(this.store.range(request)));
	}

	/** Returns the only key of a response, unless there is none or it has expired. */
	@Nullable KvEntry liveEntry(RangeResponse response) {
		KvEntry entry = (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null;
		return (entry == null || this.parts.expiring().isExpired(entry)) ? null : entry;
	}

	Parts parts() {
		return this.parts;
	}

	boolean isClosed() {
		return this.closed.get();
	}

	/** Actions to run when the client is closed, before its leases are revoked. */
	Set<Supplier<CompletableFuture<?>>> closeActions() {
		return this.closeActions;
	}

	private void checkOpen() {
		if (isClosed()) {
			throw new IllegalStateException("The client is closed");
		}
	}

	/**
	 * Ends all elections and watches, and releases all locks and leases. Waits for the
	 * work of leaders, at most for their hand-over timeout, and for everything else at
	 * most twice the request timeout. Calls of listeners may still be in progress
	 * afterwards. An interrupt does not end the waiting, and its flag stays set. Closing
	 * again has no effect.
	 */
	@Override
	public void close() {
		if (this.closed.getAndSet(true)) {
			return;
		}
		this.responses.start().complete(true);
		// Each has its own timeout, since the work of a leader may take longer than a
		// request.
		awaitAll(this.closeActions.stream().map(Supplier::get), Long.MAX_VALUE);
		this.watches.forEach(ResumingWatch::close);
		awaitAll(this.leases.stream().map(KeepAliveLease::release),
				TimeUnit.NANOSECONDS.convert(this.responses.timeout()));
		this.onClose.forEach(Runnable::run);
	}

	/** Leases that are not revoked in time expire. */
	private static void awaitAll(Stream<CompletableFuture<?>> futures, long limitNanos) {
		CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
			.orTimeout(limitNanos, TimeUnit.NANOSECONDS)
			.exceptionally((failure) -> {
				logger.debug("Not all leases were revoked", failure);
				return null;
			})
			.join();
	}

}

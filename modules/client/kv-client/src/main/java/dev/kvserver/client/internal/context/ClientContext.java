package dev.kvserver.client.internal.context;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.Failovers;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.call.Reserve;
import dev.kvserver.client.internal.call.TracedFuture;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of a client, on which the recipes and the Spring modules are built.
 * Its requests have the request timeout. A client has several views of it, which only
 * differ in their tracing. Thread-safe.
 */
public final class ClientContext {

	private static final Logger logger = LoggerFactory.getLogger(ClientContext.class);

	private final Settings settings;

	private final State state;

	/** {@code null} without a tracer. */
	private final @Nullable ClientTracing tracing;

	private final KvStore store;

	/** Creates the context of a new client, with the actions to run after its close. */
	public ClientContext(Settings settings, @Nullable ClientTracing tracing, List<Runnable> onClose) {
		this.settings = settings;
		this.tracing = tracing;
		this.store = new ClientStore(settings.store(), tracing);
		KvStore background = new ClientStore(settings.store(), (tracing != null) ? tracing.background() : null);
		Failovers failovers = new Failovers(settings.timeouts(), settings.external());
		this.state = new State(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet(),
				ConcurrentHashMap.newKeySet(), new AtomicBoolean(), onClose,
				new ExpiringLeases(background, settings.timeouts(), failovers, settings.timer()),
				new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet(), failovers, new AtomicBoolean());
	}

	private ClientContext(Settings settings, State state, @Nullable ClientTracing tracing) {
		this.settings = settings;
		this.state = state;
		this.tracing = tracing;
		this.store = new ClientStore(settings.store(), tracing);
	}

	/** Returns the context of all mocked clients, which rejects all requests. */
	public static ClientContext ofMocks() {
		return RejectingStore.CONTEXT;
	}

	/**
	 * The view for background work, such as polling. Its requests only have spans if the
	 * calling thread is in a trace, and its listeners have none.
	 */
	public ClientContext background() {
		return (this.tracing != null) ? new ClientContext(this.settings, this.state, this.tracing.background()) : this;
	}

	/** The store within the namespace, without the request timeout. */
	public KvStore store() {
		return this.store;
	}

	/** {@code null} if the client is not traced. */
	public @Nullable KvTracer tracer() {
		return (this.tracing != null) ? this.tracing.tracer() : null;
	}

	public KvTimer timer() {
		return this.settings.timer();
	}

	/** Encrypts and authenticates values with the secrets of the client. */
	public ValueEncryption encryption() {
		return settings().encryption();
	}

	public ListenerExecutor listeners() {
		return this.settings.listeners();
	}

	public Settings settings() {
		return this.settings;
	}

	public FeatureRegistry features() {
		return this.settings.features();
	}

	public ExpiringLeases expiring() {
		return this.state.expiring();
	}

	/** Returns the client's only object of a type, for the state of higher layers. */
	public <T> T shared(Class<T> type, Supplier<T> factory) {
		return type.cast(this.state.shared().computeIfAbsent(type, (any) -> factory.get()));
	}

	public Duration requestTimeout() {
		return this.settings.timeouts().timeout();
	}

	/** Creates the delays for one series of retries. */
	public Backoff newBackoff() {
		return new Backoff(this.settings.initialBackoff(), this.settings.maxBackoff(), timer().nanoTime());
	}

	/** Applies the request timeout to a call of {@link #store()}. */
	public <T> CompletableFuture<T> withTimeout(CompletableFuture<T> response) {
		return this.settings.timeouts().withTimeout(response);
	}

	/**
	 * Sends a request again if its response is lost, within one request timeout. It must
	 * be safe to apply it twice, also after the call has returned.
	 */
	public <T> CompletableFuture<T> repeat(Supplier<CompletableFuture<T>> request) {
		return this.state.failovers().begin().repeat(request);
	}

	/** Stops waiting for a response that a change of the leader has probably lost. */
	public <T> CompletableFuture<T> untilFailover(CompletableFuture<T> response) {
		return this.state.failovers().untilFailover(response);
	}

	/**
	 * Runs a transaction that succeeds at most once, and finds out its outcome if the
	 * response is lost. A success may come without the responses of its operations. Those
	 * for a failure must be safe to {@link #repeat}.
	 */
	public CompletableFuture<TxnResponse> txnOnceAsync(TxnRequest request, WriteEvidence evidence) {
		return new SingleWrite(this, this.state.failovers().begin(), request, evidence).send();
	}

	/** Like {@link #txnOnceAsync}, and blocks. */
	public TxnResponse txnOnce(TxnRequest request, WriteEvidence evidence) {
		return BlockingCall.run(() -> txnOnceAsync(request, evidence));
	}

	/** Whether the user has turned out to have no permission for the keys of fences. */
	AtomicBoolean fencesDenied() {
		return this.state.fencesDenied();
	}

	/** Reads one key. */
	public CompletableFuture<@Nullable KvEntry> getAsync(String key) {
		RangeRequest request = Requests.range(Keys.of(key));
		return withTimeout(this.store.range(request))
			.thenApply((response) -> (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null);
	}

	/** Reads all keys with a prefix as of one revision. */
	public CompletableFuture<List<KvEntry>> getAllAsync(String prefix) {
		return PagedRead.all(this, Requests.prefix(Keys.of(prefix)).build());
	}

	/** Revokes a lease, and returns whether it existed. */
	public CompletableFuture<Boolean> revokeAsync(long lease) {
		return withTimeout(this.store.leaseRevoke(Requests.leaseRevoke(lease))).handle((response, failure) -> {
			if (failure != null && !Futures.failedWith(failure, EtcdError.LEASE_NOT_FOUND)) {
				throw Futures.unwrap(failure);
			}
			return failure == null;
		});
	}

	/** Runs a transaction. */
	public CompletableFuture<TxnResponse> txnAsync(TxnRequest request) {
		return withTimeout(this.store.txn(request));
	}

	/**
	 * Runs a write with a lease that expires at a deadline. The function gets the id of
	 * the lease, must not block, and is called again if the lease was revoked.
	 */
	public <T> CompletableFuture<T> withLease(Instant deadline, LongFunction<CompletableFuture<T>> write) {
		return expiring().writeAsync(deadline, 0, (lease) -> write.apply(lease.id()));
	}

	/** Runs a transaction, and blocks. */
	public TxnResponse txn(TxnRequest request) {
		return BlockingCall.run(() -> txnAsync(request));
	}

	/** Sets a key, and returns the revision. */
	public CompletableFuture<Long> putAsync(PutRequest request) {
		return withTimeout(this.store.put(request)).thenApply((response) -> response.getHeader().getRevision());
	}

	/** Deletes keys, and returns their number. */
	public CompletableFuture<Long> deleteAsync(DeleteRangeRequest request) {
		return withTimeout(this.store.deleteRange(request)).thenApply((response) -> response.getDeleted());
	}

	/** Reads a range, and blocks. */
	public RangeResponse range(RangeRequest request) {
		return BlockingCall.run(() -> withTimeout(this.store.range(request)));
	}

	/** Returns the only key of a response, unless there is none or it has expired. */
	public @Nullable KvEntry liveEntry(RangeResponse response) {
		KvEntry entry = (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null;
		return (entry == null || expiring().isExpired(entry)) ? null : entry;
	}

	/** Opens a watch that reconnects. */
	public KvWatch watch(KvWatchRequest request, KvWatchListener listener) {
		return watch(request, UnusedValues.NONE, listener);
	}

	/** The same for a listener that does not use some values, which may then be empty. */
	public KvWatch watch(KvWatchRequest request, UnusedValues unused, KvWatchListener listener) {
		return watch(request, unused, listener, false);
	}

	/**
	 * Watches a prefix with its initial values, for a listener that keeps them. The watch
	 * fails when they exceed the limit of the heap.
	 */
	public KvWatch copy(String prefix, KvWatchListener listener) {
		return watch(KvWatchRequest.prefix(prefix).initialValues(), UnusedValues.NONE, listener, true);
	}

	private KvWatch watch(KvWatchRequest request, UnusedValues unused, KvWatchListener listener, boolean copied) {
		checkOpen();
		ResumingWatch watch = new ResumingWatch(background(), request, unused, traced(listener), copied,
				this.state.watches()::remove);
		this.state.watches().add(watch);
		watch.open();
		if (isClosed()) {
			watch.close();
		}
		return watch;
	}

	/** Grants a lease, and keeps it alive. */
	public CompletableFuture<KvLease> leaseAsync(Duration timeToLive, Consumer<KvLease> listener) {
		return leaseAsync(timeToLive, listener, this.store::leaseGrant).thenApply(KvLease.class::cast);
	}

	/** The same for the lease of a lock, which a full store grants from its reserve. */
	public CompletableFuture<KeepAliveLease> lockLeaseAsync(Duration timeToLive, Consumer<KvLease> listener) {
		return leaseAsync(timeToLive, listener, (request) -> Reserve.grant(request, this.store::leaseGrant));
	}

	private CompletableFuture<KeepAliveLease> leaseAsync(Duration timeToLive, Consumer<KvLease> listener,
			Function<LeaseGrantRequest, CompletableFuture<LeaseGrantResponse>> grant) {
		checkOpen();
		LeaseGrantRequest request = Requests.leaseGrant(timeToLive);
		if (!this.settings.timeouts().start().isDone()) {
			// Wait for the start first, or the delay would count against the lease's TTL.
			return this.settings.timeouts().start().thenCompose((started) -> leaseAsync(timeToLive, listener, grant));
		}
		long sent = timer().nanoTime();
		// A lease whose response is lost has no keys, and expires.
		return repeat(() -> withTimeout(grant.apply(request))).thenApply((granted) -> keep(granted, sent, listener));
	}

	private KeepAliveLease keep(LeaseGrantResponse granted, long sent, Consumer<KvLease> listener) {
		KeepAliveLease lease = new KeepAliveLease(background(), listener, granted, sent, this.state.leases()::remove);
		this.state.leases().add(lease);
		lease.start();
		if (isClosed()) {
			lease.close();
		}
		return lease;
	}

	/** Gives the calls of a listener spans, unless this client is for background work. */
	public KvWatchListener traced(KvWatchListener listener) {
		return (this.tracing != null && this.tracing.startsTraces())
				? new TracedListener(this.tracing.tracer(), listener) : listener;
	}

	/** Begins to wait for a lock or a leadership. The future ends the span, if any. */
	public CompletableFuture<KvOwnership> beginWait(String name, boolean leadership) {
		TracedFuture<KvOwnership> traced = (this.tracing != null)
				? this.tracing.start((tracer) -> tracer.lock(name, leadership)) : null;
		return (traced != null) ? traced : new CompletableFuture<>();
	}

	/** Returns a view of this client whose requests belong to the span of a future. */
	public ClientContext within(CompletableFuture<?> outcome) {
		return (this.tracing != null && outcome instanceof TracedFuture<?> traced)
				? new ClientContext(this.settings, this.state, this.tracing.within(traced.span())) : background();
	}

	public boolean isClosed() {
		return this.state.closed().get();
	}

	/** Actions to run when the client is closed, before its leases are revoked. */
	public Set<Supplier<CompletableFuture<?>>> closeActions() {
		return this.state.closeActions();
	}

	/** The background work apart from watches, which adds and removes itself. */
	public Set<Recoverable> recoverables() {
		return this.state.recoverables();
	}

	/** All background work that is active now. */
	public Stream<Recoverable> backgroundWork() {
		return isClosed() ? Stream.empty() : Stream.concat(recoverables().stream(), this.state.watches().stream());
	}

	/** Renews the leases with certain ids now, which detects their loss. */
	public List<CompletableFuture<?>> renewLeases(LongPredicate ids) {
		return this.state.leases()
			.stream()
			.filter((lease) -> ids.test(lease.id()))
			.<CompletableFuture<?>>map(KeepAliveLease::sendRenewal)
			.toList();
	}

	/** Throws an {@link IllegalStateException} if the client is closed. */
	public void checkOpen() {
		if (isClosed()) {
			throw new IllegalStateException("The client is closed");
		}
	}

	/** Closes the client, with all its views. */
	public void close() {
		if (this.state.closed().getAndSet(true)) {
			return;
		}
		this.settings.timeouts().start().complete(true);
		// Each has its own timeout, since the work of a leader may take longer than a
		// request.
		awaitAll(this.state.closeActions().stream().map(Supplier::get), Long.MAX_VALUE);
		this.state.watches().forEach(ResumingWatch::close);
		awaitAll(this.state.leases().stream().map(KeepAliveLease::release),
				TimeUnit.NANOSECONDS.convert(requestTimeout()));
		this.state.onClose().forEach(Runnable::run);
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

	/**
	 * What a client is built with. The store is within the namespace, and has no spans.
	 * {@code external} is the connection to external servers, if the client has one.
	 */
	public record Settings(KvStore store, RequestTimeout timeouts, KvTimer timer, ListenerExecutor listeners,
			Duration initialBackoff, Duration maxBackoff, ValueEncryption encryption, FeatureRegistry features,
			@Nullable GrpcKvStore external, String namespace) {
	}

	/** What all views of a client share. */
	private record State(Set<ResumingWatch> watches, Set<KeepAliveLease> leases,
			Set<Supplier<CompletableFuture<?>>> closeActions, AtomicBoolean closed, List<Runnable> onClose,
			ExpiringLeases expiring, Map<Class<?>, Object> shared, Set<Recoverable> recoverables, Failovers failovers,
			AtomicBoolean fencesDenied) {
	}

}

package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.Contender.Wait;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.lease.AcquiredLocks;
import dev.kvserver.client.internal.lease.LockScope;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.lease.QueueRole;
import dev.kvserver.client.internal.lease.SessionPool;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.runtime.ProcessIdentity;
import dev.kvserver.client.internal.runtime.Resettable;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Provides locks, read-write locks and semaphores that exclude other threads and other
 * instances:
 *
 * <pre>{@code
 * try (KvOwnership lock = locks.acquire("prices")) {
 *     // only one holder at a time gets here
 * }
 * }</pre>
 *
 * A lock can be lost while its holder is still working. {@link KvOwnership} describes how
 * to protect writes against that.
 * <p>
 * Each request for a lock writes a key, and the request with the oldest key holds the
 * lock. So clients get a lock in the order of their requests. For each lock, a client
 * queues only one request on the server at a time. Further requests for that lock wait
 * within the client.
 * <p>
 * The locks are shared with all clients of the same store. That includes
 * {@code etcdctl lock}, etcd's Lock service, and the package {@code concurrency} of
 * etcd's Go client. For these clients, the prefix is part of the lock's name, as in
 * {@code locks/prices}.
 * <p>
 * A name is any text: {@code a} and {@code a/b} are different locks. Those other clients
 * still exclude holders of the same name, but their requests for {@code a} also wait for
 * {@code a/b}. A plain lock excludes the readers and the writer of a read-write lock with
 * the same name.
 * <p>
 * <b>If this object is a Spring bean</b>, the blocking methods follow the rules of
 * {@code @KvLocked}, except for semaphores with several permits. The lock comes first: a
 * request for a new lock throws an {@code IllegalTransactionStateException} at once if
 * the thread is in a transaction, or if its {@code EntityManager} holds an entity. Code
 * that does not depend on what was read before can use {@link #allowingEarlierReads()}.
 * Within a transaction, a thread can enter a lock that it holds through the annotation or
 * through {@link #lock}.
 * <p>
 * <b>A lost lock of the bean fails the transactions of the thread that has acquired
 * it</b>, which are rolled back with a {@code KvLockLostException} unless they are
 * read-only. For {@link #lock}, that applies until the thread unlocks it. A
 * {@link KvOwnership} belongs to no thread, so it only fails one transaction, and none
 * once it is closed. The transaction manager must be a bean.
 * <p>
 * A call that waits without a limit delays a graceful shutdown, and then fails with a
 * {@code CancellationException}. Holders cannot tell from {@link KvOwnership#isHeld()}
 * that the application is shutting down.
 * <p>
 * This class is thread-safe. {@link #releaseAll()} and {@link #close()} release all locks
 * that were acquired through this object. Closing the client does the same.
 */
public final class KvLocks implements AutoCloseable {

	static {
		Accessor.LOCK_SCOPE.define(KvLocks.class, (locks) -> (scope) -> locks.scope = (LockScope) scope);
		Accessor.LOCK_ENTRIES.define(KvLocks.class, (locks) -> new ThreadEntries(locks, locks.owners));
		Accessor.ACQUIRED_LOCKS.define(KvLocks.class, (locks) -> locks.acquired);
	}

	private static final int MAX_IDLE_LEASES = 8;

	/**
	 * The minimum time that the server gets to grant a free lock, even if the wait time
	 * is shorter.
	 */
	private static final Duration RESPONSE_TIME = Duration.ofSeconds(1);

	/**
	 * A mark, a number of permits or an expiry time can precede the holder in a value.
	 */
	private static final Pattern HOLDER = Pattern.compile("(?:\\S+ )??holder=(.*)", Pattern.DOTALL);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final ClientTracing tracing;

	private final FeatureRegistry features;

	private final String prefix;

	private final String holder;

	private final SessionPool sessions;

	private final KvLockListener listener;

	private final Supplier<CompletableFuture<?>> closeAction;

	private final Resettable reset;

	/**
	 * This client's requests, by lock name and in order of arrival. At most one request
	 * per lock waits in the server's queue. Guarded by itself.
	 */
	private final Map<String, Deque<Contender>> queues;

	private final AcquiredLocks acquired;

	private final LockOwners owners;

	private volatile @Nullable LockScope scope;

	/**
	 * Creates locks with the prefix {@code locks/} and a time to live of 10 seconds.
	 * @param client the client
	 */
	public KvLocks(KvClient client) {
		this(client, "locks/", SessionPool.DEFAULT_TIME_TO_LIVE);
	}

	/**
	 * Creates locks like {@link #KvLocks(KvClient, String, Duration, KvLockListener)},
	 * without a listener.
	 * @param client the client
	 * @param prefix the prefix of the keys
	 * @param timeToLive the time to live of the leases
	 */
	public KvLocks(KvClient client, String prefix, Duration timeToLive) {
		this(client, prefix, timeToLive, new KvLockListener() {
		});
	}

	/**
	 * Creates locks with a prefix. The value of each lock key contains the host name and
	 * the id of this process.
	 * @param client the client
	 * @param prefix the prefix of the keys of all locks, such as {@code locks/}; may be
	 * empty
	 * @param timeToLive how long a lock remains valid after its process has died or was
	 * disconnected from the server; rounded up to seconds, above 0
	 * @param listener notified when locks are acquired and lost
	 */
	public KvLocks(KvClient client, String prefix, Duration timeToLive, KvLockListener listener) {
		this(client, prefix, timeToLive, listener, ProcessIdentity.NAME);
	}

	/**
	 * Creates locks like {@link #KvLocks(KvClient, String, Duration, KvLockListener)},
	 * with a custom name for the holder.
	 * @param client the client
	 * @param prefix the prefix of the keys
	 * @param timeToLive the time to live of the leases
	 * @param listener notified when locks are acquired and lost
	 * @param identity the name of this instance, which the console shows; need not be
	 * unique
	 */
	public KvLocks(KvClient client, String prefix, Duration timeToLive, KvLockListener listener, String identity) {
		this.holder = "holder=" + identity;
		this.listener = listener;
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.scheduler = parts.scheduler();
		this.lifecycle = parts.lifecycle();
		this.tracing = parts.tracing();
		this.features = parts.features();
		this.prefix = prefix;
		this.sessions = new SessionPool(this.writer, parts.leases(), parts.watcher(), this.scheduler, timeToLive,
				MAX_IDLE_LEASES);
		this.acquired = new AcquiredLocks();
		this.owners = new LockOwners(this.scheduler.timer(), this.acquired);
		this.queues = new HashMap<>();
		this.closeAction = this::stop;
		this.reset = new Reset();
		this.lifecycle.closeActions().add(this.closeAction);
		this.lifecycle.resettables().add(this.reset);
	}

	/** Creates a view that shares all state except for the scope. */
	private KvLocks(KvLocks locks, LockScope scope) {
		this.holder = locks.holder;
		this.listener = locks.listener;
		this.reader = locks.reader;
		this.writer = locks.writer;
		this.scheduler = locks.scheduler;
		this.lifecycle = locks.lifecycle;
		this.tracing = locks.tracing;
		this.features = locks.features;
		this.prefix = locks.prefix;
		this.sessions = locks.sessions;
		this.acquired = locks.acquired;
		this.owners = locks.owners;
		this.queues = locks.queues;
		this.closeAction = locks.closeAction;
		this.reset = locks.reset;
		this.scope = scope;
	}

	/**
	 * Returns a view of these locks for code that does not depend on anything that its
	 * thread has read from a database before. It is the equivalent of
	 * {@code @KvLocked(allowEarlierReads = true)}, and only differs from this object if
	 * that is a Spring bean. Does not block.
	 * <p>
	 * <b>The caller takes on three risks.</b> Entities that were loaded earlier keep
	 * their old state. With {@code REPEATABLE READ}, which is MySQL's default, a
	 * transaction keeps reading its old snapshot. And a transaction holds its connection
	 * during the wait, so fewer threads than the pool has connections may wait within
	 * transactions. Otherwise, the holder may find no connection, and all of them stall.
	 * <p>
	 * If a framework begins the transaction, as Spring Batch and JMS listeners do,
	 * acquire the lock through this view in the code that the framework calls. A
	 * {@code @KvLocked} method then enters it again, and its other callers stay
	 * protected.
	 * <p>
	 * A lock that is acquired within a transaction is not released before that
	 * transaction has ended, even if it is closed, and the thread can acquire it again
	 * until then. If it is lost, the transaction is rolled back. A request for a write
	 * lock first releases a read lock that was closed. A method without a wait time
	 * throws a {@code KvLockTimeoutException} after 30 seconds. Within transactions of
	 * several transaction managers, a new lock is still refused.
	 * @return the same locks; the view need not be closed, and closing it closes this
	 * object
	 */
	public KvLocks allowingEarlierReads() {
		LockScope scope = this.scope;
		return (scope != null) ? new KvLocks(this, scope.allowingEarlierReads()) : this;
	}

	/**
	 * Acquires a lock. Waits until it is free, and until the server can be reached.
	 * @param name the name of the lock, not empty
	 * @return the lock; close it to release it
	 * @throws InterruptedException if the thread is interrupted; in that case, the lock
	 * is not acquired
	 */
	public KvOwnership acquire(String name) throws InterruptedException {
		return acquire(lockOf(name));
	}

	/**
	 * Acquires a lock without blocking. Cancelling the future withdraws the request for
	 * the lock.
	 * @param name the name of the lock, not empty
	 * @return the lock; close it to release it. Fails if the server returns an error, or
	 * if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireAsync(String name) {
		return acquireAsync(lockOf(name));
	}

	/**
	 * Acquires a lock if it is free.
	 * @param name the name of the lock, not empty
	 * @return the lock, or {@code null} if it is held or requested by another holder
	 * @throws RuntimeException if the server cannot be reached, or returns an error
	 */
	public @Nullable KvOwnership tryAcquire(String name) {
		return tryAcquire(lockOf(name));
	}

	/**
	 * Acquires a lock, waiting at most the given time. A request that is in flight when
	 * that time elapses can still succeed, so the call can take up to one request timeout
	 * longer.
	 * @param name the name of the lock, not empty
	 * @param wait how long to wait for other holders; 0 or less for no wait
	 * @return the lock, or {@code null} if it was not free in time
	 * @throws InterruptedException if the thread is interrupted; in that case, the lock
	 * is not acquired
	 * @throws RuntimeException if the server cannot be reached in time, has lost its
	 * majority, or returns an error
	 */
	public @Nullable KvOwnership tryAcquire(String name, Duration wait) throws InterruptedException {
		return tryAcquire(lockOf(name), wait);
	}

	/**
	 * Returns a semaphore without sending a request.
	 * @param name the name of the semaphore, not empty
	 * @param permits the maximum number of concurrent holders, above 0; must be the same
	 * for all users of the semaphore
	 * @return the semaphore; objects with the same name are the same semaphore
	 */
	public KvSemaphore semaphore(String name, int permits) {
		Checks.require(permits > 0, "permits", permits, "above 0");
		return new KvSemaphore(this, spec(LockSpec.Kind.PERMIT, name, permits));
	}

	/**
	 * Returns a read-write lock without sending a request.
	 * @param name the name of the lock, not empty
	 * @return the lock; objects with the same name are the same lock
	 */
	public KvReadWriteLock readWriteLock(String name) {
		return new KvReadWriteLock(this, spec(LockSpec.Kind.READ, name, 1), spec(LockSpec.Kind.WRITE, name, 1));
	}

	LockSpec lockOf(String name) {
		return spec(LockSpec.Kind.LOCK, name, 1);
	}

	private LockSpec spec(LockSpec.Kind kind, String name, int permits) {
		String value = switch (kind) {
			case PERMIT -> permits + " " + this.holder;
			case READ, WRITE -> this.holder;
			case LOCK, ELECTION -> QueueRole.marked(this.prefix + name, this.holder);
		};
		return new LockSpec(kind, KeyNames.checkName(name), this.prefix + name, ByteString.copyFromUtf8(value),
				permits);
	}

	KvOwnership acquire(LockSpec spec) throws InterruptedException {
		LockScope limit = scopeOf(spec);
		if (limit == null || !limit.isInTransaction()) {
			return requireNonNull(inScope(spec, () -> request(spec, null)));
		}
		KvOwnership lock = tryAcquire(spec, limit.maxWait());
		if (lock == null) {
			throw limit.timeout(spec.name());
		}
		return lock;
	}

	CompletableFuture<KvOwnership> acquireAsync(LockSpec spec) {
		return join(contender(spec, Wait.ASYNC));
	}

	@Nullable KvOwnership tryAcquire(LockSpec spec) {
		return inScope(spec, () -> requestUninterruptibly(spec, Duration.ZERO));
	}

	@Nullable KvOwnership tryAcquire(LockSpec spec, Duration wait) throws InterruptedException {
		return inScope(spec, () -> request(spec, wait));
	}

	/** Several permits exclude nobody from a row, so no transaction needs them. */
	private @Nullable LockScope scopeOf(LockSpec spec) {
		return (spec.permits() == 1) ? this.scope : null;
	}

	/**
	 * Within a transaction, the thread enters the lock on behalf of that transaction, and
	 * the caller gets a further hold on it.
	 */
	private <E extends Exception> @Nullable KvOwnership inScope(LockSpec spec, LockRequest<E> request) throws E {
		LockScope scope = scopeOf(spec);
		if (scope == null || !scope.isInTransaction()) {
			return request.in(scope, spec.name(), this.acquired::handedOut).send();
		}
		boolean shared = spec.kind() == LockSpec.Kind.READ && this.owners.get(spec.name()) == null;
		LockRequest<E> admitted = () -> {
			if (spec.kind() != LockSpec.Kind.READ) {
				this.owners.releaseUnusedReadLock(spec.name());
			}
			return request.send();
		};
		String entered = shared ? LockOwners.readLock(spec.name()) : spec.name();
		ThreadBoundLock lock = new ThreadBoundLock(this, entered, this.owners, scope);
		if (!lock.enter(admitted.in(scope, spec.name(), this.acquired::handedOut))) {
			return null;
		}
		Hold hold = this.owners.require(entered).ownership().another();
		lock.leave();
		return hold;
	}

	/**
	 * Requests a lock without regard to the scope. A wait of {@code null} has no limit.
	 */
	@Nullable KvOwnership request(LockSpec spec, @Nullable Duration wait) throws InterruptedException {
		return await(contender(spec, Wait.of(wait)), (contender) -> join(contender, wait));
	}

	/** Like {@link #request}, but does not react to interrupts. */
	@Nullable KvOwnership requestUninterruptibly(LockSpec spec, @Nullable Duration wait) {
		Contender contender = contender(spec, Wait.of(wait));
		try {
			return BlockingCall.drive(() -> join(contender, wait)).join();
		}
		catch (CompletionException | CancellationException ex) {
			return nullIfTimedOut(ex);
		}
	}

	private CompletableFuture<KvOwnership> join(Contender contender, @Nullable Duration wait) {
		CompletableFuture<KvOwnership> outcome = join(contender);
		if (wait != null && wait.isPositive()) {
			contender.expireAfter(wait);
		}
		return outcome;
	}

	/**
	 * Acquires the first of some plain locks, and with it the following ones if they are
	 * vacant. A wait time above 0 ends even if the server has not responded.
	 * @return the ownerships of the leading locks; empty if the first was not free in
	 * time
	 */
	List<OwnedKey> acquireInTime(List<LockSpec> specs, Duration wait) throws InterruptedException {
		Contender first = contender(specs.getFirst(), Wait.of(wait));
		first.offer(() -> unrequested(specs.subList(1, specs.size())));
		OwnedKey lock = (OwnedKey) (wait.isPositive() ? awaitInTime(first, wait) : await(first, this::join));
		if (lock == null) {
			return List.of();
		}
		List<OwnedKey> acquired = new ArrayList<>(List.of(lock));
		for (LockSpec spec : first.followers()) {
			Contender follower = contender(spec, Wait.UNLIMITED);
			follower.markStarted();
			synchronized (this.queues) {
				// Requests that have arrived in the meantime wait for this one.
				queueOf(spec).addFirst(follower);
			}
			acquired.add(follower.follow(lock));
		}
		return acquired;
	}

	/**
	 * Returns the leading locks that this client has not requested. The server does not
	 * know of a request that waits here, so taking its lock could overtake it.
	 */
	private List<LockSpec> unrequested(List<LockSpec> specs) {
		synchronized (this.queues) {
			return specs.stream().takeWhile((spec) -> !this.queues.containsKey(spec.name())).toList();
		}
	}

	private @Nullable KvOwnership awaitInTime(Contender request, Duration wait) throws InterruptedException {
		try {
			return await(request, (contender) -> {
				CompletableFuture<KvOwnership> outcome = join(contender);
				contender.unlessDoneAfter(wait, contender::expire);
				contender.unlessDoneAfter((wait.compareTo(RESPONSE_TIME) > 0) ? wait : RESPONSE_TIME,
						() -> outcome.completeExceptionally(new TimeoutException()));
				return outcome;
			});
		}
		catch (RuntimeException ex) {
			if (CallFailures.isUnavailable(ex)) {
				return null;
			}
			throw ex;
		}
	}

	/**
	 * Returns a lock that implements Java's {@link Lock} interface. The lock belongs to a
	 * thread, and is reentrant. If the thread ends without unlocking, the lock is
	 * released. Conditions are not supported. If you need the fencing token, or want to
	 * be notified when the lock is lost, use {@link #acquire} instead.
	 * <p>
	 * {@code lock()} and {@code unlock()} ignore interrupts, and keep the interrupt flag.
	 * {@code unlock()} waits for the server. It throws an
	 * {@link IllegalMonitorStateException} if the thread does not hold the lock.
	 * <p>
	 * If the lock was lost, {@code unlock()} throws a
	 * {@link java.util.ConcurrentModificationException}. The thread gets the same
	 * exception if it tries to reenter the lost lock.
	 * <p>
	 * If the server is unavailable, {@code tryLock} with a timeout above 0 returns
	 * {@code false} after that timeout. However, the server always gets at least one
	 * second to grant a free lock, even if the timeout is shorter.
	 * @param name the name of the lock, not empty
	 * @return the lock; objects with the same name are equal, and are the same lock
	 */
	public Lock lock(String name) {
		return new ThreadBoundLock(this, name, this.owners, this.scope);
	}

	/**
	 * The locks and permits that are held at the moment.
	 * @return a copy, in no particular order
	 */
	public List<KvOwnership> held() {
		return contenders().stream()
			.flatMap((contender) -> Stream.<KvOwnership>ofNullable(contender.ownership()))
			.filter(KvOwnership::isHeld)
			.toList();
	}

	/**
	 * For how long the oldest of the {@link #held()} locks and permits has been held.
	 * @return the time since it was acquired, or zero if nothing is held
	 */
	public Duration oldestHoldAge() {
		return contenders().stream().map(Contender::heldFor).max(Duration::compareTo).orElse(Duration.ZERO);
	}

	/**
	 * Reads who holds a lock and who waits for it, in all clients, with one linearizable
	 * read. A client's further requests, which wait within that client, are not listed.
	 * <p>
	 * A semaphore or a read-write lock can have several holders at the beginning of the
	 * list.
	 * @param name the name of a lock, a read-write lock or a semaphore, not empty
	 * @return the holder, followed by the waiters in order; empty if the lock is free
	 * @throws RuntimeException if the server cannot be reached, or returns an error
	 */
	public List<KvClaim> queue(String name) {
		return Claims.read(this.reader, lockOf(name), (value) -> {
			Matcher named = HOLDER.matcher(value);
			return named.matches() ? named.group(1) : "";
		});
	}

	/**
	 * Cancels the requests that are waiting for a lock, so that their threads can end
	 * when an application shuts down. They fail with a {@link CancellationException}.
	 * Holders keep their locks, and later requests are not affected. Does not block.
	 */
	public void cancelWaiters() {
		contenders().forEach(Contender::cancel);
	}

	/**
	 * Releases all locks. Locks can be acquired again afterwards.
	 * <p>
	 * Each holder is notified that its lock is lost. This method waits up to the request
	 * timeout for the holders' {@link KvOwnership#onLost onLost} actions to finish. A
	 * request that waits for a lock fails with a {@link CancellationException}.
	 */
	public void releaseAll() {
		stop().join();
	}

	/**
	 * Releases all locks like {@link #releaseAll()}, and removes the client's references
	 * to this object. Calling this method is not required if the client is about to be
	 * closed. Do not acquire locks afterwards.
	 */
	@Override
	public void close() {
		releaseAll();
		this.lifecycle.closeActions().remove(this.closeAction);
		this.lifecycle.resettables().remove(this.reset);
	}

	private CompletableFuture<?> stop() {
		// Cancel waiters first, or a waiter could acquire a lock that is revoked below.
		cancelWaiters();
		return this.sessions.endIdleAfter(contenders().stream().map(Contender::stop));
	}

	private List<Contender> contenders() {
		synchronized (this.queues) {
			return this.queues.values().stream().flatMap(Deque::stream).toList();
		}
	}

	private Contender contender(LockSpec spec, Wait wait) {
		this.features.use((spec.kind() == LockSpec.Kind.PERMIT) ? "semaphores" : "locks");
		Contender contender = new Contender(this.reader, this.writer, this.scheduler, this.tracing, this.sessions, spec,
				wait, this::leave);
		observe(contender);
		Futures.onDone(contender.admitted(), (nothing, never) -> startNext(spec.name(), null));
		return contender;
	}

	/** Adds a request to the queue of its lock, and returns its outcome. */
	private CompletableFuture<KvOwnership> join(Contender contender) {
		LockSpec spec = contender.spec();
		boolean taken;
		synchronized (this.queues) {
			Deque<Contender> queue = queueOf(spec);
			taken = spec.kind() == LockSpec.Kind.LOCK && !queue.stream().allMatch(KvLocks::isReleasing);
			queue.add(contender);
		}
		if (taken && !contender.waits()) {
			contender.expire();
		}
		else {
			startNext(spec.name(), contender);
		}
		return contender.outcome();
	}

	private Deque<Contender> queueOf(LockSpec spec) {
		return this.queues.computeIfAbsent(spec.name(), (any) -> new ArrayDeque<>());
	}

	/**
	 * Starts the requests whose turn has come. A request for a plain lock starts when all
	 * earlier requests have ended. Semaphores and read-write locks can have several
	 * holders, so their requests start as soon as no earlier request is waiting. These
	 * requests still wait for any release that is in flight. Otherwise, a permit or lock
	 * that was just released could appear to be held.
	 * @param own the calling thread's request, if any; that thread must not process the
	 * responses to other requests
	 */
	private void startNext(String name, @Nullable Contender own) {
		List<Contender> next = new ArrayList<>();
		synchronized (this.queues) {
			boolean first = true;
			boolean waiting = false;
			for (Contender contender : this.queues.getOrDefault(name, new ArrayDeque<>(0))) {
				if (isReleasing(contender) || (!first && contender.spec().kind() == LockSpec.Kind.LOCK)) {
					break;
				}
				if (!waiting || !contender.waits()) {
					next.add(contender);
				}
				first = false;
				waiting |= contender.waits() && !contender.admitted().isDone();
			}
		}
		for (Contender contender : next) {
			if (contender.equals(own)) {
				contender.start();
			}
			else {
				contender.startFromOutside();
			}
		}
	}

	private void observe(Contender contender) {
		KvTimer timer = this.scheduler.timer();
		long begin = timer.nanoTime();
		Futures.onDone(contender.outcome(), (ownership, refusal) -> {
			if (ownership != null) {
				this.listener.onAcquired(ownership.name(), Duration.ofNanos(timer.nanoTime() - begin));
				ownership.onLost(() -> this.listener.onLost(ownership.name()));
			}
		});
	}

	/**
	 * Whether the request has failed or its lock was closed, so that it is only waiting
	 * for the server to confirm the release.
	 */
	private static boolean isReleasing(Contender contender) {
		OwnedKey ownership = contender.ownership();
		return contender.outcome().isDone() && (ownership == null || ownership.isClosed());
	}

	private void leave(Contender contender) {
		String name = contender.spec().name();
		synchronized (this.queues) {
			Deque<Contender> queue = this.queues.get(name);
			if (queue == null || !queue.remove(contender)) {
				return;
			}
			if (queue.isEmpty()) {
				this.queues.remove(name);
			}
		}
		contender.left().complete(null);
		startNext(name, null);
	}

	private static @Nullable KvOwnership await(Contender contender,
			Function<Contender, CompletableFuture<KvOwnership>> join) throws InterruptedException {
		try {
			return BlockingCall.drive(() -> join.apply(contender)).get();
		}
		catch (InterruptedException ex) {
			contender.leave();
			throw ex;
		}
		catch (ExecutionException | CancellationException ex) {
			return nullIfTimedOut(ex);
		}
	}

	/** Returns {@code null} if the lock was not free, and throws any other failure. */
	private static @Nullable KvOwnership nullIfTimedOut(Exception ex) {
		if (ex.getCause() instanceof TimeoutException) {
			return null;
		}
		// A future wraps its cancellation in another one, whose message is "get" or
		// "join".
		throw (ex.getCause() instanceof CancellationException cancelled) ? cancelled : Futures.unwrap(ex);
	}

	/**
	 * Resets the locks between tests. Unlike {@link #releaseAll()}, it does not cancel
	 * pending requests for locks that are free.
	 */
	private final class Reset implements Resettable {

		@Override
		public CompletableFuture<?> cancelWaiters() {
			Set<String> taken = new HashSet<>();
			List<CompletableFuture<?>> outcomes = new ArrayList<>();
			for (Contender contender : contenders()) {
				if (!isReleasing(contender)) {
					boolean first = taken.add(contender.spec().name());
					contender.reset(!first && contender.spec().kind() == LockSpec.Kind.LOCK);
					outcomes.add(contender.outcome());
				}
			}
			return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
				.exceptionally((cancelled) -> null);
		}

		@Override
		public CompletableFuture<?> revokeAll() {
			// Forget only the calling thread's locks, since that thread runs the next
			// test. Other threads must still find out that their locks are lost.
			KvLocks.this.owners.removeAll();
			return KvLocks.this.sessions.endIdleAfter(contenders().stream()
				.filter((contender) -> contender.outcome().isDone())
				.map((contender) -> CompletableFuture.allOf(contender.stop(), contender.left())));
		}

	}

}

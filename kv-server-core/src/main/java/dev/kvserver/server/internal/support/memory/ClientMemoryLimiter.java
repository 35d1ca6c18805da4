package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

import dev.kvserver.server.internal.support.metrics.LogLimit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * Limits the memory that the clients of a port can make the server retain indefinitely:
 * connections, streams, their requests, and watchers. Each connection and stream has a
 * {@link MemoryAccount}.
 * <p>
 * Waiting does not free this memory, and rejecting new clients would let one client lock
 * out all others. Instead, if the sum exceeds the limit, owners (connections and streams)
 * are evicted until a sixteenth of the limit is free. The limiter picks the addresses
 * that retain the most memory, then connections from these addresses, and then streams of
 * these connections ({@link EvictionCandidate}). While a login is required,
 * unauthenticated owners may use a quarter of the limit together, and are evicted in the
 * same way if they exceed it.
 * <p>
 * Thread-safe. Each event loop has its own counters, and only updates the shared totals
 * once the change exceeds a threshold.
 */
public final class ClientMemoryLimiter {

	private static final Logger logger = LoggerFactory.getLogger(ClientMemoryLimiter.class);

	private final Share all;

	private final Share unauthenticatedShare;

	private final long stepBytes;

	private final int maxConnections;

	private final BooleanSupplier loginRequired;

	private final LogLimit warnings = new LogLimit(1, System::nanoTime);

	/** The connections that were not chosen to be closed. Guarded by this. */
	private final Map<MemoryAccount, Connection> connections = new HashMap<>();

	/** Guarded by this. */
	private long lastNumber;

	/**
	 * Creates the limit.
	 * @param maxBytes the memory for all owners, above 0
	 * @param maxConnections the maximum number of connections, 0 for no limit
	 * @param loginRequired whether callers need a login now; called on any thread
	 */
	public ClientMemoryLimiter(long maxBytes, int maxConnections, BooleanSupplier loginRequired) {
		this.all = new Share(maxBytes, false);
		this.unauthenticatedShare = new Share(maxBytes / 4, true);
		this.stepBytes = maxBytes / 1024;
		this.maxConnections = (maxConnections > 0) ? maxConnections : Integer.MAX_VALUE;
		this.loginRequired = loginRequired;
	}

	/**
	 * Creates the counters of an event loop.
	 * @param executor runs tasks on the loop
	 * @param inEventLoop whether the calling thread is the loop
	 * @return the counters, for all connections of the loop
	 */
	public Loop newLoop(Executor executor, BooleanSupplier inEventLoop) {
		return new Loop(executor, inEventLoop);
	}

	/**
	 * Returns the memory that all connections and streams retain.
	 * @return bytes; may be off by up to a thousandth of the limit per event loop
	 */
	public long bytes() {
		return this.all.bytes.get();
	}

	/**
	 * Returns the maximum number of connections.
	 * @return the number, above 0
	 */
	public int maxConnections() {
		return this.maxConnections;
	}

	/** At the connection limit, evicts unauthenticated connections to make room. */
	private synchronized @Nullable MemoryAccount add(Loop loop, Object address, MemoryAccount.Owner owner) {
		if (this.connections.size() >= this.maxConnections) {
			List<EvictionCandidate> chosen = choose((each) -> each.account.isLoggedIn() ? 0 : 2);
			if (chosen.isEmpty()) {
				return null;
			}
			warn("The limit of " + this.maxConnections + " connections is reached", chosen.get(0));
			for (EvictionCandidate each : chosen.subList(0, Math.min(chosen.size(), 1 + this.maxConnections / 64))) {
				order(requireNonNull(this.connections.remove(each.account())).loop, each.account().bytes(false),
						this.all, each.account()::evict);
			}
		}
		MemoryAccount account = new MemoryAccount(loop, null, ++this.lastNumber, owner);
		account.touch(System.nanoTime());
		this.connections.put(account, new Connection(account, loop, address));
		return account;
	}

	/** Chooses among the connections with a size above 0. Under the lock. */
	private List<EvictionCandidate> choose(ToLongFunction<Connection> size) {
		Map<Object, Address> addresses = new HashMap<>();
		for (Connection each : this.connections.values()) {
			long bytes = size.applyAsLong(each);
			if (bytes > 0) {
				Address address = addresses.computeIfAbsent(each.address, (absent) -> new Address());
				address.candidates.add(each.account.candidate(bytes));
				address.bytes += bytes;
			}
		}
		List<EvictionCandidate> candidates = new ArrayList<>();
		for (Address each : EvictionCandidate.large(addresses.values(), (address) -> address.bytes)) {
			candidates.addAll(each.candidates);
		}
		return EvictionCandidate.choose(candidates);
	}

	private boolean isExceeded(Share share) {
		return share.bytes.get() - share.ordered.get() > share.maxBytes
				&& (!share.unauthenticatedOnly || this.loginRequired.getAsBoolean());
	}

	/** Orders event loops to evict, until enough memory is about to be released. */
	private synchronized void requestEvictions(Share share) {
		long excess = share.bytes.get() - share.ordered.get() - share.maxBytes + share.maxBytes / 16;
		while (isExceeded(share)) {
			List<EvictionCandidate> chosen = choose(
					(each) -> each.account.bytes(share.unauthenticatedOnly) - each.ordered.get());
			if (chosen.isEmpty()) {
				return;
			}
			warn(describeExcess(share), chosen.get(0));
			for (int i = 0; i < chosen.size() && excess > 0; i++) {
				long bytes = Math.min(excess, chosen.get(i).bytes());
				excess -= bytes;
				evictStreams(requireNonNull(this.connections.get(chosen.get(i).account())), bytes, share);
			}
			if (excess <= 0) {
				return;
			}
		}
	}

	private static String describeExcess(Share share) {
		String excess = "keep more than %d MB in open connections, calls and watchers".formatted(share.maxBytes >> 20);
		return share.unauthenticatedOnly
				? "Clients that have not logged in yet " + excess + ". This is to be expected when many clients "
						+ "connect at once, such as after a restart, and etcd's clients then try again"
				: "Clients " + excess;
	}

	private void evictStreams(Connection connection, long bytes, Share share) {
		long target = connection.account.bytes(share.unauthenticatedOnly) - connection.ordered.addAndGet(bytes);
		order(connection.loop, bytes, share, () -> {
			try {
				// Calls may have ended since the eviction was scheduled.
				long left = connection.account.bytes(share.unauthenticatedOnly) - target;
				connection.account.evictStreams(Math.min(bytes, left), share.unauthenticatedOnly);
			}
			finally {
				connection.ordered.addAndGet(-bytes);
			}
		});
	}

	/**
	 * Schedules an eviction, and counts its bytes as pending so that no one else is
	 * evicted for them. Bytes of unauthenticated callers count toward both limits.
	 */
	private void order(Loop loop, long bytes, Share share, Runnable eviction) {
		List<Share> shares = share.unauthenticatedOnly ? List.of(share, this.all) : List.of(share);
		shares.forEach((each) -> each.ordered.addAndGet(bytes));
		loop.order(() -> {
			try {
				eviction.run();
			}
			finally {
				loop.report();
				shares.forEach((each) -> each.ordered.addAndGet(-bytes));
			}
		});
	}

	private void warn(String what, EvictionCandidate first) {
		if (this.warnings.admit() >= 0) {
			logger.warn("{}. Some are ended, first those from {}", what,
					requireNonNull(this.connections.get(first.account())).address);
		}
	}

	/** The counters of an event loop. Confined to it, unless stated otherwise. */
	public final class Loop {

		private final Executor executor;

		private final BooleanSupplier inEventLoop;

		/** The evictions that this loop has to run. Any loop can add to them. */
		private final Queue<Runnable> orders = new ConcurrentLinkedQueue<>();

		/* Changes that were not added to the shared totals yet. */
		private long allBytes;

		private long unauthenticatedBytes;

		/** Whether a sum has exceeded its limit. */
		private boolean exceeded;

		private boolean evicting;

		private Loop(Executor executor, BooleanSupplier inEventLoop) {
			this.executor = executor;
			this.inEventLoop = inEventLoop;
		}

		/**
		 * Counts a new connection.
		 * @param address the host of the client; equal for all connections from the same
		 * host
		 * @param owner closes the connection
		 * @return its account, which has to be closed; {@code null} if there are too many
		 * connections, and all of them have a login
		 */
		public @Nullable MemoryAccount connect(Object address, MemoryAccount.Owner owner) {
			return add(this, address, owner);
		}

		void remove(MemoryAccount connection) {
			synchronized (ClientMemoryLimiter.this) {
				ClientMemoryLimiter.this.connections.remove(connection);
			}
			report();
		}

		void count(long all, long unauthenticatedShare) {
			this.allBytes += all;
			this.unauthenticatedBytes += unauthenticatedShare;
			if (Math.max(Math.abs(this.allBytes),
					Math.abs(this.unauthenticatedBytes)) <= ClientMemoryLimiter.this.stepBytes) {
				return;
			}
			report();
			if (!this.exceeded && (isExceeded(ClientMemoryLimiter.this.all)
					|| isExceeded(ClientMemoryLimiter.this.unauthenticatedShare))) {
				this.exceeded = true;
				execute(this::evictIfNeeded);
			}
		}

		private void report() {
			ClientMemoryLimiter.this.all.bytes.addAndGet(this.allBytes);
			ClientMemoryLimiter.this.unauthenticatedShare.bytes.addAndGet(this.unauthenticatedBytes);
			this.allBytes = 0;
			this.unauthenticatedBytes = 0;
		}

		void evictIfNeeded() {
			if (this.evicting || (!this.exceeded && this.orders.isEmpty())) {
				return;
			}
			this.evicting = true;
			try {
				// Evict unauthenticated callers first, so that they never displace users.
				evict(ClientMemoryLimiter.this.unauthenticatedShare);
				evict(ClientMemoryLimiter.this.all);
			}
			finally {
				this.exceeded = false;
				this.evicting = false;
			}
		}

		private void evict(Share share) {
			report();
			if (isExceeded(share)) {
				requestEvictions(share);
			}
			for (Runnable order = this.orders.poll(); order != null; order = this.orders.poll()) {
				order.run();
			}
		}

		/** Any thread. */
		private void order(Runnable eviction) {
			this.orders.add(eviction);
			execute(this::evictIfNeeded);
		}

		/** Any thread. */
		void execute(Runnable task) {
			try {
				this.executor.execute(task);
			}
			catch (RejectedExecutionException ex) {
				logger.debug("A task was dropped because the port is closed", ex);
			}
		}

		/** Any thread. */
		boolean inEventLoop() {
			return this.inEventLoop.getAsBoolean();
		}

		MemoryBudget bodyBudget(boolean unauthenticated) {
			return (unauthenticated ? ClientMemoryLimiter.this.unauthenticatedShare
					: ClientMemoryLimiter.this.all).bodies;
		}

		boolean isLoginRequired() {
			return ClientMemoryLimiter.this.loginRequired.getAsBoolean();
		}

	}

	/**
	 * A limit and its current usage.
	 */
	private static final class Share {

		private final long maxBytes;

		/** Whether only owners without a login count. */
		private final boolean unauthenticatedOnly;

		/** The memory in use. */
		private final AtomicLong bytes = new AtomicLong();

		/** The memory in use that scheduled evictions will release. */
		private final AtomicLong ordered = new AtomicLong();

		/** The part of the limit that large HTTP bodies can reserve. */
		private final MemoryBudget bodies;

		Share(long maxBytes, boolean unauthenticatedOnly) {
			this.maxBytes = maxBytes;
			this.unauthenticatedOnly = unauthenticatedOnly;
			this.bodies = new MemoryBudget(Math.max(1, maxBytes / 4));
		}

	}

	/**
	 * An open connection.
	 */
	private static final class Connection {

		/** The memory that the connection retains. */
		private final MemoryAccount account;

		/** Its event loop. */
		private final Loop loop;

		/** The host of its client. */
		private final Object address;

		/** The memory that its scheduled evictions will release. */
		private final AtomicLong ordered = new AtomicLong();

		Connection(MemoryAccount account, Loop loop, Object address) {
			this.account = account;
			this.loop = loop;
			this.address = address;
		}

	}

	/** The connections of one host. */
	private static final class Address {

		private final List<EvictionCandidate> candidates = new ArrayList<>();

		private long bytes;

	}

}

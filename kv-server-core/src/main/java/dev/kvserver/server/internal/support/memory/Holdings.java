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
 * Limits what the clients of a port can make the server keep for any time: connections,
 * streams, their requests, and watchers. Each connection and stream has a
 * {@link Holding}.
 * <p>
 * Waiting does not release such memory, and refusing new clients would let one holder
 * lock out all others. So nothing is refused. If the sum exceeds the limit, holders are
 * evicted until a sixteenth is free: among the addresses that keep most, connections are
 * chosen, and within these, streams ({@link Candidate}). While a login is required,
 * holders without one have a quarter of the limit, and are evicted in the same way above
 * that.
 * <p>
 * Thread-safe. Each event loop counts for itself, and only adds larger changes to the
 * sums.
 */
public final class Holdings {

	private static final Logger logger = LoggerFactory.getLogger(Holdings.class);

	private final Share all;

	private final Share strangers;

	private final long stepBytes;

	private final int connectionsMax;

	private final BooleanSupplier loginRequired;

	private final LogLimit warnings = new LogLimit(1, System::nanoTime);

	/** The connections that were not chosen to be closed. Guarded by this. */
	private final Map<Holding, Connection> connections = new HashMap<>();

	/** Guarded by this. */
	private long lastNumber;

	/**
	 * Creates the limit.
	 * @param bytesMax the memory for all holders, above 0
	 * @param connectionsMax the maximum number of connections, 0 for no limit
	 * @param loginRequired whether callers need a login now; called on any thread
	 */
	public Holdings(long bytesMax, int connectionsMax, BooleanSupplier loginRequired) {
		this.all = new Share(bytesMax, false);
		this.strangers = new Share(bytesMax / 4, true);
		this.stepBytes = bytesMax / 1024;
		this.connectionsMax = (connectionsMax > 0) ? connectionsMax : Integer.MAX_VALUE;
		this.loginRequired = loginRequired;
	}

	/**
	 * Creates the counters of an event loop.
	 * @param executor runs tasks on the loop
	 * @param ownThread whether the calling thread is the loop
	 * @return the counters, for all connections of the loop
	 */
	public Loop newLoop(Executor executor, BooleanSupplier ownThread) {
		return new Loop(executor, ownThread);
	}

	/**
	 * Returns the memory that all connections and streams retain.
	 * @return bytes; each event loop may be ahead by a thousandth of the limit
	 */
	public long bytes() {
		return this.all.bytes.get();
	}

	/**
	 * Returns the maximum number of connections.
	 * @return the number, above 0
	 */
	public int connectionsMax() {
		return this.connectionsMax;
	}

	/** At the limit, connections without a login make room for new ones. */
	private synchronized @Nullable Holding add(Loop loop, Object address, Holding.Holder holder) {
		if (this.connections.size() >= this.connectionsMax) {
			List<Candidate> chosen = choose((each) -> each.holding.isLoggedIn() ? 0 : 2);
			if (chosen.isEmpty()) {
				return null;
			}
			warn("The limit of " + this.connectionsMax + " connections is reached", chosen.get(0));
			for (Candidate each : chosen.subList(0, Math.min(chosen.size(), 1 + this.connectionsMax / 64))) {
				order(requireNonNull(this.connections.remove(each.holding())).loop, each.holding().bytes(false),
						this.all, each.holding()::evict);
			}
		}
		Holding holding = new Holding(loop, null, ++this.lastNumber, holder);
		holding.touch(System.nanoTime());
		this.connections.put(holding, new Connection(holding, loop, address));
		return holding;
	}

	/** Chooses among the connections with a size above 0. Under the lock. */
	private List<Candidate> choose(ToLongFunction<Connection> size) {
		Map<Object, Address> addresses = new HashMap<>();
		for (Connection each : this.connections.values()) {
			long bytes = size.applyAsLong(each);
			if (bytes > 0) {
				Address address = addresses.computeIfAbsent(each.address, (absent) -> new Address());
				address.candidates.add(each.holding.candidate(bytes));
				address.bytes += bytes;
			}
		}
		List<Candidate> candidates = new ArrayList<>();
		for (Address each : Candidate.large(addresses.values(), (address) -> address.bytes)) {
			candidates.addAll(each.candidates);
		}
		return Candidate.choose(candidates);
	}

	private boolean isExceeded(Share share) {
		return share.bytes.get() - share.ordered.get() > share.bytesMax
				&& (!share.ofStrangers || this.loginRequired.getAsBoolean());
	}

	/** Orders event loops to evict, until enough memory is about to be released. */
	private synchronized void relieve(Share share) {
		long excess = share.bytes.get() - share.ordered.get() - share.bytesMax + share.bytesMax / 16;
		while (isExceeded(share)) {
			List<Candidate> chosen = choose((each) -> each.holding.bytes(share.ofStrangers) - each.ordered.get());
			if (chosen.isEmpty()) {
				return;
			}
			warn("Clients%s keep more than %d MB in open connections, calls and watchers"
				.formatted(share.ofStrangers ? " without a login" : "", share.bytesMax >> 20), chosen.get(0));
			for (int i = 0; i < chosen.size() && excess > 0; i++) {
				long bytes = Math.min(excess, chosen.get(i).bytes());
				excess -= bytes;
				shed(requireNonNull(this.connections.get(chosen.get(i).holding())), bytes, share);
			}
			if (excess <= 0) {
				return;
			}
		}
	}

	private void shed(Connection connection, long bytes, Share share) {
		long target = connection.holding.bytes(share.ofStrangers) - connection.ordered.addAndGet(bytes);
		order(connection.loop, bytes, share, () -> {
			try {
				// Calls may have ended meanwhile.
				long left = connection.holding.bytes(share.ofStrangers) - target;
				connection.holding.shed(Math.min(bytes, left), share.ofStrangers);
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
		List<Share> shares = share.ofStrangers ? List.of(share, this.all) : List.of(share);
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

	private void warn(String what, Candidate first) {
		if (this.warnings.admit() >= 0) {
			logger.warn("{}. Some are ended, first those from {}", what,
					requireNonNull(this.connections.get(first.holding())).address);
		}
	}

	/** The counters of an event loop. Confined to it, unless stated otherwise. */
	public final class Loop {

		private final Executor executor;

		private final BooleanSupplier ownThread;

		/** Evictions that any loop has ordered. */
		private final Queue<Runnable> orders = new ConcurrentLinkedQueue<>();

		/* What was not added to the sums yet. */
		private long allBytes;

		private long strangerBytes;

		/** Whether a sum has exceeded its limit. */
		private boolean exceeded;

		private boolean evicting;

		private Loop(Executor executor, BooleanSupplier ownThread) {
			this.executor = executor;
			this.ownThread = ownThread;
		}

		/**
		 * Counts a new connection.
		 * @param address the host of the client; equal for connections of the same one
		 * @param holder closes the connection
		 * @return its holding, which has to be closed; {@code null} if there are too many
		 * connections, and all of them have a login
		 */
		public @Nullable Holding connect(Object address, Holding.Holder holder) {
			return add(this, address, holder);
		}

		void remove(Holding connection) {
			synchronized (Holdings.this) {
				Holdings.this.connections.remove(connection);
			}
			report();
		}

		void count(long all, long strangers) {
			this.allBytes += all;
			this.strangerBytes += strangers;
			if (Math.max(Math.abs(this.allBytes), Math.abs(this.strangerBytes)) <= Holdings.this.stepBytes) {
				return;
			}
			report();
			if (!this.exceeded && (isExceeded(Holdings.this.all) || isExceeded(Holdings.this.strangers))) {
				this.exceeded = true;
				execute(this::evictIfNeeded);
			}
		}

		private void report() {
			Holdings.this.all.bytes.addAndGet(this.allBytes);
			Holdings.this.strangers.bytes.addAndGet(this.strangerBytes);
			this.allBytes = 0;
			this.strangerBytes = 0;
		}

		void evictIfNeeded() {
			if (this.evicting || (!this.exceeded && this.orders.isEmpty())) {
				return;
			}
			this.evicting = true;
			try {
				// Evict unauthenticated callers first, so that they never displace users.
				evict(Holdings.this.strangers);
				evict(Holdings.this.all);
			}
			finally {
				this.exceeded = false;
				this.evicting = false;
			}
		}

		private void evict(Share share) {
			report();
			if (isExceeded(share)) {
				relieve(share);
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
		boolean isOwnThread() {
			return this.ownThread.getAsBoolean();
		}

		MemoryBudget bodyBudget(boolean stranger) {
			return (stranger ? Holdings.this.strangers : Holdings.this.all).bodies;
		}

		boolean isLoginRequired() {
			return Holdings.this.loginRequired.getAsBoolean();
		}

	}

	/**
	 * A limit and its use.
	 *
	 * @param bytesMax the limit
	 * @param ofStrangers whether only holders without a login count
	 * @param bytes the memory in use
	 * @param ordered the part of it that event loops were ordered to release
	 * @param bodies the part of the limit that large HTTP bodies can reserve
	 */
	private record Share(long bytesMax, boolean ofStrangers, AtomicLong bytes, AtomicLong ordered,
			MemoryBudget bodies) {

		Share(long bytesMax, boolean ofStrangers) {
			this(bytesMax, ofStrangers, new AtomicLong(), new AtomicLong(),
					new MemoryBudget(Math.max(1, bytesMax / 4)));
		}

	}

	/**
	 * An open connection.
	 *
	 * @param holding what it keeps
	 * @param loop its event loop
	 * @param address the host of its client
	 * @param ordered the memory that it was ordered to release
	 */
	private record Connection(Holding holding, Loop loop, Object address, AtomicLong ordered) {

		Connection(Holding holding, Loop loop, Object address) {
			this(holding, loop, address, new AtomicLong());
		}

	}

	/** The connections of one host. */
	private static final class Address {

		private final List<Candidate> candidates = new ArrayList<>();

		private long bytes;

	}

}

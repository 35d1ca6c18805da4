package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * What the server keeps for one connection, or for one stream of a connection. It is
 * counted in {@link Holdings} until it is closed, and its holder is evicted if clients
 * keep too much.
 * <p>
 * Confined to the connection's event loop, unless stated otherwise. Counting changes only
 * fields of that loop. Other loops read those of a connection without synchronization to
 * choose whom to evict, for which old values are good enough.
 */
public final class Holding {

	/** From this size on, G1 may allocate an array as a humongous object. */
	private static final int LARGE_ARRAY_BYTES = 512 << 10;

	private final Holdings.Loop loop;

	/** The holding of the connection; {@code null} if this is one. */
	private final @Nullable Holding parent;

	/**
	 * Dropped at the end, since queues of the server can reference the holding for
	 * longer.
	 */
	private @Nullable Holder holder;

	/** Higher for younger holdings of the same parent. */
	private final long number;

	/* The streams of a connection, as a linked list. */
	private @Nullable Holding first;

	private @Nullable Holding previous;

	private @Nullable Holding next;

	private long keptBytes;

	private long transitBytes;

	/** Kept for this holding and its streams. */
	private long allBytes;

	/**
	 * The retained and in-transit bytes of unauthenticated calls, including streams.
	 */
	private long strangerBytes;

	private long activeNanos;

	/** Volatile, since calls can start on other threads. */
	private volatile boolean loggedIn;

	private boolean closed;

	Holding(Holdings.Loop loop, @Nullable Holding parent, long number, Holder holder) {
		this.loop = loop;
		this.parent = parent;
		this.number = number;
		this.holder = holder;
	}

	/**
	 * Returns the memory of an array. A large one can leave half of its regions unused.
	 * @param length its length in bytes
	 * @return the number of bytes on the heap, at most
	 */
	public static long arrayBytes(long length) {
		return (length < LARGE_ARRAY_BYTES) ? length : 2 * length;
	}

	/**
	 * Creates the holding of a stream of this connection. It is not counted before
	 * {@link #open()}.
	 * @param id the id of the stream, higher for younger ones
	 * @param stream ends the stream
	 * @return the holding
	 */
	public Holding newStream(int id, Holder stream) {
		return new Holding(this.loop, this, id, stream);
	}

	/** Adds a stream to those that can be evicted. */
	public void open() {
		Holding connection = requireNonNull(this.parent);
		this.activeNanos = connection.activeNanos;
		this.next = connection.first;
		if (this.next != null) {
			this.next.previous = this;
		}
		connection.first = this;
	}

	/**
	 * Counts memory that the client can make the server keep for any time. Any thread;
	 * ignored after {@link #close()}. Never evicts before it returns.
	 * @param bytes the additional memory, negative if some was released
	 */
	public void keep(long bytes) {
		if (!this.loop.isOwnThread()) {
			this.loop.execute(() -> keep(bytes));
		}
		else if (bytes != 0 && !this.closed) {
			this.keptBytes += bytes;
			count(bytes, this.loggedIn ? 0 : bytes);
		}
	}

	/**
	 * Records memory that the {@link MemoryBudget} counts. If the caller is not
	 * authenticated, it also counts toward the limit for unauthenticated callers.
	 * @param bytes the additional memory, negative if some was released
	 */
	public void inTransit(long bytes) {
		if (!this.loggedIn && !this.closed) {
			this.transitBytes += bytes;
			count(0, bytes);
		}
	}

	private void count(long all, long strangers) {
		this.allBytes += all;
		this.strangerBytes += strangers;
		if (this.parent != null) {
			this.parent.allBytes += all;
			this.parent.strangerBytes += strangers;
		}
		this.loop.count(all, strangers);
	}

	/**
	 * Marks the caller as authenticated. This also applies to its connection, but not to
	 * the other streams of that connection. Any thread.
	 */
	public void logIn() {
		if (!this.loop.isOwnThread()) {
			this.loop.execute(this::logIn);
		}
		else if (!this.loggedIn && !this.closed) {
			count(0, -this.keptBytes - this.transitBytes);
			this.loggedIn = true;
			if (this.parent != null) {
				this.parent.logIn();
			}
		}
	}

	/**
	 * Runs a task on the connection's event loop, after those that this thread has
	 * submitted. Any thread. The task is dropped if the port is closed.
	 */
	public void afterSubmitted(Runnable task) {
		this.loop.execute(task);
	}

	/** Whether {@link #logIn()} has taken effect. Any thread. */
	public boolean isLoggedIn() {
		return this.loggedIn;
	}

	/** Whether a login is required, and the caller has none. Any thread. */
	public boolean isStranger() {
		return !this.loggedIn && this.loop.isLoginRequired();
	}

	/**
	 * The budget that large HTTP bodies of this caller wait for. It is a part of the
	 * limit for holders, so they must also be counted with {@link #keep}.
	 */
	public MemoryBudget bodyBudget() {
		return this.loop.bodyBudget(isStranger());
	}

	/**
	 * Notes that the client has sent or received data.
	 * @param nanos the value of {@code System.nanoTime()}
	 */
	public void touch(long nanos) {
		this.activeNanos = nanos;
	}

	/**
	 * Evicts holders of this event loop if clients keep too much. Called between two
	 * frames or requests, since a client can send many before the loop runs its tasks.
	 */
	public void evictIfNeeded() {
		this.loop.evictIfNeeded();
	}

	/**
	 * Stops counting, also for the streams of a connection. Has no effect if called
	 * again.
	 */
	public void close() {
		if (this.closed) {
			return;
		}
		this.closed = true;
		this.holder = null;
		while (this.first != null) {
			this.first.close();
		}
		count(-this.allBytes, -this.strangerBytes);
		if (this.parent == null) {
			this.loop.remove(this);
		}
		else {
			unlink(this.parent);
		}
	}

	private void unlink(Holding connection) {
		if (this.previous != null) {
			this.previous.next = this.next;
		}
		else if (connection.first == this) {
			connection.first = this.next;
		}
		if (this.next != null) {
			this.next.previous = this.previous;
		}
		this.previous = null;
		this.next = null;
	}

	/** The memory including all streams, optionally only of unauthenticated callers. */
	long bytes(boolean strangers) {
		return strangers ? this.strangerBytes : this.allBytes;
	}

	Candidate candidate(long bytes) {
		return new Candidate(this, bytes, this.number, this.activeNanos);
	}

	/**
	 * Releases memory of a connection by evicting streams. The connection is only closed
	 * if it needs more memory than they do, since other clients may share it.
	 */
	void shed(long bytes, boolean strangers) {
		long target = Math.max(0, bytes(strangers) - bytes);
		while (!this.closed && bytes(strangers) > target) {
			List<Candidate> streams = new ArrayList<>();
			long streamBytes = 0;
			for (Holding each = this.first; each != null; each = each.next) {
				if (each.bytes(strangers) > 0) {
					streams.add(each.candidate(each.bytes(strangers)));
					streamBytes += each.bytes(strangers);
				}
			}
			if (2 * streamBytes <= bytes(strangers)) {
				evict();
			}
			for (Candidate stream : Candidate.choose(streams)) {
				if (bytes(strangers) > target) {
					stream.holding().evict();
				}
			}
		}
	}

	/** Ends the connection or the stream, unless it has ended. */
	public void evict() {
		Holder evicted = this.holder;
		if (evicted != null) {
			close();
			evicted.evict();
		}
	}

	/** A connection or a stream. */
	@FunctionalInterface
	public interface Holder {

		/** Closes the connection or stream and releases its memory, on its event loop. */
		void evict();

	}

}

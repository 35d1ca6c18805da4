package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * What the server keeps for one connection, or for one stream of a connection. It is
 * counted in {@link ClientMemoryLimiter} until it is closed, and its owner is evicted if
 * clients keep too much.
 * <p>
 * Confined to the connection's event loop, unless stated otherwise. Counting changes only
 * fields of that loop. Other loops read those of a connection without synchronization to
 * choose whom to evict, for which old values are good enough.
 */
public final class MemoryAccount {

	/** From this size on, G1 may allocate an array as a humongous object. */
	private static final int LARGE_ARRAY_BYTES = 512 << 10;

	private final ClientMemoryLimiter.Loop loop;

	/** The account of the connection; {@code null} if this is one. */
	private final @Nullable MemoryAccount parent;

	/**
	 * Dropped at the end, since queues of the server can reference the account for
	 * longer.
	 */
	private @Nullable Owner owner;

	/** Higher for younger accounts of the same parent. */
	private final long number;

	/* The streams of a connection, as a linked list. */
	private @Nullable MemoryAccount first;

	private @Nullable MemoryAccount previous;

	private @Nullable MemoryAccount next;

	private long keptBytes;

	private long transitBytes;

	/** Kept for this account and its streams. */
	private long allBytes;

	/**
	 * The retained and in-transit bytes of unauthenticated calls, including streams.
	 */
	private long unauthenticatedBytes;

	private long activeNanos;

	/** Volatile, since calls can start on other threads. */
	private volatile boolean loggedIn;

	private boolean closed;

	MemoryAccount(ClientMemoryLimiter.Loop loop, @Nullable MemoryAccount parent, long number, Owner owner) {
		this.loop = loop;
		this.parent = parent;
		this.number = number;
		this.owner = owner;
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
	 * Creates the account of a stream of this connection. It is not counted before
	 * {@link #open()}.
	 * @param id the id of the stream, higher for younger ones
	 * @param stream ends the stream
	 * @return the account
	 */
	public MemoryAccount newStream(int id, Owner stream) {
		return new MemoryAccount(this.loop, this, id, stream);
	}

	/** Adds a stream to those that can be evicted. */
	public void open() {
		MemoryAccount connection = requireNonNull(this.parent);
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
		if (!this.loop.inEventLoop()) {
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

	private void count(long all, long unauthenticatedShare) {
		this.allBytes += all;
		this.unauthenticatedBytes += unauthenticatedShare;
		if (this.parent != null) {
			this.parent.allBytes += all;
			this.parent.unauthenticatedBytes += unauthenticatedShare;
		}
		this.loop.count(all, unauthenticatedShare);
	}

	/**
	 * Marks the caller as authenticated. This also applies to its connection, but not to
	 * the other streams of that connection. Any thread.
	 */
	public void logIn() {
		if (!this.loop.inEventLoop()) {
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
	public boolean isUnauthenticated() {
		return !this.loggedIn && this.loop.isLoginRequired();
	}

	/**
	 * The budget that large HTTP bodies of this caller wait for. It is a part of the
	 * limit for owners, so they must also be counted with {@link #keep}.
	 */
	public MemoryBudget bodyBudget() {
		return this.loop.bodyBudget(isUnauthenticated());
	}

	/**
	 * Notes that the client has sent or received data.
	 * @param nanos the value of {@code System.nanoTime()}
	 */
	public void touch(long nanos) {
		this.activeNanos = nanos;
	}

	/**
	 * Evicts owners of this event loop if clients keep too much. Called between two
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
		this.owner = null;
		while (this.first != null) {
			this.first.close();
		}
		count(-this.allBytes, -this.unauthenticatedBytes);
		if (this.parent == null) {
			this.loop.remove(this);
		}
		else {
			unlink(this.parent);
		}
	}

	private void unlink(MemoryAccount connection) {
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
	long bytes(boolean unauthenticatedShare) {
		return unauthenticatedShare ? this.unauthenticatedBytes : this.allBytes;
	}

	EvictionCandidate candidate(long bytes) {
		return new EvictionCandidate(this, bytes, this.number, this.activeNanos);
	}

	/**
	 * Releases memory of a connection by evicting streams. The connection is only closed
	 * if it needs more memory than they do, since other clients may share it.
	 */
	void evictStreams(long bytes, boolean unauthenticatedShare) {
		long target = Math.max(0, bytes(unauthenticatedShare) - bytes);
		while (!this.closed && bytes(unauthenticatedShare) > target) {
			List<EvictionCandidate> streams = new ArrayList<>();
			long streamBytes = 0;
			for (MemoryAccount each = this.first; each != null; each = each.next) {
				if (each.bytes(unauthenticatedShare) > 0) {
					streams.add(each.candidate(each.bytes(unauthenticatedShare)));
					streamBytes += each.bytes(unauthenticatedShare);
				}
			}
			if (2 * streamBytes <= bytes(unauthenticatedShare)) {
				evict();
			}
			for (EvictionCandidate stream : EvictionCandidate.choose(streams)) {
				if (bytes(unauthenticatedShare) > target) {
					stream.account().evict();
				}
			}
		}
	}

	/** Ends the connection or the stream, unless it has ended. */
	public void evict() {
		Owner evicted = this.owner;
		if (evicted != null) {
			close();
			evicted.evict();
		}
	}

	/** A connection or a stream. */
	@FunctionalInterface
	public interface Owner {

		/** Closes the connection or stream and releases its memory, on its event loop. */
		void evict();

	}

}

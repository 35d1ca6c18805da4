package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Tracks the memory that the server retains for one connection, or for one request of a
 * connection. The account counts toward the {@link ClientMemoryLimiter} until it is
 * closed, and its owner can be evicted if clients retain too much memory.
 * <p>
 * On every protocol, a request has one account, which is closed when its response has
 * been written or dropped. Memory that lives as long as the request therefore needs no
 * release.
 * <p>
 * Confined to the connection's event loop, unless stated otherwise. Counting only changes
 * fields that belong to this loop. Other loops read a connection's counters without
 * synchronization when they choose which owners to evict; stale values are good enough
 * for that.
 */
public final class MemoryAccount {

	/** G1 may allocate an array of this size or more as a humongous object. */
	private static final int LARGE_ARRAY_BYTES = 512 << 10;

	private final ClientMemoryLimiter.Loop loop;

	/** The account of the connection; {@code null} if this is a connection's account. */
	private final @Nullable MemoryAccount parent;

	/**
	 * Cleared on close, since the server's queues can still reference the account
	 * afterwards.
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

	/** The bytes retained by this account and its streams. */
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
	 * Returns the heap usage of an array. A large array can leave half of its G1 regions
	 * unused.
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

	/**
	 * Registers this stream with its connection, which makes it eligible for eviction.
	 * Input can still be processed after its connection has been closed. The account of
	 * such a stream is closed at once, since nothing else would close it.
	 */
	public void open() {
		MemoryAccount connection = requireNonNull(this.parent);
		if (connection.closed) {
			close();
			return;
		}
		this.activeNanos = connection.activeNanos;
		this.next = connection.first;
		if (this.next != null) {
			this.next.previous = this;
		}
		connection.first = this;
	}

	/**
	 * Opens the account of the next request of a connection that has one request at a
	 * time. The request inherits the login of the connection, and its eviction closes the
	 * connection.
	 * @return the account
	 */
	public MemoryAccount openRequest() {
		MemoryAccount request = newStream(0, this::evict);
		request.loggedIn = this.loggedIn;
		request.open();
		return request;
	}

	/**
	 * Counts memory that the client can make the server retain indefinitely. Any thread;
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
	 * Runs a task on the connection's event loop, after the tasks that this thread has
	 * already submitted. Any thread. The task is dropped if the port is closed.
	 */
	public void afterSubmitted(Runnable task) {
		this.loop.execute(task);
	}

	/** Whether {@link #logIn()} has taken effect. Any thread. */
	public boolean isLoggedIn() {
		return this.loggedIn;
	}

	/** Whether a login is required, but the caller has not logged in. Any thread. */
	public boolean isUnauthenticated() {
		return !this.loggedIn && this.loop.isLoginRequired();
	}

	/**
	 * The budget that large HTTP bodies of this caller wait for. This budget is a part of
	 * the {@link ClientMemoryLimiter}'s limit, so the bodies must also be counted with
	 * {@link #keep}.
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
		if (this.parent != null) {
			this.parent.activeNanos = nanos;
		}
	}

	/**
	 * Evicts owners of this event loop if clients retain too much memory. Called between
	 * frames or requests, since a client can send many of them before the loop runs a
	 * scheduled eviction.
	 */
	public void evictIfNeeded() {
		this.loop.evictIfNeeded();
	}

	/**
	 * Stops counting. Closing a connection's account also closes the accounts of its
	 * streams. Has no effect if called again.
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
	 * Releases memory of a connection by evicting streams. Since several clients may
	 * share the connection, it is only closed if it uses at least as much memory itself
	 * as all its streams together.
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

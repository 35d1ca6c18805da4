package dev.kvserver.raft.internal.peer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * The connections that one other member has opened to this member, over which that member
 * can be asked to call back. It is only asked while a single process connects with its
 * ID: two copies of a member must not both vote, and an inbound connection does not prove
 * which copy owns the member's address. Thread-safe; no method blocks.
 */
final class InboundConnections {

	/** Whether this member is running, and the other one was not removed. */
	private final BooleanSupplier allowed;

	/** The time without a probe after which a process counts as gone. */
	private final long silenceNanos;

	/** The last probe time of each connection, oldest first; guarded by this. */
	private final Map<PeerInbox, Long> probed = new LinkedHashMap<>();

	/** The attempts that wait for a call back, by their numbers. */
	private final Map<Long, CallAttempt> waiting = new ConcurrentHashMap<>();

	private final AtomicLong lastNumber = new AtomicLong();

	private volatile boolean preferred;

	/** The connection whose last request to call back went unanswered. */
	private volatile @Nullable PeerInbox ignoring;

	InboundConnections(BooleanSupplier allowed, long silenceNanos) {
		this.allowed = allowed;
		this.silenceNanos = silenceNanos;
	}

	/** Called for each probe. */
	synchronized void probed(PeerInbox caller, long nowNanos) {
		if (!caller.isClosed()) {
			this.probed.put(caller, nowNanos);
		}
	}

	/** Called when a connection has ended, after which it counts as closed. */
	synchronized void closed(PeerInbox caller) {
		this.probed.remove(caller);
	}

	/**
	 * The connection over which the member can be asked; {@code null} if there is none.
	 */
	@Nullable PeerInbox current(long nowNanos) {
		List<PeerInbox> candidates = candidates(nowNanos);
		boolean single = candidates.stream().map(PeerInbox::process).distinct().count() == 1;
		return (single && this.allowed.getAsBoolean()) ? candidates.get(candidates.size() - 1) : null;
	}

	/** Prefers connections with recent probes, since dead ones stay open a while. */
	private synchronized List<PeerInbox> candidates(long nowNanos) {
		List<PeerInbox> open = this.probed.keySet().stream().filter((caller) -> !caller.isClosed()).toList();
		List<PeerInbox> active = open.stream()
			.filter((caller) -> hasProbed(caller, nowNanos - this.silenceNanos))
			.toList();
		return active.isEmpty() ? open : active;
	}

	/** Whether a connection is the newest one, and all are from the same process. */
	boolean isNewestOfSingleProcess(PeerInbox caller, long nowNanos) {
		List<PeerInbox> candidates = candidates(nowNanos);
		return !candidates.isEmpty() && candidates.get(candidates.size() - 1) == caller
				&& candidates.stream().allMatch((other) -> other.process().equals(caller.process()));
	}

	synchronized boolean hasProbed(@Nullable PeerInbox caller, long sinceNanos) {
		Long nanos = this.probed.get(caller);
		return nanos != null && nanos - sinceNanos >= 0;
	}

	/** Registers an attempt, and returns the number that identifies its call back. */
	long expect(CallAttempt attempt) {
		long number = this.lastNumber.incrementAndGet();
		this.waiting.put(number, attempt);
		return number;
	}

	/** Removes and returns the waiting attempt with this number; {@code null} if none. */
	@Nullable CallAttempt remove(long number) {
		return this.waiting.remove(number);
	}

	/** Whether to request a call back at once, since direct connections have failed. */
	boolean isPreferred() {
		return this.preferred;
	}

	void prefer() {
		this.preferred = true;
	}

	/** Called when a call with the member is open. */
	void reached(boolean calledBack) {
		this.preferred = calledBack;
		this.ignoring = null;
	}

	/** Called if the member is unreachable and has not called back. */
	void ignored(PeerInbox caller, long nowNanos) {
		if (hasProbed(caller, nowNanos - this.silenceNanos)) {
			this.ignoring = caller;
		}
	}

	/** Whether the member sends requests, but is unreachable and does not call back. */
	boolean isOneWay() {
		PeerInbox caller = this.ignoring;
		return caller != null && !caller.isClosed();
	}

}

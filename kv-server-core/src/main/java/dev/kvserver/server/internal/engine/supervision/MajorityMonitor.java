package dev.kvserver.server.internal.engine.supervision;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.support.loop.Agent;
import io.grpc.MethodDescriptor;

/**
 * Detects that the majority is lost, and then fails the application's calls. The majority
 * counts as lost if there is no leader and too many voters have been unreachable for two
 * election timeouts. An election among connected members therefore fails no calls,
 * however long it takes. If the log is kept in a database, the database takes the place
 * of the majority. The agent has to be woken up when the leader changes. Thread-safe,
 * except for the methods of the agent.
 */
public final class MajorityMonitor implements Agent {

	private static final Duration INTERVAL = Duration.ofMillis(100);

	/**
	 * The minimum grace period, since lost connections are only retried once a second,
	 * regardless of the election timeout.
	 */
	private static final Duration MIN_GRACE = Duration.ofSeconds(2);

	/**
	 * Added to the grace period until the first leader is seen, since the other members
	 * may still be starting.
	 */
	private static final Duration START_GRACE = Duration.ofSeconds(10);

	private final BooleanSupplier hasLeader;

	private final Supplier<String> evidence;

	private final long graceNanos;

	/** The calls in progress, and whether they can write. */
	@SuppressWarnings("UndefinedEquals") // a future only equals itself
	private final Map<CompletableFuture<?>, Boolean> calls = new ConcurrentHashMap<>();

	private volatile boolean lost;

	private boolean hadLeader;

	private long checkedNanos = System.nanoTime();

	/** For how long the majority has been missing without interruption. */
	private long missingNanos;

	/**
	 * Creates the monitor.
	 * @param hasLeader whether there is a leader
	 * @param evidence returns the message for the callers; empty if there may be a
	 * majority
	 * @param electionTimeout the election timeout of the cluster
	 */
	public MajorityMonitor(BooleanSupplier hasLeader, Supplier<String> evidence, Duration electionTimeout) {
		this.hasLeader = hasLeader;
		this.evidence = evidence;
		this.graceNanos = Math.max(MIN_GRACE.toNanos(), 2 * electionTimeout.toNanos());
	}

	/** Returns a store whose calls fail while the majority is lost. */
	public KvStore guard(KvStore store) {
		return new ForwardingKvStore() {

			@Override
			protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
					Function<KvStore, CompletableFuture<T>> send) {
				return monitor(store, request, send);
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return store.watch(request, listener);
			}

		};
	}

	/** Sends a call unless the majority is lost, and fails it if that happens later. */
	@SuppressWarnings("CollectionUndefinedEquality") // calls are compared by identity
	private <T> CompletableFuture<T> monitor(KvStore store, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		if (isSerializable(request)) {
			return send.apply(store);
		}
		// Checked again, so that the first call after a member has returned is served.
		String evidence = this.lost ? this.evidence.get() : "";
		if (!evidence.isEmpty()) {
			return CompletableFuture.failedFuture(new KvOutageException(evidence, false));
		}
		CompletableFuture<T> call = send.apply(store);
		this.calls.put(call, !isReadOnly(request));
		Futures.onDone(call, (response, failure) -> this.calls.remove(call));
		return call;
	}

	private static boolean isReadOnly(Message request) {
		return request instanceof RangeRequest || request instanceof LeaseTimeToLiveRequest
				|| (request instanceof TxnRequest txn && TxnReader.isReadOnly(txn));
	}

	private static boolean isSerializable(Message request) {
		return (request instanceof RangeRequest range && range.getSerializable())
				|| (request instanceof TxnRequest txn && TxnReader.isSerializable(txn));
	}

	@Override
	public int doWork() {
		long nowNanos = System.nanoTime();
		// A pause of this process or thread says nothing about the other members.
		long observedNanos = Math.min(nowNanos - this.checkedNanos, 2 * INTERVAL.toNanos());
		this.checkedNanos = nowNanos;
		this.hadLeader |= this.hasLeader.getAsBoolean();
		String evidence = this.evidence.get();
		this.missingNanos = evidence.isEmpty() ? 0 : this.missingNanos + observedNanos;
		this.lost = this.missingNanos >= this.graceNanos + (this.hadLeader ? 0 : START_GRACE.toNanos());
		if (this.lost) {
			this.calls.forEach((call, write) -> call.completeExceptionally(new KvOutageException(evidence, write)));
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return this.hasLeader.getAsBoolean() ? Long.MAX_VALUE : INTERVAL.toNanos();
	}

}

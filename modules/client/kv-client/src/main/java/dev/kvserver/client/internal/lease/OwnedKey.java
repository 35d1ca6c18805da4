package dev.kvserver.client.internal.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A key in the queue of a lock or an election. It is lost with its lease, and when the
 * key is deleted or no longer has that lease. Keys that share a lease end independently:
 * the lease is only revoked or reused when the last of them has ended.
 */
public final class OwnedKey implements KvOwnership {

	private static final Logger logger = LoggerFactory.getLogger(OwnedKey.class);

	/**
	 * How long a lease is renewed for work that delays the release. It covers the time
	 * for which Spring waits for its schedulers during a shutdown.
	 */
	private static final Duration MAX_RELEASE_DELAY = Duration.ofMinutes(1);

	private enum State {

		HELD, LOST, CLOSED

	}

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final SessionPool sessions;

	private final Session session;

	private final String name;

	private final ByteString key;

	private final long token;

	private final Runnable onEnd;

	private final OwnKeyWatch watch;

	/** Guarded by this. */
	private final List<Runnable> actions = new ArrayList<>();

	/** Written with the lock of this. */
	private volatile State state = State.HELD;

	private volatile long grantRevision = Long.MAX_VALUE;

	private volatile Runnable onClose = () -> {
	};

	/** Provides the end of the work that runs under this ownership. */
	private volatile Supplier<CompletableFuture<?>> work = () -> CompletableFuture.completedFuture(null);

	/** Whether the holder has closed the ownership, which may have been lost before. */
	private final AtomicBoolean givenUp = new AtomicBoolean();

	OwnedKey(StoreWriter writer, StoreWatcher watcher, ClientScheduler scheduler, SessionPool sessions, Session session,
			String name, ByteString key, long token, Runnable onEnd) {
		this.writer = writer;
		this.scheduler = scheduler;
		this.sessions = sessions;
		this.session = session;
		this.name = name;
		this.key = key;
		this.token = token;
		this.onEnd = onEnd;
		this.watch = new OwnKeyWatch(watcher, scheduler, key, this::compare);
		this.watch.start();
		session.add(this);
	}

	/** Creates the ownership of another key that the same transaction has written. */
	public OwnedKey sibling(String name, ByteString prefix, Runnable onEnd) {
		return this.sessions.own(this.session, name, LockKeys.key(prefix, this.session.id()), this.token, onEnd);
	}

	private boolean matchesOwnership(KvEntry entry) {
		return entry.createRevision() == this.token && entry.lease() == this.session.id();
	}

	private void compare(@Nullable KvEntry entry) {
		if (this.state != State.HELD || (entry != null && matchesOwnership(entry))) {
			return;
		}
		logger.warn("{} is lost: its key {} was {}", Text.quote(this.name), Text.quote(this.key),
				(entry != null) ? "overwritten" : "deleted");
		lose();
		if (entry != null) {
			deleteLeftover(entry.createRevision());
		}
	}

	/**
	 * Deletes a key that would otherwise block the lock, because it has lost its lease or
	 * other keys still need that lease.
	 */
	private void deleteLeftover(long createRevision) {
		TxnRequest delete = Requests.txnIf(Requests.createdAt(this.key, createRevision), Requests.deleteOp(this.key));
		Futures.onDone(this.writer.submit(Write.of(delete).idempotent()), (response, failure) -> {
			if (failure != null && CallFailures.isTransient(Futures.unwrap(failure)) && !this.scheduler.isClosed()) {
				this.scheduler.timer().schedule(() -> deleteLeftover(createRevision), this.scheduler.maxBackoff());
			}
		});
	}

	@Override
	public String name() {
		return this.name;
	}

	@Override
	public long token() {
		return this.token;
	}

	public ByteString key() {
		return this.key;
	}

	/**
	 * The revision of the response that showed that it is this key's turn, or
	 * {@link Long#MAX_VALUE} until then. It includes all that earlier holders have
	 * written. The token does not, since they may have written while this key was
	 * waiting.
	 */
	public long grantRevision() {
		return this.grantRevision;
	}

	/** Sets the {@link #grantRevision()}, before the key is handed to its holder. */
	public void grantedAt(long revision) {
		this.grantRevision = revision;
	}

	/** Whether the client with the given scheduler has written this key. */
	public boolean belongsTo(ClientScheduler client) {
		return this.scheduler.equals(client);
	}

	@Override
	public boolean isHeld() {
		return this.state == State.HELD && this.session.isAlive();
	}

	public boolean isLost() {
		return this.state == State.LOST;
	}

	public boolean isClosed() {
		return this.state == State.CLOSED;
	}

	@Override
	public Compare condition() {
		return Requests.createdAt(this.key, this.token);
	}

	@Override
	public void onLost(Runnable action) {
		synchronized (this) {
			if (this.state != State.LOST) {
				this.actions.add(action);
				return;
			}
		}
		action.run();
	}

	/** Removes an action of {@link #onLost}. Has no effect after the loss. */
	public synchronized void removeOnLost(Runnable action) {
		if (this.state == State.HELD) {
			this.actions.remove(action);
		}
	}

	/**
	 * Sets the action that runs before each release, even of an ownership that is lost.
	 */
	void onClose(Runnable action) {
		this.onClose = action;
	}

	/** Takes the ownership away. Completes when the actions of the holder have run. */
	public CompletableFuture<?> revoke() {
		return CompletableFuture.runAsync(this::lose, this.scheduler.listeners()::executeOrRun);
	}

	/** Called when the lease or the key is lost, or the ownership is revoked. */
	public void lose() {
		if (!end(State.LOST)) {
			return;
		}
		this.watch.close();
		for (Runnable action : this.actions) {
			try {
				action.run();
			}
			catch (Throwable ex) {
				logger.error("An action for the loss of {} has failed", Text.quote(this.name), ex);
			}
		}
		leaveSession(false);
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // the caller does not wait
	public void close() {
		release();
	}

	/**
	 * Releases the ownership. Completes when the key is deleted, or its lease is being
	 * revoked.
	 * @return {@code false} if the ownership had ended before, by the client's clock or
	 * according to the server
	 */
	public CompletableFuture<Boolean> release() {
		return Futures.detached(() -> delete(List.of(this))).thenApply((lost) -> lost == null);
	}

	/**
	 * Declares work that can outlast the ownership. While it runs, the lease is neither
	 * revoked after a loss, nor when the client is closed.
	 * @param end provides a future that completes as soon as no such work runs; must not
	 * block
	 */
	public void protect(Supplier<CompletableFuture<?>> end) {
		this.work = end;
		this.session.lease().expireIfInUse(() -> !end.get().isDone());
	}

	/**
	 * Releases the ownership when its {@linkplain #protect work} has ended. If that takes
	 * too long, the lease is left to expire.
	 * @return completes like {@link #release()}, or at once if the work delays that
	 */
	public CompletableFuture<?> releaseAfterWork() {
		CompletableFuture<?> end = this.work.get();
		if (end.isDone() || !isHeld()) {
			return release();
		}
		logger.warn(
				"{} is not handed over yet, since its work is still running. It is released when that work ends. "
						+ "It expires if the client is closed first, or if the work takes another {} seconds",
				Text.quote(this.name), MAX_RELEASE_DELAY.toSeconds());
		Runnable cancel = this.scheduler.timer().schedule(this.session.lease()::abandon, MAX_RELEASE_DELAY);
		Futures.onDone(end, (_, _) -> {
			cancel.run();
			close();
		});
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Like {@link #release()}, with one request for the keys of each lease. Blocks, and
	 * ignores interrupts.
	 * @return the name of an ownership that had ended before, if any
	 */
	public static @Nullable String releaseAndWait(List<OwnedKey> keys) {
		return Futures.detached(() -> BlockingCall.<@Nullable String>drive(() -> delete(keys))).join();
	}

	private static CompletableFuture<@Nullable String> delete(List<OwnedKey> keys) {
		Queue<String> lost = new ConcurrentLinkedQueue<>();
		Map<Session, List<OwnedKey>> byLease = new HashMap<>();
		for (OwnedKey key : keys) {
			key.onClose.run();
			if (!key.givenUp.getAndSet(true)) {
				Futures.onDone(key.work.get(), (_, _) -> key.session.holderEnded());
			}
			boolean alive = key.session.isAlive();
			boolean open = key.end(State.CLOSED);
			if (open) {
				key.watch.close();
				byLease.computeIfAbsent(key.session, (any) -> new ArrayList<>()).add(key);
			}
			if (!alive || !open) {
				lost.add(key.name);
			}
		}
		return CompletableFuture
			.allOf(byLease.values()
				.stream()
				.map((siblings) -> deleteSiblings(siblings, lost))
				.toArray(CompletableFuture<?>[]::new))
			.<@Nullable String>thenApply((done) -> lost.peek());
	}

	/** One transaction has written these keys, so the server also accepts this one. */
	private static CompletableFuture<?> deleteSiblings(List<OwnedKey> keys, Queue<String> lost) {
		TxnRequest.Builder delete = TxnRequest.newBuilder();
		for (OwnedKey key : keys) {
			delete.addSuccess(Requests.op(DeleteRangeRequest.newBuilder().setKey(key.key).setPrevKv(true).build()));
		}
		OwnedKey first = keys.getFirst();
		return first.writer.submit(Write.of(delete.build()).revocable()).handle((response, failure) -> {
			for (int i = 0; i < keys.size(); i++) {
				OwnedKey key = keys.get(i);
				boolean own = response != null && key.wasDeletedBy(response.getResponses(i).getResponseDeleteRange());
				if (response != null && !own) {
					lost.add(key.name);
				}
				key.leaveSession(own);
			}
			if (response == null && first.session.isAlive()) {
				keys.forEach((key) -> key.deleteLeftover(key.token));
			}
			return true;
		});
	}

	private boolean wasDeletedBy(DeleteRangeResponse deleted) {
		return deleted.getPrevKvsCount() > 0 && matchesOwnership(KvEntry.of(deleted.getPrevKvs(0)));
	}

	private void leaveSession(boolean keyIsDeleted) {
		if (this.session.remove(this, keyIsDeleted)) {
			this.sessions.release(this.session);
		}
		this.onEnd.run();
	}

	/**
	 * Ends the ownership, and returns whether it was still held. The list of actions does
	 * not change afterwards.
	 */
	private synchronized boolean end(State end) {
		boolean first = this.state == State.HELD;
		if (first) {
			this.state = end;
		}
		return first;
	}

}

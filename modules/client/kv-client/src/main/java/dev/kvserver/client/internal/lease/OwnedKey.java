package dev.kvserver.client.internal.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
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
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A key in the queue of a lock or an election. It is lost with its lease, and when the
 * key is deleted or no longer has that lease.
 */
public final class OwnedKey implements KvOwnership {

	private static final Logger logger = LoggerFactory.getLogger(OwnedKey.class);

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
		session.use(this::lose);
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
			deleteOverwritten(entry.createRevision());
		}
	}

	/**
	 * Deletes a key that has lost its lease, since the key would otherwise block the lock
	 * forever.
	 */
	private void deleteOverwritten(long createRevision) {
		TxnRequest delete = Requests.txnIf(Requests.createdAt(this.key, createRevision), Requests.deleteOp(this.key));
		Futures.onDone(this.writer.submit(Write.of(delete).idempotent()), (response, failure) -> {
			if (failure != null && CallFailures.isTransient(Futures.unwrap(failure)) && !this.scheduler.isClosed()) {
				this.scheduler.timer().schedule(() -> deleteOverwritten(createRevision), this.scheduler.maxBackoff());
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
		this.session.end();
		this.onEnd.run();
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
		return Futures.detached(this::delete);
	}

	/** Like {@link #release()}, but blocks, and ignores interrupts. */
	public boolean releaseAndWait() {
		return Futures.detached(() -> BlockingCall.drive(this::delete)).join();
	}

	private CompletableFuture<Boolean> delete() {
		boolean held = isHeld();
		if (!end(State.CLOSED)) {
			return CompletableFuture.completedFuture(false);
		}
		this.watch.close();
		DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(this.key).setPrevKv(true).build();
		Write write = Write.of(Requests.op(delete)).revocable();
		return this.writer.submit(write)
			.thenApply((response) -> response.getResponses(0).getResponseDeleteRange())
			.handle((deleted, failure) -> {
				boolean own = deleted != null && deleted.getPrevKvsCount() > 0
						&& matchesOwnership(KvEntry.of(deleted.getPrevKvs(0)));
				closed(own);
				return held && (own || deleted == null);
			});
	}

	private void closed(boolean keyIsDeleted) {
		if (keyIsDeleted) {
			this.sessions.release(this.session);
		}
		else {
			this.session.end();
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

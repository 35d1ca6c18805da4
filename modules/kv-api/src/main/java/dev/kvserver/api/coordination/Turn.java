package dev.kvserver.api.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the own key is the oldest one with its prefix. Only the newest of the older
 * keys is watched, so a release wakes up one waiter and not all of them. Thread-safe.
 */
public final class Turn {

	private final KvStore store;

	private final ByteString prefix;

	private final long createRevision;

	private final CompletableFuture<Void> done = new CompletableFuture<>();

	private volatile @Nullable Deletion awaited;

	/**
	 * Creates an instance without sending a request.
	 * @param store the store
	 * @param prefix the prefix of all keys of the queue
	 * @param createRevision the revision that created the own key
	 */
	public Turn(KvStore store, ByteString prefix, long createRevision) {
		this.store = store;
		this.prefix = prefix;
		this.createRevision = createRevision;
	}

	/**
	 * Starts to wait; called once. The own key may have been deleted meanwhile, which the
	 * caller has to check.
	 * @return completes on a thread of the store; fails if a request fails, or with the
	 * reason of {@link #giveUp}
	 */
	public CompletableFuture<Void> await() {
		findOlder();
		return this.done;
	}

	/**
	 * Stops waiting. Has no effect if the future is already done.
	 * @param reason the exception for the future
	 */
	public void giveUp(Throwable reason) {
		this.done.completeExceptionally(reason);
		Deletion deletion = this.awaited;
		if (deletion != null) {
			deletion.end();
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void findOlder() {
		if (!this.done.isDone()) {
			this.store.range(QueueKeys.newestBefore(this.prefix, this.createRevision)).whenComplete(this::found);
		}
	}

	private void found(@Nullable RangeResponse older, @Nullable Throwable failure) {
		if (older == null) {
			this.done.completeExceptionally((failure != null) ? failure : EtcdError.STOPPED.exception());
		}
		else if (older.getKvsCount() == 0) {
			this.done.complete(null);
		}
		else {
			Deletion deletion = new Deletion();
			this.awaited = deletion;
			deletion.await(older.getKvs(0), older.getHeader().getRevision());
			if (this.done.isDone()) {
				deletion.end();
			}
		}
	}

	/** Waits for the deletion of one key. */
	private final class Deletion implements KvStore.WatchListener {

		private volatile boolean over;

		private volatile KvStore.@Nullable Watch watch;

		void await(KeyValue key, long revision) {
			this.watch = Turn.this.store
				.watch(WatchCreateRequest.newBuilder().setKey(key.getKey()).setStartRevision(revision).build(), this);
			if (this.over) {
				end();
			}
		}

		/** If the watch is not assigned yet, {@link #await} closes it. */
		void end() {
			this.over = true;
			KvStore.Watch open = this.watch;
			if (open != null) {
				open.close();
			}
		}

		/**
		 * A watch that was canceled by a compaction may have missed the deletion, so the
		 * keys are read again. A watch that was rejected would be rejected again.
		 */
		@Override
		public void onResponse(WatchResponse response) {
			if (!this.over && response.getCreated() && response.getCanceled()) {
				end();
				Turn.this.done.completeExceptionally(EtcdError.WATCH_CANCELED.exception(response.getCancelReason()));
			}
			else if (!this.over && (response.getCanceled() || hasDelete(response))) {
				end();
				findOlder();
			}
		}

		@Override
		public void onEnded(RuntimeException cause) {
			if (!this.over) {
				this.over = true;
				Turn.this.done.completeExceptionally(cause);
			}
		}

	}

	private static boolean hasDelete(WatchResponse response) {
		for (int i = 0; i < response.getEventsCount(); i++) {
			if (response.getEvents(i).getType() == Event.EventType.DELETE) {
				return true;
			}
		}
		return false;
	}

}

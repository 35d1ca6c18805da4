package dev.kvserver.api.internal;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Waits until the caller's key has fewer predecessors than there are permits. A
 * predecessor is an older key with the same prefix. With one permit, the wait ends when
 * no predecessor is left. With n permits, only the n newest predecessors are watched,
 * since one of them must be deleted before the wait can end. Releasing a lock therefore
 * wakes up one waiter rather than all of them.
 * <p>
 * The caller's own key can expire during the wait. The transaction that reads the older
 * keys therefore also checks the caller's key, so that only one read is needed after a
 * lock is released. Thread-safe.
 */
public final class PredecessorWait {

	private final Function<TxnRequest, CompletableFuture<TxnResponse>> reads;

	private final BiFunction<WatchCreateRequest, KvStore.WatchListener, KvStore.Watch> watches;

	private final ByteString prefix;

	private final Compare ownKeyExists;

	private final @Nullable Predicate<KeyValue> blocks;

	/** Replaced by a read without a limit once keys that do not block have filled it. */
	private volatile RangeRequest older;

	private final int permits;

	private final CompletableFuture<TxnResponse> done = new CompletableFuture<>();

	private volatile @Nullable Deletion awaited;

	/**
	 * Creates an instance. Sends no request.
	 * @param reads runs a read-only transaction
	 * @param watches watches the store
	 * @param prefix the prefix of the keys to wait for
	 * @param key the caller's key
	 * @param createRevision the revision that created the caller's key
	 * @param permits the number of holders at a time, above 0
	 * @param blocks selects the keys to wait for, and is given their values; {@code null}
	 * for all keys with the prefix, as in etcd
	 */
	public PredecessorWait(Function<TxnRequest, CompletableFuture<TxnResponse>> reads,
			BiFunction<WatchCreateRequest, KvStore.WatchListener, KvStore.Watch> watches, ByteString prefix,
			ByteString key, long createRevision, int permits, @Nullable Predicate<KeyValue> blocks) {
		this.permits = permits;
		this.reads = reads;
		this.watches = watches;
		this.prefix = prefix;
		this.blocks = blocks;
		this.ownKeyExists = Requests.createdAt(key, createRevision);
		this.older = LockKeys.newestBefore(prefix, createRevision, permits)
			.toBuilder()
			.setKeysOnly(blocks == null)
			.build();
	}

	/**
	 * Starts to wait; called once.
	 * @return the response to the last transaction. Its {@code succeeded} flag is set
	 * only if the caller's key still exists. The future completes on one of the store's
	 * threads. The future fails if a request fails. It also fails with the given reason
	 * if {@link #abort} is called
	 */
	public CompletableFuture<TxnResponse> await() {
		findOlder();
		return this.done;
	}

	/**
	 * Stops waiting. Has no effect if the future is already done.
	 * @param reason the exception for the future
	 */
	public void abort(Throwable reason) {
		this.done.completeExceptionally(reason);
		Deletion deletion = this.awaited;
		if (deletion != null) {
			deletion.end();
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void findOlder() {
		if (!this.done.isDone()) {
			RequestOp read = Requests.op(this.older);
			this.reads
				.apply(TxnRequest.newBuilder().addCompare(this.ownKeyExists).addSuccess(read).addFailure(read).build())
				.whenComplete(this::found);
		}
	}

	private void found(@Nullable TxnResponse read, @Nullable Throwable failure) {
		if (read == null) {
			this.done.completeExceptionally((failure != null) ? failure : EtcdError.STOPPED.exception());
			return;
		}
		List<KeyValue> found = read.getResponses(0).getResponseRange().getKvsList();
		List<KeyValue> older = (this.blocks != null) ? found.stream().filter(this.blocks).limit(this.permits).toList()
				: found;
		if (older.size() < this.permits && found.size() == this.older.getLimit() && !found.isEmpty()) {
			this.older = this.older.toBuilder().clearLimit().build();
			findOlder();
		}
		else if (older.size() < this.permits) {
			this.done.complete(read);
		}
		else {
			Deletion deletion = new Deletion(older.stream().map(KeyValue::getKey).collect(Collectors.toSet()));
			this.awaited = deletion;
			deletion.await(read.getHeader().getRevision());
			if (this.done.isDone()) {
				deletion.end();
			}
		}
	}

	/** Waits for the deletion of one of several keys. */
	private final class Deletion implements KvStore.WatchListener {

		private final Set<ByteString> keys;

		private volatile boolean ended;

		private volatile KvStore.@Nullable Watch watch;

		Deletion(Set<ByteString> keys) {
			this.keys = keys;
		}

		void await(long revision) {
			WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
				.setStartRevision(revision)
				.setAwaitsLock(true)
				.addFilters(WatchCreateRequest.FilterType.NOPUT);
			if (this.keys.size() == 1) {
				request.setKey(this.keys.iterator().next());
			}
			else {
				request.setKey(PredecessorWait.this.prefix)
					.setRangeEnd(Keys.prefixEnd(PredecessorWait.this.prefix))
					.setFragment(true);
			}
			this.watch = PredecessorWait.this.watches.apply(request.build(), this);
			if (this.ended) {
				end();
			}
		}

		/**
		 * Closes the watch. If the watch is still being opened, {@link #await} closes it
		 * afterwards.
		 */
		void end() {
			this.ended = true;
			KvStore.Watch open = this.watch;
			if (open != null) {
				open.close();
			}
		}

		/**
		 * A watch that was canceled by a compaction may have missed the deletion, so the
		 * keys are read again. If the server has rejected the watch, the wait fails,
		 * since a new watch would be rejected too.
		 */
		@Override
		public void onResponse(WatchResponse response) {
			if (!this.ended && response.getCreated() && response.getCanceled()) {
				end();
				PredecessorWait.this.done
					.completeExceptionally(EtcdError.WATCH_CANCELED.exception(response.getCancelReason()));
			}
			else if (!this.ended && (response.getCanceled() || hasDelete(response))) {
				end();
				findOlder();
			}
		}

		@Override
		public void onEnded(RuntimeException cause) {
			if (!this.ended) {
				this.ended = true;
				PredecessorWait.this.done.completeExceptionally(cause);
			}
		}

		private boolean hasDelete(WatchResponse response) {
			for (Event event : response.getEventsList()) {
				if (event.getType() == Event.EventType.DELETE && this.keys.contains(event.getKv().getKey())) {
					return true;
				}
			}
			return false;
		}

	}

}

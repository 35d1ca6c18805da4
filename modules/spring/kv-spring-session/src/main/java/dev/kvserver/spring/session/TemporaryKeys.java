package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * Deletes the keys that are left when a session is announced, is deleted or gets a new
 * id. No request finds a session through these keys, so they can wait for others, and
 * share a commit with them. Keys that cannot wait are still batched while a deletion is
 * in flight. A failure is only logged. Thread-safe.
 */
final class TemporaryKeys {

	private static final Logger logger = LoggerFactory.getLogger(TemporaryKeys.class);

	/** Well below the default of {@code max-txn-ops}. */
	static final int MAX_SESSIONS = 32;

	static final Duration DELAY = Duration.ofSeconds(1);

	private final StoreWriter writer;

	private final KvTimer timer;

	/** The batch that has not been sent yet. Guarded by this. */
	private Batch next = new Batch();

	/** The number of batches in flight. Guarded by this. */
	private int running;

	TemporaryKeys(StoreWriter writer, KvTimer timer) {
		this.writer = writer.background();
		this.timer = timer;
	}

	/**
	 * Deletes the keys of a session in one revision.
	 * @param revision the revision that wrote the first key. If a later session with the
	 * same id has written it again, the keys stay
	 * @param canWait whether the deletion can be delayed. That requires a lease, which
	 * deletes the keys if this instance crashes
	 * @return completes at once if the deletion can wait, and otherwise after it
	 */
	CompletableFuture<?> delete(List<String> keys, long revision, boolean canWait) {
		TxnRequest.Builder deletion = TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(Keys.of(keys.getFirst()), revision));
		keys.forEach((key) -> deletion.addSuccess(Requests.deleteOp(Keys.of(key))));
		Batch batch;
		Batch ready;
		synchronized (this) {
			batch = this.next;
			batch.txn.addSuccess(Requests.op(deletion.build()));
			batch.due |= !canWait;
			if (canWait && batch.txn.getSuccessCount() == 1) {
				this.timer.schedule(() -> release(batch), DELAY);
			}
			ready = takeIfReady();
		}
		send(ready);
		return canWait ? CompletableFuture.completedFuture(null) : batch.ended;
	}

	/** Deletes the keys that wait, and completes afterwards. */
	CompletableFuture<?> flush() {
		Batch batch;
		synchronized (this) {
			batch = this.next;
			if (batch.txn.getSuccessCount() == 0) {
				return CompletableFuture.completedFuture(null);
			}
		}
		release(batch);
		return batch.ended.copy();
	}

	private void release(Batch batch) {
		batch.due = true;
		send(takeIfReady());
	}

	private synchronized @Nullable Batch takeIfReady() {
		Batch batch = this.next;
		if (batch.txn.getSuccessCount() < ((batch.due && this.running == 0) ? 1 : MAX_SESSIONS)) {
			return null;
		}
		this.next = new Batch();
		this.running++;
		return batch;
	}

	/**
	 * Sends a batch, detached from the caller so that no caller can cancel it for the
	 * others.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void send(@Nullable Batch batch) {
		if (batch != null) {
			CompletableFuture.completedFuture(batch.txn.build())
				.thenCompose((txn) -> Futures.detached(() -> this.writer.submit(Write.of(txn).idempotent())))
				.whenComplete((response, failure) -> end(batch, failure));
		}
	}

	/**
	 * Sends the next batch before completing this one, since dependent stages may be
	 * slow.
	 */
	private void end(Batch batch, @Nullable Throwable failure) {
		if (failure != null) {
			logger.debug("Temporary keys of sessions stay until their leases end", failure);
		}
		synchronized (this) {
			this.running--;
		}
		send(takeIfReady());
		batch.ended.complete(null);
	}

	private static final class Batch {

		private final TxnRequest.Builder txn = TxnRequest.newBuilder();

		private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

		private volatile boolean due;

	}

}

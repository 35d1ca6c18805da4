package dev.kvserver.spring.session;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * Deletes the keys that are left when a session is announced, is deleted or gets a new
 * id. Keys that arrive while a deletion is in flight are batched into the next deletion.
 * Thread-safe.
 */
final class TemporaryKeys {

	private static final Logger logger = LoggerFactory.getLogger(TemporaryKeys.class);

	/** Well below the default of {@code max-txn-ops}. */
	static final int MAX_KEYS = 32;

	private final StoreWriter writer;

	/** The batch that has not been sent yet. Guarded by this. */
	private Batch next = new Batch();

	/** The number of batches in flight. Guarded by this. */
	private int running;

	TemporaryKeys(StoreWriter writer) {
		this.writer = writer.background();
	}

	/**
	 * Deletes keys in one revision, and completes afterwards. A failure is only logged.
	 */
	CompletableFuture<?> delete(String... keys) {
		CompletableFuture<?> ended;
		Batch ready;
		synchronized (this) {
			for (String key : keys) {
				this.next.txn.addSuccess(Requests.deleteOp(Keys.of(key)));
			}
			ended = this.next.ended;
			ready = takeIfReady();
		}
		send(ready);
		return ended;
	}

	private synchronized @Nullable Batch takeIfReady() {
		Batch batch = this.next;
		if (batch.txn.getSuccessCount() < ((this.running == 0) ? 1 : MAX_KEYS)) {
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

	}

}

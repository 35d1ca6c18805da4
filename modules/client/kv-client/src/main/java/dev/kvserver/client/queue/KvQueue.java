package dev.kvserver.client.queue;

import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.client.watch.KvWatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * A queue of work that all instances share. Get it from {@link KvQueues}. Any instance
 * can add items, and each item is processed by one worker at a time.
 * <p>
 * A worker claims an item with {@link #take()} or {@link #poll}. The item stays in the
 * queue during the work, so a crash cannot lose it. When the work is done, the worker
 * acknowledges the claim, which deletes the item:
 *
 * <pre>{@code
 * try (KvClaim<Mail> claim = mails.take()) {
 *     send(claim.value());
 *     claim.acknowledge();
 * }
 * }</pre>
 *
 * If the claim is closed without an acknowledgement, the item returns to the queue. It
 * also returns if the worker dies, even if the work was already done. So each item is
 * processed at least once, and workers have to cope with repetitions.
 * <p>
 * Workers first receive the delayed items that are due. They then receive the other items
 * in the order in which those were added.
 * <p>
 * An item is given up if it was claimed too often, or if it could not be decoded for some
 * time. The {@link KvRetryPolicy} sets both limits. Such an item is logged, and moved to
 * the {@link #failed() failed items}.
 * <p>
 * A queue does not join a database transaction. An item is stored when {@link #add}
 * returns, and a rollback of the database does not remove it. If an item depends on such
 * a transaction, add the item after the commit.
 * <p>
 * This class is thread-safe. Its methods block, and throw a {@link KvException} if a
 * request fails. Share one object among the workers of an instance. Only the first of the
 * workers that wait on the same object watches the queue, so a new item does not wake all
 * of them.
 *
 * @param <T> the type of the items
 */
public final class KvQueue<T> {

	private static final Logger logger = LoggerFactory.getLogger(KvQueue.class);

	private final KvClient client;

	private final ClientScheduler scheduler;

	private final QueueItems items;

	/** The workers of all queues that wait for an item or hold a claim. */
	private final Set<QueueConsumer> consumers;

	private final KvCodec<T> codec;

	private final KvRetryPolicy policy;

	private final String identity;

	/** The consumers that have found no item, in order. */
	private final Deque<QueueConsumer> idle = new ConcurrentLinkedDeque<>();

	KvQueue(KvClient client, QueueItems items, Set<QueueConsumer> consumers, KvCodec<T> codec, KvRetryPolicy policy,
			String identity) {
		this.client = client;
		ClientParts parts = ClientInternals.of(client);
		this.scheduler = parts.scheduler();
		this.items = items;
		this.consumers = consumers;
		this.codec = codec;
		this.policy = policy;
		this.identity = identity;
	}

	/**
	 * The name of the queue.
	 * @return the name, without a prefix
	 */
	public String name() {
		return this.items.name();
	}

	/**
	 * Adds an item at the end of the queue, and returns when the item is stored.
	 * <p>
	 * The last quarter of the limit of the queues is kept for workers. The caller is a
	 * worker while it holds a claim that its thread has taken from any queue of the same
	 * {@link KvQueues}.
	 * @param item the item
	 * @return the id of the item, which is unique in this queue
	 * @throws KvException if the queues have no room for the caller, or a request fails.
	 * If the outcome is {@link KvException#isOutcomeUnknown() unknown}, the item is added
	 * once or not at all
	 */
	public String add(T item) {
		return add(item, Duration.ZERO);
	}

	/**
	 * Adds an item like {@link #add(Object)}, but no worker receives the item before a
	 * delay has passed. The item does not hold back other items meanwhile. Each instance
	 * measures the delay with its own clock, so the clocks should be in sync.
	 * @param item the item
	 * @param delay the delay; 0 or less for none
	 * @return its id, which is unique in this queue
	 */
	public String add(T item, Duration delay) {
		return this.items.add(this.codec.encode(requireNonNull(item, "item")), delay, limitShare());
	}

	/**
	 * Adds an item like {@link #add(Object, Duration)}, for a worker whose work continues
	 * on another thread.
	 * @param item the item
	 * @param delay the delay; 0 or less for none
	 * @param claim while it is held, the item can use the room that is kept for workers.
	 * It does not fence the write
	 * @return the id of the item, which is unique in this queue
	 */
	public String add(T item, Duration delay, KvClaim<?> claim) {
		return this.items.add(this.codec.encode(requireNonNull(item, "item")), delay,
				claim.isHeld() ? 1 : limitShare());
	}

	/**
	 * A worker gets further room, since it may have to add an item to finish one. Any
	 * other thread may be doing the work for a claim of another queue.
	 */
	private double limitShare() {
		if (this.consumers.stream().anyMatch(QueueConsumer::isWorkingOnCurrentThread)) {
			return 1;
		}
		boolean mayBeWorker = this.consumers.stream()
			.anyMatch((each) -> each.holdsClaimOfOtherQueue(this.items.name()));
		return mayBeWorker ? QueueItems.EXTENDED_SHARE : Budgets.PRODUCERS_SHARE;
	}

	/**
	 * Claims the first free item. If no item is free, this method waits for one. If the
	 * server cannot be reached, it waits for the server.
	 * @return the claim; acknowledge or close it
	 * @throws InterruptedException if the thread is interrupted; nothing is claimed then
	 * @throws KvException if the server returns an error. A full store refuses claims;
	 * see {@link #queued()}
	 */
	public KvClaim<T> take() throws InterruptedException {
		return requireNonNull(claim(new QueueConsumer(this.scheduler)));
	}

	/**
	 * Claims the first free item, and limits the wait for one. A request that is under
	 * way at the end of the wait can still succeed, so the call can take up to one
	 * request timeout longer.
	 * @param wait how long to wait for an item; 0 or less not to wait
	 * @return the claim, or {@code null} if no item was free in time
	 * @throws InterruptedException if the thread is interrupted; nothing is claimed then
	 * @throws KvException if the server cannot be reached in time, or returns an error
	 */
	public @Nullable KvClaim<T> poll(Duration wait) throws InterruptedException {
		QueueConsumer consumer = new QueueConsumer(this.scheduler);
		Runnable cancel = consumer.expireIn(wait);
		try {
			return claim(consumer);
		}
		finally {
			cancel.run();
		}
	}

	private @Nullable KvClaim<T> claim(QueueConsumer consumer) throws InterruptedException {
		// An item that was returned by this client is free for its next request.
		consumer.awaitEnd(CompletableFuture.allOf(this.consumers.stream()
			.filter(QueueConsumer::isReleasing)
			.map(QueueConsumer::ended)
			.toArray(CompletableFuture<?>[]::new)));
		this.consumers.add(consumer);
		try {
			return search(consumer);
		}
		finally {
			Futures.onDone(consumer.ended(), (nothing, never) -> this.consumers.remove(consumer));
			QueueConsumer next = this.idle.remove(consumer) ? this.idle.peek() : null;
			if (next != null) {
				next.wake();
			}
		}
	}

	private @Nullable KvClaim<T> search(QueueConsumer consumer) throws InterruptedException {
		Backoff backoff = this.scheduler.newBackoff();
		while (true) {
			consumer.check();
			try {
				QueueItems.Search search = this.items.claim(consumer);
				QueueItems.Claimed claimed = search.claimed();
				KvClaim<T> claim = (claimed != null) ? accept(consumer, claimed) : null;
				if (claim != null || (claimed == null && !awaitItem(consumer, search))) {
					return claim;
				}
				backoff.reset();
			}
			catch (KvException ex) {
				consumer.check();
				if (Futures.failedWith(ex, EtcdError.NO_SPACE)) {
					throw EtcdError.NO_SPACE.exception(ex.getMessage() + ". No item of the queue '" + this.items.name()
							+ "' can be claimed until there is space. Delete items with KvQueue.queued(), delayed() "
							+ "or failed(), or raise the quota");
				}
				if (consumer.isExpired() || !CallFailures.isTransient(ex)) {
					throw ex;
				}
				Runnable cancel = this.scheduler.timer().schedule(consumer::wake, backoff.next());
				consumer.awaitSignal();
				cancel.run();
			}
		}
	}

	/** Returns {@code null} if the item has failed, or is not claimed any more. */
	private @Nullable KvClaim<T> accept(QueueConsumer consumer, QueueItems.Claimed claimed)
			throws InterruptedException {
		consumer.claimed(claimed.ownership(), claimed.ended(), () -> this.items.putBackRevoked(claimed));
		KvClaim<T> claim = null;
		try {
			consumer.check();
			if (claimed.attempt() > this.policy.maxAttempts()) {
				String reason = "It was claimed " + (claimed.attempt() - 1) + " times without an acknowledgement";
				fail(consumer, claimed, reason, reason);
			}
			else {
				T value = decode(consumer, claimed);
				if (this.items.countAttempt(consumer, claimed)) {
					claim = new KvClaim<>(this, claimed, value);
				}
			}
		}
		catch (KvDecodeException ex) {
			String reason = String.valueOf(ex.getMessage());
			if (this.items.skip(claimed, this.policy.unreadableTimeout(), reason)) {
				consumer.await(claimed.ownership().release());
			}
			else {
				fail(consumer, claimed, reason, FailureReason.describe(ex, this.policy.keepMessages()));
			}
		}
		finally {
			if (claim == null) {
				claimed.ownership().close();
			}
		}
		return claim;
	}

	/**
	 * An unreadable item keeps its attempts for other instances, unless it crashes the
	 * worker.
	 */
	private T decode(QueueConsumer consumer, QueueItems.Claimed claimed) {
		try {
			return this.codec.decodeValueOf(claimed.item());
		}
		catch (KvDecodeException ex) {
			throw ex;
		}
		catch (Throwable ex) {
			this.items.countAttempt(consumer, claimed);
			throw ex;
		}
	}

	private void fail(QueueConsumer consumer, QueueItems.Claimed claimed, String logged, String stored)
			throws InterruptedException {
		if (this.items.fail(consumer, claimed,
				new FailureReason(this.scheduler.timer().now(), this.identity, stored))) {
			logger.error("An item of the queue '{}' has failed, and was moved to {}{}. {}", this.items.name(),
					this.items.failedPrefix(), claimed.id().toStringUtf8(), logged);
		}
	}

	boolean acknowledge(QueueItems.Claimed claimed) {
		return this.items.acknowledge(claimed);
	}

	void release(QueueItems.Claimed claimed) {
		this.items.release(claimed, this.policy.delayAfter(claimed.attempt()));
	}

	void putBack(QueueItems.Claimed claimed) {
		Futures.await(claimed.ownership().releaseWith(List.of(this.items.uncount(claimed))));
	}

	void failIfLastAttempt(QueueItems.Claimed claimed, Throwable cause) {
		if (claimed.attempt() < this.policy.maxAttempts() || !claimed.ownership().isHeld()) {
			return;
		}
		try {
			// Use a new consumer, since the original one may have a deadline.
			fail(new QueueConsumer(this.scheduler), claimed,
					"Its last attempt has ended with " + cause.getClass().getName(),
					FailureReason.describe(cause, this.policy.keepMessages()));
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
	}

	/** Returns whether to search again, since there may be a free item. */
	private boolean awaitItem(QueueConsumer consumer, QueueItems.Search search) throws InterruptedException {
		if (consumer.isExpired()) {
			return false;
		}
		if (!this.idle.contains(consumer)) {
			this.idle.add(consumer);
		}
		if (this.idle.peek() == consumer) {
			awaitChange(consumer, search);
		}
		else {
			consumer.awaitSignal();
		}
		consumer.check();
		return !consumer.isExpired();
	}

	private void awaitChange(QueueConsumer consumer, QueueItems.Search search) throws InterruptedException {
		KvWatch watch = this.items.watch(search.revision(), consumer);
		long now = this.items.now();
		Runnable cancel = this.scheduler.timer()
			.schedule(consumer::wake, Duration.ofMillis(Math.max(0, search.nextRead() - now)));
		try (watch) {
			// The clock may have jumped before the task was scheduled.
			if (this.items.now() < search.nextRead()) {
				consumer.awaitSignal();
			}
		}
		finally {
			cancel.run();
		}
	}

	/**
	 * Counts the items.
	 * @return the number of free, claimed and delayed items, without the failed ones
	 */
	public long size() {
		Statistics statistics = statistics();
		return statistics.depth() + statistics.delayed();
	}

	/**
	 * Reads the state of the queue with one request.
	 * @return the numbers for all instances
	 */
	public Statistics statistics() {
		return this.items.statistics();
	}

	/**
	 * Returns a view of the delayed items, in the order in which they become due. An item
	 * is delayed if it was added with a delay, or if it waits for another attempt. To
	 * cancel such an item, delete it from the view.
	 * @return the items by keys that end with their ids
	 */
	public KvValues<T> delayed() {
		return KvValues.of(this.client, this.items.delayedPrefix(), this.codec);
	}

	/**
	 * Returns a view of the free and the claimed items, in the order of the queue. The
	 * view does not include the {@link #delayed() delayed items}.
	 * <p>
	 * Reading and deleting items through the view needs no claim. So it also works in a
	 * full store, which refuses claims. Without a claim, a worker can receive an item
	 * while you process it.
	 * @return the items by their ids
	 */
	public KvValues<T> queued() {
		return KvValues.of(this.client, this.items.queuedPrefix(), this.codec);
	}

	/**
	 * Returns a view of the items that were given up. They are kept until you delete them
	 * or call {@link #retryFailed()}. If you {@link KvValues#delete delete} an item from
	 * the view, its {@link #failure} is deleted, too.
	 * @return the items by their ids
	 */
	public KvValues<T> failed() {
		KvValues<T> failed = KvValues.of(this.client, this.items.failedPrefix(), this.codec);
		@SuppressWarnings("unchecked") // the view has the same codec
		KvValues<T> withReasons = (KvValues<T>) Accessor.ALSO_DELETING.of(failed).apply(this.items.reasonsPrefix());
		return withReasons;
	}

	/**
	 * Reads why an item was given up.
	 * @param id the id of one of the {@link #failed()} items
	 * @return {@code null} if there is no such item, or if its reason was not stored, as
	 * in queues that are nearly full
	 */
	public @Nullable Failure failure(String id) {
		return this.items.reason(Keys.of(id));
	}

	/**
	 * Returns all failed items to the queue. They keep their ids, and their attempts are
	 * counted from the beginning.
	 * @return the number of items that were returned
	 */
	public long retryFailed() {
		this.items.checkFormat();
		long count = 0;
		for (KvTypedEntry<T> item : (Iterable<KvTypedEntry<T>>) failed().list()::iterator) {
			count += this.items.retry(item.entry()) ? 1 : 0;
		}
		return count;
	}

	/**
	 * Why, when and where an item was given up.
	 */
	public interface Failure {

		/**
		 * The exception that ended the last attempt, or that the codec threw. The text
		 * also has the root cause and where that was thrown, in at most 512 bytes. There
		 * is no exception if the last worker has died, or has only closed its claim. The
		 * text is then a sentence with the number of attempts.
		 */
		String reason();

		/** When the item was given up, by the clock of that instance. */
		Instant time();

		/** The identity of the instance that gave the item up. */
		String instance();

	}

	/**
	 * The state of a queue.
	 */
	public interface Statistics {

		/** The number of items that are free or claimed. */
		long depth();

		/** The number of items that are not due yet. */
		long delayed();

		/** The number of items that were given up. */
		long failed();

		/**
		 * How long ago the oldest free or claimed item was added, or became due. The age
		 * is 0 if there is no such item. It is also 0 if that item was not added by a
		 * {@code KvQueue}, since the time is then unknown.
		 */
		Duration age();

	}

}

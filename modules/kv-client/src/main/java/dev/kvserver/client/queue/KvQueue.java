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
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.context.ClientContext;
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
 * A queue of work for the workers of all instances. Get it from {@link KvQueues}. An item
 * has one worker at a time, and stays in the queue until it is acknowledged. So it is
 * processed at least once:
 *
 * <pre>{@code
 * try (KvClaim<Mail> claim = mails.take()) {
 *     send(claim.value());
 *     claim.acknowledge();
 * }
 * }</pre>
 *
 * Items are claimed in the order in which they were added, after the delayed ones that
 * are due. One that was claimed too often, or could not be decoded for some time, is
 * logged and moved to the {@link #failed()} ones; see {@link KvRetryPolicy}.
 * <p>
 * Thread-safe. Methods block, and fail with a {@link KvException}. Of the workers that
 * wait with the same object, only the first one watches the queue.
 *
 * @param <T> the type of the items
 */
public final class KvQueue<T> {

	private static final Logger logger = LoggerFactory.getLogger(KvQueue.class);

	private final KvClient client;

	private final ClientContext context;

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
		this.context = KvClient.contextOf(client);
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
	 * Adds an item at the end, and returns when that is durable.
	 * @param item the item
	 * @return its id, which is unique in this queue
	 * @throws KvException if a request fails. If the outcome is unknown, the item is
	 * added once or not at all
	 */
	public String add(T item) {
		return add(item, Duration.ZERO);
	}

	/**
	 * Adds an item like {@link #add(Object)}, which is not claimed before a delay has
	 * passed. It does not hold back other items. The clocks of the instances should be in
	 * sync.
	 * @param item the item
	 * @param delay the delay; 0 or less for none
	 * @return its id, which is unique in this queue
	 */
	public String add(T item, Duration delay) {
		return this.items.add(this.codec.encode(requireNonNull(item, "item")), delay);
	}

	/**
	 * Claims the first free item. Waits until there is one, and until the server can be
	 * reached.
	 * @return the claim; acknowledge or close it
	 * @throws InterruptedException if the thread is interrupted; nothing is claimed then
	 * @throws KvException if the server returns an error. A full store refuses claims;
	 * see {@link #queued()}
	 */
	public KvClaim<T> take() throws InterruptedException {
		return requireNonNull(claim(new QueueConsumer(this.context)));
	}

	/**
	 * Claims the first free item within some time. Requests can still succeed after it,
	 * so the call takes up to one request timeout longer.
	 * @param wait how long to wait for an item; 0 or less not to wait
	 * @return the claim, or {@code null} if no item was free in time
	 * @throws InterruptedException if the thread is interrupted; nothing is claimed then
	 * @throws KvException if the server cannot be reached in time, or returns an error
	 */
	public @Nullable KvClaim<T> poll(Duration wait) throws InterruptedException {
		QueueConsumer consumer = new QueueConsumer(this.context);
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
		Backoff backoff = this.context.newBackoff();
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
				Runnable cancel = this.context.timer().schedule(consumer::wake, backoff.next());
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
		if (this.items.fail(consumer, claimed, new FailureReason(this.context.timer().now(), this.identity, stored))) {
			logger.error("An item of the queue '{}' has failed, and was moved to {}{}. {}", this.items.name(),
					this.items.failedPrefix(), claimed.id().toStringUtf8(), logged);
		}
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
			// The consumer that has taken the item may have a deadline.
			fail(new QueueConsumer(this.context), claimed,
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
		Runnable cancel = this.context.timer()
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
	 * The items that were added with a delay or wait for another attempt, in the order of
	 * their times. Delete one to cancel it.
	 * @return the items by keys that end with their ids
	 */
	public KvValues<T> delayed() {
		return KvValues.of(this.client, this.items.delayedPrefix(), this.codec);
	}

	/**
	 * The free and the claimed items in their order, without the {@link #delayed()} ones.
	 * Reading and deleting them needs no claim, so it also works in a full store. It does
	 * not keep workers from the items.
	 * @return the items by their ids
	 */
	public KvValues<T> queued() {
		return KvValues.of(this.client, this.items.queuedPrefix(), this.codec);
	}

	/**
	 * The items that were given up. They are kept until they are deleted or retried.
	 * {@link KvValues#delete} also deletes the {@link #failure} of an item.
	 * @return the items by their ids
	 */
	public KvValues<T> failed() {
		return KvValues.of(this.client, this.items.failedPrefix(), this.codec).alsoDeleting(this.items.reasonsPrefix());
	}

	/**
	 * Reads why an item was given up.
	 * @param id the id of one of the {@link #failed()} items
	 * @return {@code null} if there is no such item, or if it has no reason
	 */
	public @Nullable Failure failure(String id) {
		return this.items.reason(Keys.of(id));
	}

	/**
	 * Returns all failed items to the queue, with their ids and without any attempts.
	 * @return their number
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
		 * The exception of the last attempt or of the codec, with its causes and a stack
		 * trace, cut at about 4 KB. If the last worker has died or has only closed its
		 * claim, this is a sentence with the number of attempts.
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
		 * How long ago the oldest free or claimed item was added or became due; 0 if
		 * there is none, or if it was not added by a {@code KvQueue}.
		 */
		Duration age();

	}

}

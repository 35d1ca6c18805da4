package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.common.cache.CacheBuilder;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.runtime.ProcessIdentity;
import dev.kvserver.client.internal.runtime.Resettable;
import dev.kvserver.client.internal.session.SessionPool;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.value.KvCodec;

/**
 * Provides {@link KvQueue work queues} by their names. The keys of all these queues begin
 * with the same prefix. A queue does not have to be created in the store before it is
 * used.
 * <p>
 * This class is thread-safe. {@link #releaseAll()} and {@link #close()} release all
 * claims that were made through this object. Closing the client does the same.
 */
public final class KvQueues implements AutoCloseable {

	/** The prefix of the keys, unless another one is given. */
	public static final String DEFAULT_PREFIX = "queues/";

	private static final int REPORTED_MAX = 100;

	private static final int UNREADABLE_MAX = 10_000;

	private static final int IDLE_LEASES_MAX = 32;

	private final KvClient client;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final Budgets budgets;

	private final FeatureRegistry features;

	private final String prefix;

	private final String identity;

	private final SessionPool sessions;

	private final MarkerCleanup markers;

	private final Supplier<CompletableFuture<?>> closeAction = this::stop;

	private final Resettable reset = this::revokeClaims;

	/** The workers that wait for an item or hold a claim. */
	private final Set<QueueConsumer> consumers = ConcurrentHashMap.newKeySet();

	/** When items were first found unreadable, in milliseconds since 1970. */
	private final Map<ItemKey, Long> unreadableSince = CacheBuilder.newBuilder()
		.maximumSize(UNREADABLE_MAX)
		.<ItemKey, Long>build()
		.asMap();

	/** The first view of each name. Guarded by itself, like the observers. */
	private final Map<String, KvQueue<?>> reported = new HashMap<>();

	private final List<Consumer<KvQueue<?>>> observers = new ArrayList<>();

	/**
	 * Creates queues with the default prefix and a time to live of 10 seconds.
	 * @param client the client
	 */
	public KvQueues(KvClient client) {
		this(client, DEFAULT_PREFIX, SessionPool.DEFAULT_TIME_TO_LIVE);
	}

	/**
	 * Creates queues without sending a request.
	 * @param client the client
	 * @param prefix the prefix of the keys of all queues, such as {@code queues/}; may be
	 * empty. All keys with it count against the limit of the queues
	 * @param timeToLive how long a claim remains valid after its process has died or was
	 * disconnected from the server; rounded up to seconds, above 0
	 */
	public KvQueues(KvClient client, String prefix, Duration timeToLive) {
		this(client, prefix, timeToLive, ProcessIdentity.NAME);
	}

	/**
	 * Creates queues like {@link #KvQueues(KvClient, String, Duration)}, with an identity
	 * other than the host and the process id.
	 * @param client the client
	 * @param prefix the prefix of the keys of all queues
	 * @param timeToLive how long a claim remains valid after its process has died
	 * @param identity names this instance in the {@link KvQueue#failure failures} of
	 * items
	 */
	public KvQueues(KvClient client, String prefix, Duration timeToLive, String identity) {
		this.identity = identity;
		this.client = client;
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.watcher = parts.watcher();
		this.scheduler = parts.scheduler();
		this.lifecycle = parts.lifecycle();
		this.budgets = parts.budgets();
		this.features = parts.features();
		this.prefix = prefix;
		this.sessions = new SessionPool(this.writer, parts.leases(), this.watcher, this.scheduler, timeToLive,
				IDLE_LEASES_MAX);
		this.markers = new MarkerCleanup(this.reader.background(), this.writer.background(), this.scheduler, prefix);
		this.lifecycle.closeActions().add(this.closeAction);
		this.lifecycle.resettables().add(this.reset);
	}

	/**
	 * Creates a view of a queue with the {@link KvRetryPolicy#DEFAULT default policy}.
	 * @param <T> the type of the items
	 * @param name the name of the queue, not empty
	 * @param codec converts the items
	 * @return the queue; all workers of an instance should use the same object
	 */
	public <T> KvQueue<T> queue(String name, KvCodec<T> codec) {
		return queue(name, codec, KvRetryPolicy.DEFAULT);
	}

	/**
	 * Creates a view of a queue, without sending a request.
	 * @param <T> the type of the items
	 * @param name the name of the queue, not empty
	 * @param codec converts the items
	 * @param attemptsMax after how many claims without an acknowledgement an item has
	 * {@link KvQueue#failed() failed}; above 0
	 * @return the queue; all workers of an instance should use the same object
	 */
	public <T> KvQueue<T> queue(String name, KvCodec<T> codec, int attemptsMax) {
		return queue(name, codec, KvRetryPolicy.builder().maxAttempts(attemptsMax).build());
	}

	/**
	 * Creates a view of a queue, without sending a request.
	 * @param <T> the type of the items
	 * @param name the name of the queue, not empty
	 * @param codec converts the items
	 * @param policy applies to the items that are taken with this view
	 * @return the queue; all workers of an instance should use the same object
	 */
	public <T> KvQueue<T> queue(String name, KvCodec<T> codec, KvRetryPolicy policy) {
		String escaped = KeyNames.escape(KeyNames.checkName(name));
		this.features.add(FeatureRegistry.Kind.QUEUES, this.prefix, escaped);
		Budget budget = this.budgets.get(BudgetKind.QUEUES, this.prefix);
		QueueItems items = new QueueItems(this.reader, this.writer, this.watcher, this.scheduler, budget, this.sessions,
				this.markers, this.unreadableSince, name, this.prefix + escaped + "/");
		KvQueue<T> queue = new KvQueue<>(this.client, items, this.consumers, codec, policy, this.identity);
		synchronized (this.reported) {
			if (this.reported.size() < REPORTED_MAX && this.reported.putIfAbsent(name, queue) == null) {
				this.observers.forEach((observer) -> observer.accept(queue));
			}
		}
		return queue;
	}

	/**
	 * Reports the queues that were or will be used with this object, for monitoring.
	 * @param observer called once for each of the first 100 names; must not block
	 */
	public void observe(Consumer<KvQueue<?>> observer) {
		synchronized (this.reported) {
			this.observers.add(observer);
			this.reported.values().forEach(observer);
		}
	}

	/**
	 * Cancels the workers that are waiting for an item, so that their threads can end
	 * when an application shuts down. They fail with a
	 * {@link java.util.concurrent.CancellationException}. Other workers keep their
	 * claims, and later calls are not affected. Does not block.
	 */
	public void cancelWaiters() {
		this.consumers.forEach(QueueConsumer::cancel);
	}

	/**
	 * Returns all claimed items to their queues, without counting their attempts. Items
	 * can be taken again afterwards.
	 * <p>
	 * A worker that holds a claim is told that the claim is lost. This method waits for
	 * the {@link KvClaim#onLost actions} of those workers, at most for the request
	 * timeout. A worker that waits for an item fails with a
	 * {@link java.util.concurrent.CancellationException}.
	 */
	public void releaseAll() {
		stop().join();
	}

	/**
	 * Returns all claimed items like {@link #releaseAll()}, and removes the references of
	 * the client to this object. Not required if the client is closed soon. Do not take
	 * items afterwards.
	 */
	@Override
	public void close() {
		releaseAll();
		this.lifecycle.closeActions().remove(this.closeAction);
		this.lifecycle.resettables().remove(this.reset);
	}

	/** Waiting workers remain, since the loop of an application would not start again. */
	private CompletableFuture<?> revokeClaims() {
		return this.sessions.endIdleAfter(this.consumers.stream().map(QueueConsumer::revokeClaim));
	}

	private CompletableFuture<?> stop() {
		return this.sessions.endIdleAfter(this.consumers.stream().map(QueueConsumer::stop));
	}

}
